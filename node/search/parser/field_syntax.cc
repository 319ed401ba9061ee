#include "node/search/parser/field_syntax.h"

#include <cfloat>
#include <cmath>
#include <string>
#include <utility>

#include "node/data/geohash.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/vector_blob.h"
#include "node/search/parser/word_reader.h"

namespace slotmesh::node::search {
namespace {

constexpr int kFuzzyEditsMax = 3;
// A tag needs no backslash before this punctuation.
constexpr std::string_view kPlainInTags = "!#%&'+,-./:;<=>?@^`~";

std::optional<Pattern> ScanWildcard(Scanner& in) {
  if (!in.Sees("w'")) return std::nullopt;
  in.Take("w");
  std::optional<std::string_view> text;
  if (in.TakeAdjacent("'$")) {
    text = in.Parameter();
    in.Expect("'");
  } else {
    text = in.Quoted('\'');
  }
  if (!text) in.FailSyntax();
  return Pattern{std::string(text.value_or("")), Pattern::Form::kWildcard};
}

// A number is one word, with its sign and its point.
std::string ScanPlainWord(Scanner& in) {
  if (in.TakeAdjacent("$")) return Unescaped(in.Parameter());
  const size_t size = in.NumberSize();
  return size > in.WordSize() ? std::string(in.TakeBytes(size)) : in.Word();
}

// A tag may have several words or parameters. The blanks between two count as one.
std::string ScanPlainTag(Scanner& in) {
  std::string tag;
  while (true) {
    tag += in.TakeAdjacent("$") ? Unescaped(in.Parameter()) : in.Word(kPlainInTags);
    const size_t end = in.offset();
    const bool has_more = in.Sees("$") || in.WordSize(kPlainInTags) > 0;
    if (!has_more || in.offset() == end) return tag;
    tag += ' ';
  }
}

Pattern ScanWithStars(Scanner& in, std::string (&scan_plain)(Scanner&)) {
  const bool open_start = in.Take("*");
  std::optional<std::string_view> quoted = in.Quoted('"');
  if (!quoted) quoted = in.Quoted('\'');
  Pattern pattern = {quoted ? Unescaped(*quoted) : scan_plain(in)};
  if (in.TakeAdjacent("*")) {
    pattern.form = open_start ? Pattern::Form::kInfix : Pattern::Form::kPrefix;
  } else if (open_start) {
    pattern.form = Pattern::Form::kSuffix;
  }
  return pattern;
}

NumberRange RangeBetween(double min, bool excludes_min, double max, bool excludes_max) {
  // No double lies beyond an infinity, so that range is empty.
  if ((excludes_min && min == HUGE_VAL) || (excludes_max && max == -HUGE_VAL)) return {1, 0};
  return {excludes_min ? std::nextafter(min, HUGE_VAL) : min,
          excludes_max ? std::nextafter(max, -HUGE_VAL) : max};
}

}  // namespace

Pattern ScanWordPattern(Scanner& in, int dialect) {
  if (dialect > 1) {
    if (std::optional<Pattern> wildcard = ScanWildcard(in)) return *wildcard;
  }
  // Each % around a word allows one edit.
  int edits = 0;
  while (edits < kFuzzyEditsMax && in.Take("%")) ++edits;
  if (edits == 0) return ScanWithStars(in, ScanPlainWord);
  in.SkipBlanks();
  Pattern fuzzy = {ScanPlainWord(in), Pattern::Form::kFuzzy, edits};
  for (int i = 0; i < edits; ++i) in.Expect("%");
  return fuzzy;
}

Pattern ScanTag(Scanner& in) {
  if (std::optional<Pattern> wildcard = ScanWildcard(in)) return *wildcard;
  return ScanWithStars(in, ScanPlainTag);
}

NumberRange ScanNumberRange(Scanner& in) {
  const bool excludes_min = in.Take("(");
  const double min = in.Number();
  if (!excludes_min && in.Sees("]")) return {min, min};
  in.Take(",");
  const bool excludes_max = in.Take("(");
  return RangeBetween(min, excludes_min, in.Number(), excludes_max);
}

std::optional<NumberRange> ScanComparison(Scanner& in) {
  if (in.Take("<=")) return NumberRange{-HUGE_VAL, in.Number()};
  if (in.Take(">=")) return NumberRange{in.Number(), HUGE_VAL};
  if (in.Take("<")) return RangeBetween(-HUGE_VAL, false, in.Number(), true);
  if (in.Take(">")) return RangeBetween(in.Number(), true, HUGE_VAL, false);
  if (!in.Take("==")) return std::nullopt;
  const double number = in.Number();
  return NumberRange{number, number};
}

Circle ScanCircle(Scanner& in) {
  constexpr double kMeters[] = {1, 1000, 1609.34, 0.3048};  // For each of the units below.
  Circle circle;
  for (double* number : {&circle.longitude, &circle.latitude, &circle.radius_meters}) {
    *number = in.Number();
    in.Take(",");
  }
  const std::optional<size_t> unit = FindKeyword(in.Argument(), {"m", "km", "mi", "ft"});
  if (!unit) in.error().Fail("Invalid GeoFilter unit");
  circle.radius_meters *= kMeters[unit.value_or(0)];
  if (!IsValidPlace({circle.longitude, circle.latitude}))
    in.error().Fail("Invalid GeoFilter lat/lon");
  if (circle.radius_meters <= 0 || std::isinf(circle.radius_meters))
    in.error().Fail("Invalid GeoFilter radius");
  return circle;
}

VectorQuery VectorQueryOf(std::string_view blob, const Definition& definition, FieldId field,
                          FirstError& error) {
  constexpr std::string_view kFault = "Error parsing vector similarity query: query vector ";
  const VectorOptions& options = definition.fields[field].vector;
  VectorQuery query = {
      .field = field, .ef_runtime = options.ef_runtime, .epsilon = options.epsilon};
  if (blob.size() != VectorBlobSize(options)) {
    error.Fail(kFault, "blob size (", blob.size(), ") does not match index's expected size (",
               VectorBlobSize(options), ").");
  } else if (!DecodeVector(blob, options, &query.vector)) {
    error.Fail(kFault, "has a number that is not finite");
  }
  return query;
}

bool SetVectorAttribute(std::string_view name, std::string_view value, VectorQuery& query,
                        FirstError& error) {
  const std::string_view words[] = {name, value};
  WordReader in(words, error);
  if (in.Take("AS") || in.Take("YIELD_DISTANCE_AS")) {
    query.distance_name = Unescaped(value);
  } else if (in.Take("EF_RUNTIME")) {
    query.ef_runtime = in.Integer(1, kEfRuntimeMax);
  } else if (in.Take("EPSILON")) {
    query.epsilon = in.Number(0, FLT_MAX);
  } else if (in.Take("HYBRID_POLICY")) {
    query.exact = in.Choice({"BATCHES", "ADHOC_BF"}) == 1;
  } else if (in.Take("BATCH_SIZE")) {
    in.Integer(1);  // It only tunes RediSearch's speed.
  } else {
    in.RefuseAny(
        {"SHARD_K_RATIO", "SEARCH_WINDOW_SIZE", "USE_SEARCH_HISTORY", "SEARCH_BUFFER_CAPACITY"});
    return false;
  }
  return true;
}

}  // namespace slotmesh::node::search
