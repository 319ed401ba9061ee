#include "node/commands/timeseries/option_words.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "absl/strings/ascii.h"
#include "node/commands/timeseries/series_errors.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

bool IsJsonNumber(std::string_view word) {
  const auto take = [&](std::string_view any_of) {
    const bool found = !word.empty() && any_of.find(word.front()) != any_of.npos;
    if (found) word.remove_prefix(1);
    return found;
  };
  const auto take_digits = [&] {
    const size_t count = std::ranges::find_if_not(word, absl::ascii_isdigit) - word.begin();
    word.remove_prefix(count);
    return count > 0;
  };
  take("-");
  if (!take("0") && !take_digits()) return false;
  if (take(".") && !take_digits()) return false;
  if (take("eE")) {
    take("+-");
    if (!take_digits()) return false;
  }
  return word.empty();
}

std::optional<int64_t> FirstInteger(Args words) {
  return words.empty() ? std::nullopt : ParseInt64(words.front());
}

absl::StatusOr<Labels> ParseLabels(Args words) {
  Labels labels;
  for (; words.size() >= 2; words.remove_prefix(2)) {
    const Label label = {words[0], words[1]};
    // A filter could not name a value with these characters.
    if (label.name.empty() || label.value.empty() ||
        label.value.find_first_of("(),") != std::string_view::npos)
      return SeriesError("Couldn't parse LABELS");
    if (!labels.Add(label)) return TooManyLabels();
  }
  return labels;
}

absl::Status ParseRetention(Args words, SeriesOptions* options) {
  const std::optional<int64_t> retention = FirstInteger(words);
  if (!retention) return SeriesError("Couldn't parse RETENTION");
  if (*retention < 0) return WireStatus("-TSDB: Couldn't parse RETENTION");
  options->retention = *retention;
  return absl::OkStatus();
}

absl::Status ParseChunkSize(Args words, SeriesOptions* options) {
  const std::optional<int64_t> bytes = FirstInteger(words);
  if (!bytes) return SeriesError("Couldn't parse CHUNK_SIZE");
  if (!IsChunkSize(*bytes)) {
    return SeriesError(StrCat("CHUNK_SIZE value must be a multiple of 8 in the range [",
                              kChunkBytesMin, " .. ", kChunkBytesMax, "]"));
  }
  options->chunk_bytes = *bytes;
  return absl::OkStatus();
}

absl::Status ParseEncoding(std::string_view command, Args all, SeriesOptions* options) {
  if (const std::optional<Args> words = WordsAfter(all, "ENCODING")) {
    if (words->empty()) return ArityError(command);
    options->compressed = EqualsIgnoreCase(words->front(), "COMPRESSED");
    if (!options->compressed && !EqualsIgnoreCase(words->front(), "UNCOMPRESSED"))
      return SeriesError("unknown ENCODING parameter");
  } else if (WordsAfter(all, "UNCOMPRESSED")) {  // The form of old clients.
    options->compressed = false;
  }
  return absl::OkStatus();
}

absl::Status ParseIgnore(Args words, SeriesOptions* options) {
  const std::optional<int64_t> time = FirstInteger(words);
  const std::optional<double> value = words.size() < 2 ? std::nullopt : ParseDouble(words[1]);
  if (!time || !value) return SeriesError("Couldn't parse IGNORE");
  if (*time < 0 || *value < 0) return SeriesError("IGNORE arguments cannot be negative");
  options->ignore = {static_cast<uint64_t>(*time), *value};
  return absl::OkStatus();
}

}  // namespace

std::optional<double> ParseSampleValue(std::string_view word) {
  if (!IsJsonNumber(word)) {
    if (word.starts_with('-') || word.starts_with('+')) word.remove_prefix(1);
    if (EqualsIgnoreCase(word, "NAN")) return std::numeric_limits<double>::quiet_NaN();
    return std::nullopt;
  }
  if (const std::optional<double> value = ParseDouble(word)) return value;
  // ParseDouble() also refuses a number that is rounded to zero.
  const double value = std::strtod(std::string(word).c_str(), nullptr);
  return std::isinf(value) ? std::nullopt : std::optional(value);
}

std::optional<Args> WordsAfter(Args words, std::string_view keyword) {
  for (size_t i = 0; i < words.size(); ++i) {
    if (EqualsIgnoreCase(words[i], keyword)) return words.subspan(i + 1);
  }
  return std::nullopt;
}

absl::StatusOr<DuplicatePolicy> ParseDuplicatePolicy(Args words) {
  if (words.empty()) return SeriesError("Couldn't parse DUPLICATE_POLICY");
  for (size_t i = 1; i < std::size(kDuplicatePolicyNames); ++i) {
    if (EqualsIgnoreCase(words.front(), kDuplicatePolicyNames[i]))
      return static_cast<DuplicatePolicy>(i);
  }
  return SeriesError("Unknown DUPLICATE_POLICY");
}

SeriesOptions DefaultOptions(const Config& config) {
  return {.retention = static_cast<uint64_t>(config.ts_retention_policy),
          .ignore = {static_cast<uint64_t>(config.ts_ignore_max_time_diff),
                     config.ts_ignore_max_val_diff},
          .chunk_bytes = static_cast<uint32_t>(config.ts_chunk_size_bytes),
          .duplicate_policy = static_cast<DuplicatePolicy>(config.ts_duplicate_policy)};
}

absl::StatusOr<SeriesSettings> ParseSettings(std::string_view command, Args words,
                                             const SeriesOptions& defaults) {
  SeriesSettings settings = {defaults};
  SeriesOptions* const options = &settings.options;
  if (const std::optional<Args> rest = WordsAfter(words, "LABELS")) {
    ASSIGN_OR_RETURN(settings.labels, ParseLabels(*rest));
  }
  if (const auto rest = WordsAfter(words, "RETENTION"))
    RETURN_IF_ERROR(ParseRetention(*rest, options));
  if (const auto rest = WordsAfter(words, "CHUNK_SIZE"))
    RETURN_IF_ERROR(ParseChunkSize(*rest, options));
  RETURN_IF_ERROR(ParseEncoding(command, words, options));
  if (const std::optional<Args> rest = WordsAfter(words, "DUPLICATE_POLICY")) {
    ASSIGN_OR_RETURN(options->duplicate_policy, ParseDuplicatePolicy(*rest));
  }
  if (const auto rest = WordsAfter(words, "IGNORE")) RETURN_IF_ERROR(ParseIgnore(*rest, options));
  return settings;
}

absl::Status TooManyLabels() {
  return SeriesError(
      StrCat("a series may have at most ", kLabelsMax, " labels with ", kLabelBytesMax, " bytes"));
}

std::vector<std::string> CreationWords(std::string_view key, const Series& series) {
  const SeriesOptions& options = series.options;
  std::vector<std::string> words = {"TS.CREATE", std::string(key)};
  const auto add = [&](std::initializer_list<std::string_view> more) {
    words.insert(words.end(), more.begin(), more.end());
  };
  add({"RETENTION", StrCat(options.retention)});
  add({"ENCODING", options.compressed ? "COMPRESSED" : "UNCOMPRESSED"});
  add({"CHUNK_SIZE", StrCat(options.chunk_bytes)});
  add({"DUPLICATE_POLICY", kDuplicatePolicyNames[static_cast<size_t>(options.duplicate_policy)]});
  add({"IGNORE", StrCat(options.ignore.time), DoubleText(options.ignore.value)});
  if (!series.labels.empty()) add({"LABELS"});
  for (const Label label : series.labels) add({label.name, label.value});
  return words;
}

}  // namespace slotmesh::node::timeseries
