#include "node/config/extension_fields.h"

#include <algorithm>
#include <cstdint>

#include "node/resp/numbers.h"
#include "node/timeseries/compaction_policy.h"
#include "slots/base/strings.h"

namespace slotmesh::node::fields {

std::string GetErrorRate(const Config& config) { return DoubleText(config.bf_error_rate); }

absl::Status SetErrorRate(DirectiveWords words, bool, Config* config) {
  constexpr double kRateMax = 0.25;  // Redis lowers a higher rate to this one.
  const double rate = ParseDouble(words[0]).value_or(0);
  if (rate <= 0 || rate >= 1)
    return absl::InvalidArgumentError("argument must be between 0 and 1 exclusive");
  config->bf_error_rate = std::min(rate, kRateMax);
  return absl::OkStatus();
}

std::string GetChunkSize(const Config& config) { return StrCat(config.ts_chunk_size_bytes); }

absl::Status SetChunkSize(DirectiveWords words, bool, Config* config) {
  const int64_t bytes = ParseInt64(words[0]).value_or(0);
  if (!timeseries::IsChunkSize(bytes))
    return absl::InvalidArgumentError(
        "argument must be a multiple of 8 between 48 and 1048576 inclusive");
  config->ts_chunk_size_bytes = bytes;
  return absl::OkStatus();
}

std::string GetIgnoredDifference(const Config& config) {
  return DoubleText(config.ts_ignore_max_val_diff);
}

absl::Status SetIgnoredDifference(DirectiveWords words, bool, Config* config) {
  const double difference = ParseDouble(words[0]).value_or(-1);
  if (difference < 0)
    return absl::InvalidArgumentError("argument must be a number that is not negative");
  config->ts_ignore_max_val_diff = difference;
  return absl::OkStatus();
}

const char* CompactionPolicy(std::string_view text) {
  if (timeseries::ParseCompactionPolicy(text)) return nullptr;
  return "it must be rules such as avg:1M:30d or max:1d:0m:6h, separated by semicolons";
}

}  // namespace slotmesh::node::fields
