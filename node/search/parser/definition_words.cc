#include "node/search/parser/definition_words.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "node/json/path.h"
#include "node/resp/numbers.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/schema.h"
#include "node/search/parser/word_reader.h"
#include "node/search/text/words.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

constexpr double kFactorMax = std::numeric_limits<float>::max();

std::string CheckedName(std::string_view name, FirstError& error) {
  return error.CheckLimit(name.size(), kNameBytesMax, "bytes in a name") ? std::string(name) : "";
}

std::vector<std::string> ReadNames(WordReader& in, size_t max, std::string_view things) {
  const Args list = in.List();
  std::vector<std::string> names;
  if (!in.error().CheckLimit(list.size(), max, things)) return names;
  for (const std::string_view name : list) names.push_back(CheckedName(name, in.error()));
  return names;
}

void CheckJsonPath(const std::string& text, FirstError& error) {
  const absl::Status status = json::Path().Parse(PathOf(text));
  if (!status.ok()) error.Fail("Invalid JSONPath '", text, "': ", status.message());
}

VectorOptions ReadVectorOptions(WordReader& outer) {
  VectorOptions options;
  options.algorithm = static_cast<VectorOptions::Algorithm>(outer.Choice(kAlgorithmNames));
  const bool hnsw = options.algorithm == VectorOptions::Algorithm::kHnsw;
  bool has_element = false;
  bool has_metric = false;
  for (WordReader in(outer.List(), outer.error()); in.more();) {
    if (in.Take("TYPE")) {
      options.element = static_cast<VectorOptions::Element>(in.Choice(kElementNames));
      has_element = true;
    } else if (in.Take("DISTANCE_METRIC")) {
      options.metric = static_cast<VectorOptions::Metric>(in.Choice(kMetricNames));
      has_metric = true;
    } else if (in.Take("DIM")) {
      options.dimensions = in.Integer(1, kDimensionsMax);
    } else if (in.Take("INITIAL_CAP") || in.Take("BLOCK_SIZE")) {
      in.Integer();  // These only tune RediSearch's allocations.
    } else if (hnsw && in.Take("M")) {
      options.links = in.Integer(2, kHnswLinksMax);
    } else if (hnsw && in.Take("EF_CONSTRUCTION")) {
      options.ef_construction = in.Integer(1, kEfConstructionMax);
    } else if (hnsw && in.Take("EF_RUNTIME")) {
      options.ef_runtime = in.Integer(1, kEfRuntimeMax);
    } else if (hnsw && in.Take("EPSILON")) {
      options.epsilon = in.Number(0, kFactorMax);
    } else {
      in.FailUnknown();
    }
  }
  if (!has_element || !has_metric || options.dimensions == 0) {
    outer.error().Fail("Missing mandatory parameter: a vector needs TYPE, DIM and DISTANCE_METRIC");
  }
  return options;
}

// Returns false if the next word is no option of this field.
bool ReadFieldOption(WordReader& in, Field& field) {
  const bool text = field.type == FieldType::kText;
  const bool tag = field.type == FieldType::kTag;
  const bool vector = field.type == FieldType::kVector;
  if (text && in.Take("WEIGHT")) {
    field.weight = in.Number(0, kFactorMax);
  } else if (text && in.Take("NOSTEM")) {
    field.no_stem = true;
  } else if (text && in.Take("PHONETIC")) {
    in.error().Refuse("PHONETIC");
  } else if (tag && in.Take("SEPARATOR")) {
    const std::string_view word = in.Word();
    if (word.size() > 1) in.error().Fail("Tag separator must be a single character");
    field.separator = word.empty() ? '\0' : word[0];
  } else if (tag && in.Take("CASESENSITIVE")) {
    field.case_sensitive = true;
  } else if ((text || tag) && in.Take("WITHSUFFIXTRIE")) {
    field.suffix_hint = true;
  } else if ((text || tag) && in.Take("INDEXEMPTY")) {
    field.index_empty = true;
  } else if (in.Take("INDEXMISSING")) {
    field.index_missing = true;
  } else if (!vector && in.Take("SORTABLE")) {
    field.sortable = true;
  } else if (field.sortable && in.Take("UNF")) {
    field.unnormalized = true;
  } else if (!vector && in.Take("NOINDEX")) {
    field.no_index = true;
  } else {
    return false;
  }
  return true;
}

