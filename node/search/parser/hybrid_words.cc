#include "node/search/parser/hybrid_words.h"

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <optional>
#include <utility>

#include "node/resp/numbers.h"
#include "node/search/parser/field_syntax.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/schema.h"
#include "node/search/parser/vector_blob.h"

namespace slotmesh::node::search {
namespace {

constexpr uint64_t kDefaultNeighbours = 10;
constexpr uint64_t kDefaultWindow = 20;

void ReadScoreName(WordReader& in, std::string_view* name) {
  if (in.Take("YIELD_SCORE_AS")) *name = in.Word();
}

bool SeesCount(const WordReader& in) { return in.more() && ParseUint64(in.rest()[0]); }

void ReadTextClause(WordReader& in, HybridWords& words) {
  if (!in.Take("SEARCH")) in.error().Fail("SEARCH argument is required");
  words.text = in.Word();
  ReadScoreName(in, &words.text_score_name);
  if (in.Take("SCORER")) {
    if (SeesCount(in) && in.Integer() != 1) in.error().Refuse("A SCORER with parameters");
    words.scorer = static_cast<Scorer>(in.Choice(kScorerNames));
  }
  ReadScoreName(in, &words.text_score_name);
}

void ReadFilterPolicy(WordReader& in, HybridWords& words) {
  if (in.Take("POLICY")) words.is_exact = in.Choice({"BATCHES", "ADHOC", "ADHOC_BF"}) != 0;
  if (in.Take("BATCH_SIZE")) in.Integer(1);  // It only tunes RediSearch's speed.
}

void ReadVectorClause(WordReader& in, HybridWords& words) {
  if (!in.Take("VSIM")) in.error().Fail("VSIM argument is required");
  words.vector_field = in.Word();
  words.vector = in.Word();
  words.is_range = in.Take("RANGE");
  if (words.is_range || in.Take("KNN")) words.vector_options = in.List();
  ReadScoreName(in, &words.vector_score_name);
  if (in.Take("FILTER")) {
    // Redis 8.4 has no count here, and later versions have one. The policy is read in either case.
    if (SeesCount(in)) in.Integer(1);
    words.vector_filter = in.Word();
    ReadFilterPolicy(in, words);
  }
  ReadScoreName(in, &words.vector_score_name);
}

VectorQuery HybridVectorOf(const HybridWords& words, const Definition& definition,
                           const Parameters& parameters, FirstError& error) {
  const std::string_view name = words.vector_field.substr(words.vector_field.starts_with('@'));
  const std::optional<FieldId> field = FindField(definition, name);
  if (!field || definition.fields[*field].type != FieldType::kVector) {
    error.Fail("Expected a VECTOR field `", name, "`");
    return {};
  }
  std::string_view blob = words.vector;
  if (blob.starts_with('$')) {
    const auto found = parameters.find(blob.substr(1));
    if (found != parameters.end()) {
      blob = found->second;
    } else if (blob.size() != VectorBlobSize(definition.fields[*field].vector)) {
      error.Fail("No such parameter `", blob.substr(1), "`");
    }
  }
  return VectorQueryOf(blob, definition, *field, error);
}

void ReadSearchMethod(HybridWords& words, VectorQuery& vector, FirstError& error) {
  std::optional<double> radius;
  if (!words.is_range) vector.count = kDefaultNeighbours;
  vector.exact = words.is_exact;
  for (WordReader in(words.vector_options, error); in.more();) {
    if (!words.is_range && in.Take("K")) {
      vector.count = in.Integer(1, kRowsMax);
    } else if (words.is_range && in.Take("RADIUS")) {
      radius = in.Number(0, HUGE_VAL);
    } else if (in.Take("YIELD_SCORE_AS")) {
      words.vector_score_name = in.Word();
    } else {
      const std::string_view name = in.Word();
      if (!SetVectorAttribute(name, in.Word(), vector, error))
        error.Fail("Unknown argument `", name, "`");
    }
  }
  if (words.is_range && !radius) error.Fail("Missing required argument RADIUS");
  vector.radius = radius.value_or(0);
}

void ReadFusionOptions(HybridWords& words, FuseStep& step, FirstError& error) {
  const bool is_linear = words.method == FuseStep::Method::kLinear;
  step.method = words.method;
  for (WordReader in(words.fusion_options, error); in.more();) {
    if (in.Take("WINDOW")) {
      step.text_order.end = step.vector_order.end = in.Integer(1, kFusionWindowMax);
    } else if (!is_linear && in.Take("CONSTANT")) {
      step.constant = in.Number(0, FLT_MAX);
    } else if (is_linear && in.Take("ALPHA")) {
      step.text_weight = in.Number(-FLT_MAX, FLT_MAX);
    } else if (is_linear && in.Take("BETA")) {
      step.vector_weight = in.Number(-FLT_MAX, FLT_MAX);
    } else if (in.Take("YIELD_SCORE_AS")) {
      words.score_name = in.Word();
    } else {
      in.FailUnknown();
    }
  }
}

void AddVectorQuery(VectorQuery vector, Query& query) {
  if (!vector.count) {
    Clause both = {.type = Clause::Type::kAnd};
    both.children.push_back(std::move(query.filter));
    both.children.push_back({.type = Clause::Type::kVectorRange, .fields = {vector.field}});
    query.filter = std::move(both);
  }
  query.vectors.push_back(std::move(vector));
}

}  // namespace

HybridWords ReadHybridWords(WordReader& in) {
  HybridWords words;
  in.Take("2");  // The optional number of the queries.
  ReadTextClause(in, words);
  ReadVectorClause(in, words);
  if (in.Take("COMBINE")) {
    words.method = static_cast<FuseStep::Method>(in.Choice({"RRF", "LINEAR"}));
    if (SeesCount(in)) words.fusion_options = in.List();
    ReadScoreName(in, &words.score_name);
  }
  return words;
}

void BuildHybrid(HybridWords words, const QueryOptions& options, bool has_load, Request& request,
                 StepBuilder& builder, FirstError& error) {
  const Definition& definition = *request.definition;
  Query& text_query = request.query;
  Query& vector_query = request.vector_query.emplace(text_query);  // Copies the common options.
  text_query.scorer = words.scorer;
  ParseQuery(words.text, definition, options, &text_query, error);
  ParseQuery(words.vector_filter, definition, options, &vector_query, error);
  if (!text_query.vectors.empty() || !vector_query.vectors.empty())
    error.Fail("Vector expressions are not allowed in the SEARCH or FILTER of FT.HYBRID");
  text_query.shorter_keys_first = vector_query.shorter_keys_first = true;
  VectorQuery vector = HybridVectorOf(words, definition, options.parameters, error);
  ReadSearchMethod(words, vector, error);

  FuseStep& step = builder.Fuse(kDefaultWindow);
  ReadFusionOptions(words, step, error);
  // Each shard finds its own nearest neighbours, of which only K count in all.
  step.vector_order.end = std::min(step.vector_order.end, vector.count.value_or(UINT64_MAX));
  AddVectorQuery(std::move(vector), vector_query);

  if (!has_load) builder.Show("__key", kKeyColumn);
  if (!has_load && words.score_name.empty()) words.score_name = "__score";
  const std::pair<std::string_view, ColumnId> scores[] = {
      {words.score_name, step.score},
      {words.text_score_name, step.text_order.keys[0].column},
      {words.vector_score_name, step.vector_order.keys[0].column}};
  for (const auto& [name, column] : scores) {
    if (name.empty()) continue;
    if (builder.FindShown(name)) error.Fail("Property `", name, "` specified more than once");
    builder.Show(name, column);
  }
}

}  // namespace slotmesh::node::search
