// A parsed query. Its fields exist and have the right types, its parameters are filled in, and its
// texts are free of escapes. They are not yet case-folded, and stop words remain. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_QUERY_H_
#define SLOTMESH_NODE_SEARCH_PARSER_QUERY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

// A word of a text, or a whole tag.
struct Pattern {
  enum class Form : uint8_t {
    kExact,
    kPrefix,
    kSuffix,
    kInfix,
    kWildcard,  // w'...': * and ? are special, unless a backslash precedes them.
    kFuzzy,
  };

  std::string text;
  Form form = Form::kExact;
  int edits = 0;  // The Levenshtein distance that kFuzzy allows.
};

// Both ends are included. The parser moves an excluded end to the next double.
struct NumberRange {
  double min = 0;
  double max = 0;
};

struct Circle {
  double longitude = 0;
  double latitude = 0;
  double radius_meters = 0;
};

// Either KNN or VECTOR_RANGE.
struct VectorQuery {
  FieldId field = 0;
  std::vector<float> vector;      // Finite, and of the field's dimensions.
  std::optional<uint64_t> count;  // Absent for a range.
  double radius = 0;
  uint32_t ef_runtime = 0;  // The parser fills in the field's defaults.
  double epsilon = 0;
  bool exact = false;         // HYBRID_POLICY ADHOC_BF.
  std::string distance_name;  // Empty if the results do not show the distance.
};

struct Clause {
  enum class Type : uint8_t {
    kAll,
    kAnd,       // `children`. With a `slop`, the words among them must stand near each other.
    kOr,        // `children`.
    kNot,       // One child.
    kOptional,  // One child, which only adds to the score.
    kWord,      // One of `patterns`, in any of `fields`.
    kTags,      // Any of `patterns`. This and the following have one of `fields`.
    kNumbers,
    kCircle,
    kMissing,
    kVectorRange,
  };

  Type type = Type::kAll;
  std::vector<Clause> children;
  std::vector<FieldId> fields;
  std::vector<Pattern> patterns;
  double weight = 1;
  bool verbatim = false;  // The word is not stemmed.
  // A phrase is a kAnd of verbatim words, in order and with a slop of 0.
  std::optional<uint32_t> slop;
  bool in_order = false;
  NumberRange numbers;
  Circle circle;
  size_t vector_query = 0;  // An index of Query::vectors.
  size_t height = 0;        // The levels of clauses below this one, which the parser limits.
};

enum class Scorer : uint8_t { kBm25Std, kBm25, kTfIdf, kTfIdfDocNorm, kDisMax, kDocScore };
inline constexpr std::string_view kScorerNames[] = {"BM25STD",       "BM25",   "TFIDF",
                                                    "TFIDF.DOCNORM", "DISMAX", "DOCSCORE"};

struct Query {
  bool has_knn() const { return !vectors.empty() && vectors.back().count.has_value(); }
  size_t range_count() const { return vectors.size() - (has_knn() ? 1 : 0); }
  // The order of documents with equal scores or distances.
  bool KeyPrecedes(std::string_view a, std::string_view b) const {
    return shorter_keys_first && a.size() != b.size() ? a.size() < b.size() : a < b;
  }

  Clause filter;
  std::vector<VectorQuery> vectors;  // The ranges, and then at most one KNN.
  Scorer scorer = Scorer::kBm25Std;
  std::string language;  // Empty: that of the index.
  bool keeps_stop_words = false;
  std::optional<std::vector<std::string>> only_keys;  // INKEYS.
  // For FT.HYBRID, where the order of ties changes the scores. Numbered keys then rank as in
  // RediSearch, which takes the document that was written first.
  bool shorter_keys_first = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_QUERY_H_
