// The definition of an index, from FT.CREATE and FT.ALTER. Plain values.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_H_
#define SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace slotmesh::node::search {

// The position of a field in its definition.
using FieldId = uint32_t;

enum class FieldType : uint8_t { kText, kTag, kNumeric, kGeo, kVector };

struct VectorOptions {
  enum class Algorithm : uint8_t { kFlat, kHnsw };
  enum class Metric : uint8_t { kCosine = 0, kL2 = 1, kInnerProduct = 2 };  // Stored in graphs.
  // The form of the numbers in a hash's field and in a query's parameter.
  enum class Element : uint8_t { kFloat32, kFloat64, kFloat16, kBfloat16, kInt8, kUint8 };

  bool operator==(const VectorOptions&) const = default;

  Algorithm algorithm = Algorithm::kFlat;
  Metric metric = Metric::kCosine;
  Element element = Element::kFloat32;
  uint32_t dimensions = 0;
  uint32_t links = 16;  // M.
  uint32_t ef_construction = 200;
  uint32_t ef_runtime = 10;
  double epsilon = 0.01;
};

struct Field {
  bool operator==(const Field&) const = default;

  std::string identifier;  // A hash's field, or a valid JSONPath.
  std::string name;        // In queries.
  FieldType type = FieldType::kText;
  bool sortable = false;
  bool unnormalized = false;  // UNF.
  bool no_index = false;
  bool index_missing = false;
  bool index_empty = false;
  bool suffix_hint = false;  // WITHSUFFIXTRIE, which only FT.INFO shows.

  double weight = 1;            // TEXT.
  bool no_stem = false;         // TEXT.
  char separator = ',';         // TAG. With NUL, a value is one tag.
  bool case_sensitive = false;  // TAG.
  VectorOptions vector;
};

struct Definition {
  bool operator==(const Definition&) const = default;

  std::string name;
  bool on_json = false;
  std::vector<std::string> prefixes = {""};
  std::string language = "english";  // Snowball's name.
  double default_score = 1;
  std::string score_field;                             // An identifier, or empty.
  std::optional<std::vector<std::string>> stop_words;  // Absent: the default ones.
  std::string filter;  // An expression that a document must satisfy, or empty.
  uint32_t temporary_seconds =
      0;  // Unused for so long, it is dropped with its documents. 0: never.
  // These save memory in RediSearch. Here they only appear in FT.INFO, and the last two forbid
  // highlighting.
  bool no_frequencies = false;
  bool no_fields = false;
  bool no_offsets = false;
  bool no_highlights = false;
  std::vector<Field> fields;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_H_
