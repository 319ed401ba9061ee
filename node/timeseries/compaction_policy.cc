#include "node/timeseries/compaction_policy.h"

#include <charconv>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::node::timeseries {
namespace {

std::optional<uint64_t> ParseMillis(absl::string_view text) {
  constexpr std::pair<char, uint64_t> kUnits[] = {
      {'m', 1}, {'s', 1000}, {'M', 60'000}, {'h', 3'600'000}, {'d', 86'400'000}};
  uint64_t count = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), count);
  if (error != std::errc()) return std::nullopt;
  if (count == 0 && end == text.end()) return 0;
  if (end + 1 != text.end()) return std::nullopt;
  for (const auto& [unit, millis] : kUnits) {
    if (*end == unit && count <= kTimestampMax / millis) return count * millis;
  }
  return std::nullopt;
}

std::optional<PolicyRule> ParsePolicyRule(absl::string_view text) {
  const std::vector<absl::string_view> fields = absl::StrSplit(text, ':');
  if (fields.size() != 3 && fields.size() != 4) return std::nullopt;
  const std::optional<Aggregator> aggregator = AggregatorNamed(ToStd(fields[0]));
  const std::optional<uint64_t> duration = ParseMillis(fields[1]);
  const std::optional<uint64_t> retention = ParseMillis(fields[2]);
  const std::optional<uint64_t> alignment = fields.size() == 4 ? ParseMillis(fields[3]) : 0;
  if (!aggregator || duration.value_or(0) == 0 || !retention || !alignment) return std::nullopt;
  return PolicyRule{*aggregator, {*duration, *alignment}, *retention};
}

}  // namespace

std::string PolicyRule::TargetOf(std::string_view source) const {
  return StrCat(source, "_", absl::AsciiStrToUpper(ToAbsl(NameOf(aggregator))), "_",
                buckets.duration, buckets.alignment == 0 ? "" : StrCat("_", buckets.alignment));
}

std::optional<std::vector<PolicyRule>> ParseCompactionPolicy(std::string_view text) {
  std::vector<PolicyRule> rules;
  for (const absl::string_view one : absl::StrSplit(ToAbsl(text), ';', absl::SkipEmpty())) {
    const std::optional<PolicyRule> rule = ParsePolicyRule(one);
    if (!rule || rules.size() == kRulesMax) return std::nullopt;
    rules.push_back(*rule);
  }
  return rules;
}

}  // namespace slotmesh::node::timeseries
