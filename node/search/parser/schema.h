// The names in a definition: the keywords of its enums and flags, and its fields. Pure functions.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_SCHEMA_H_
#define SLOTMESH_NODE_SEARCH_PARSER_SCHEMA_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/parser/definition.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {

// These follow the order of their enums.
inline constexpr std::string_view kFieldTypeNames[] = {"TEXT", "TAG", "NUMERIC", "GEO", "VECTOR"};
inline constexpr std::string_view kAlgorithmNames[] = {"FLAT", "HNSW"};
inline constexpr std::string_view kMetricNames[] = {"COSINE", "L2", "IP"};
inline constexpr std::string_view kElementNames[] = {"FLOAT32",  "FLOAT64", "FLOAT16",
                                                     "BFLOAT16", "INT8",    "UINT8"};

inline std::string_view KeywordOf(FieldType type) {
  return kFieldTypeNames[static_cast<int>(type)];
}
inline std::string_view KeywordOf(VectorOptions::Algorithm algorithm) {
  return kAlgorithmNames[static_cast<int>(algorithm)];
}
inline std::string_view KeywordOf(VectorOptions::Metric metric) {
  return kMetricNames[static_cast<int>(metric)];
}
inline std::string_view KeywordOf(VectorOptions::Element element) {
  return kElementNames[static_cast<int>(element)];
}

// The field's options that have no value, in the order of FT.INFO.
inline std::vector<std::string_view> FlagsOf(const Field& field) {
  std::vector<std::string_view> flags;
  if (field.case_sensitive) flags.emplace_back("CASESENSITIVE");
  if (field.sortable) flags.emplace_back("SORTABLE");
  if (field.unnormalized) flags.emplace_back("UNF");
  if (field.no_stem) flags.emplace_back("NOSTEM");
  if (field.no_index) flags.emplace_back("NOINDEX");
  if (field.suffix_hint) flags.emplace_back("WITHSUFFIXTRIE");
  if (field.index_empty) flags.emplace_back("INDEXEMPTY");
  if (field.index_missing) flags.emplace_back("INDEXMISSING");
  return flags;
}

// The index's options that have no value, in the order of FT.INFO.
inline std::vector<std::string_view> FlagsOf(const Definition& definition) {
  std::vector<std::string_view> flags;
  if (definition.no_frequencies) flags.emplace_back("NOFREQS");
  if (definition.no_fields) flags.emplace_back("NOFIELDS");
  if (definition.no_offsets) flags.emplace_back("NOOFFSETS");
  if (definition.no_highlights) flags.emplace_back("NOHL");
  return flags;
}

// The JSONPath that an identifier stands for. RediSearch reads `$name` as `$.name`, although the
// JSON commands take it for a member with a dollar sign.
inline std::string PathOf(std::string identifier) {
  if (identifier.size() > 1 && identifier[0] == '$' && !SeparatesWords(identifier[1]))
    identifier.insert(1, ".");
  return identifier;
}

// True if the index's FILTER has `@name`, even within a quoted text.
inline bool FilterNames(const Definition& definition, const std::string& name) {
  const std::string& filter = definition.filter;
  const std::string wanted = "@" + name;
  for (size_t at = filter.find(wanted); at != std::string::npos; at = filter.find(wanted, at + 1)) {
    const size_t end = at + wanted.size();
    if (end == filter.size() || SeparatesWords(filter[end])) return true;
  }
  return false;
}

inline std::optional<FieldId> FindField(const Definition& definition, std::string_view name) {
  for (FieldId id = 0; id < definition.fields.size(); ++id) {
    if (definition.fields[id].name == name) return id;
  }
  return std::nullopt;
}

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_SCHEMA_H_