// True before "identifier AS name type". FT.ALTER can add a field that is called like an option of
// the one before it, such as "weight", and the stored form must tell the two apart.
bool SeesNamedField(Args words) {
  return words.size() >= 4 && EqualsIgnoreCase(words[1], "AS") &&
         !EqualsIgnoreCase(words[2], "AS") && FindKeyword(words[3], kFieldTypeNames);
}

Field ReadField(WordReader& in, bool on_json) {
  FirstError& error = in.error();
  Field field;
  field.identifier = CheckedName(in.Word(), error);
  field.name = in.Take("AS") ? CheckedName(in.Word(), error) : field.identifier;
  if (EqualsIgnoreCase(field.name, "AS")) error.Fail("A field cannot have the name AS");
  if (on_json) CheckJsonPath(field.identifier, error);
  in.RefuseAny({"GEOSHAPE"});
  if (!in.more()) error.Fail("Field `", field.name, "` does not have a type");
  if (in.Take("VECTOR")) {
    field.type = FieldType::kVector;
    field.vector = ReadVectorOptions(in);
  } else if (const std::optional<size_t> type = FindKeyword(in.Word(), kFieldTypeNames)) {
    field.type = static_cast<FieldType>(*type);
  } else {
    error.Fail("Invalid field type for field `", field.name, "`");
  }
  // JSON has arrays for several tags, so by default a string is not split.
  if (on_json && field.type == FieldType::kTag) field.separator = '\0';
  while (in.more() && !SeesNamedField(in.rest()) && ReadFieldOption(in, field)) {
  }
  // These fields sort by their values as they are, so UNF is implied.
  if (field.sortable && (on_json || field.case_sensitive || field.type == FieldType::kNumeric)) {
    field.unnormalized = true;
  }
  if (field.no_index && field.index_missing) {
    error.Fail("Field `", field.name, "` cannot be defined with both `NOINDEX` and `INDEXMISSING`");
  }
  return field;
}

absl::StatusOr<Definition> WithFields(Definition definition, WordReader& in) {
  FirstError& error = in.error();
  if (!in.more()) error.Fail("Fields arguments are missing");
  while (in.more()) {
    Field field = ReadField(in, definition.on_json);
    if (FindField(definition, field.name)) error.Fail("Duplicate field in schema - ", field.name);
    definition.fields.push_back(std::move(field));
    error.CheckLimit(definition.fields.size(), kFieldsMax, "fields");
  }
  // The limit applies to the stored form, which is longer than the client's words.
  size_t bytes = 0;
  for (const std::string& word : DefinitionWords(definition)) bytes += word.size();
  error.CheckLimit(bytes, kDefinitionBytesMax, "bytes in the definition");
  RETURN_IF_ERROR(error.status());
  return definition;
}

void ReadIndexOption(WordReader& in, Definition& definition) {
  if (in.Take("ON")) {
    definition.on_json = in.Choice({"HASH", "JSON"}) == 1;
  } else if (in.Take("PREFIX")) {
    definition.prefixes = ReadNames(in, kPrefixesMax, "prefixes");
    if (definition.prefixes.empty()) definition.prefixes = {""};
  } else if (in.Take("LANGUAGE")) {
    definition.language = in.Language();
  } else if (in.Take("SCORE")) {
    definition.default_score = in.Number(0, 1);
  } else if (in.Take("SCORE_FIELD")) {
    definition.score_field = CheckedName(in.Word(), in.error());
  } else if (in.Take("STOPWORDS")) {
    definition.stop_words = ReadNames(in, kStopWordsMax, "stop words");
    for (std::string& word : *definition.stop_words)
      word = CheckedName(ToLowerCase(word), in.error());
  } else if (in.Take("FILTER")) {
    definition.filter = in.Word();
  } else if (in.Take("TEMPORARY")) {
    definition.temporary_seconds = in.Integer(1, INT32_MAX);
  } else if (in.Take("NOFREQS")) {
    definition.no_frequencies = true;
  } else if (in.Take("NOFIELDS")) {
    definition.no_fields = true;
  } else if (in.Take("NOOFFSETS")) {
    definition.no_offsets = true;
  } else if (in.Take("NOHL")) {
    definition.no_highlights = true;
  } else if (!in.Take("MAXTEXTFIELDS")) {  // It holds for every index.
    in.RefuseAny({"LANGUAGE_FIELD", "PAYLOAD_FIELD", "SKIPINITIALSCAN", "INDEXALL", "ASYNC"});
    in.FailUnknown();
  }
}

void AppendWords(std::vector<std::string>& words, Args more) {
  for (const std::string_view word : more) words.emplace_back(word);
}

void AppendCounted(std::vector<std::string>& words, std::string_view keyword,
                   const std::vector<std::string>& list) {
  AppendWords(words, {keyword, StrCat(list.size())});
  words.insert(words.end(), list.begin(), list.end());
}

void AppendField(std::vector<std::string>& words, const Field& field, bool on_json) {
  AppendWords(words, {field.identifier, "AS", field.name, KeywordOf(field.type)});
  if (field.type == FieldType::kText) AppendWords(words, {"WEIGHT", DoubleText(field.weight)});
  if (field.type == FieldType::kTag && (field.separator != '\0' || !on_json)) {
    AppendWords(words, {"SEPARATOR", std::string(1, field.separator)});
  }
  if (field.type == FieldType::kVector) {
    const VectorOptions& vector = field.vector;
    std::vector<std::string> options;
    AppendWords(options, {"TYPE", KeywordOf(vector.element), "DIM", StrCat(vector.dimensions),
                          "DISTANCE_METRIC", KeywordOf(vector.metric)});
    if (vector.algorithm == VectorOptions::Algorithm::kHnsw) {
      AppendWords(options,
                  {"M", StrCat(vector.links), "EF_CONSTRUCTION", StrCat(vector.ef_construction),
                   "EF_RUNTIME", StrCat(vector.ef_runtime), "EPSILON", DoubleText(vector.epsilon)});
    }
    AppendCounted(words, KeywordOf(vector.algorithm), options);
  }
  // RediSearch accepts these three flags only at the end.
  std::vector<std::string_view> flags = FlagsOf(field);
  std::stable_partition(flags.begin(), flags.end(), [](std::string_view flag) {
    return !FindKeyword(flag, {"SORTABLE", "UNF", "NOINDEX"});
  });
  AppendWords(words, flags);
}

}  // namespace

absl::StatusOr<Definition> ParseDefinition(Args words) {
  FirstError error;
  WordReader in(words, error);
  Definition definition;
  definition.name = CheckedName(in.Word(), error);
  while (error.ok() && !in.Take("SCHEMA")) {
    if (!in.more()) error.Fail("No schema found");
    ReadIndexOption(in, definition);
  }
  if (definition.on_json && !definition.score_field.empty()) {
    CheckJsonPath(definition.score_field, error);
  }
  return WithFields(std::move(definition), in);
}

absl::StatusOr<Definition> AlterDefinition(Definition definition, Args words) {
  FirstError error;
  WordReader in(words, error);
  in.Word();  // The index's name.
  in.RefuseAny({"SKIPINITIALSCAN"});
  if (!in.Take("SCHEMA")) error.Fail("ALTER must be followed by SCHEMA");
  if (!in.Take("ADD")) error.Fail("Unknown action passed to ALTER SCHEMA");
  const size_t earlier_fields = definition.fields.size();
  ASSIGN_OR_RETURN(Definition altered, WithFields(std::move(definition), in));
  // Other keys would become documents, which DD and TEMPORARY then delete.
  for (const Field& field : absl::MakeSpan(altered.fields).subspan(earlier_fields)) {
    if (field.name != field.identifier && FilterNames(altered, field.name))
      error.Fail("The field `", field.name, "` would change the meaning of the index's FILTER");
  }
  RETURN_IF_ERROR(error.status());
  return altered;
}

std::vector<std::string> DefinitionWords(const Definition& definition) {
  std::vector<std::string> words = {definition.name, "ON", definition.on_json ? "JSON" : "HASH"};
  AppendCounted(words, "PREFIX", definition.prefixes);
  AppendWords(words,
              {"LANGUAGE", definition.language, "SCORE", DoubleText(definition.default_score)});
  if (!definition.score_field.empty()) AppendWords(words, {"SCORE_FIELD", definition.score_field});
  if (definition.stop_words) AppendCounted(words, "STOPWORDS", *definition.stop_words);
  if (!definition.filter.empty()) AppendWords(words, {"FILTER", definition.filter});
  if (definition.temporary_seconds != 0)
    AppendWords(words, {"TEMPORARY", StrCat(definition.temporary_seconds)});
  AppendWords(words, FlagsOf(definition));
  words.emplace_back("SCHEMA");
  for (const Field& field : definition.fields) AppendField(words, field, definition.on_json);
  return words;
}

}  // namespace slotmesh::node::search
