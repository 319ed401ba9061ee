// The directive ts-compaction-policy: the rules of each series that a write creates by itself.
//
// Semicolons separate the rules. Each is `aggregator:bucket:retention[:alignment]`, as in
// `avg:1M:30d`. A time is 0, or a number with the unit m (milliseconds), s, M (minutes), h or d.
// Pure.
#ifndef SLOTMESH_NODE_TIMESERIES_COMPACTION_POLICY_H_
#define SLOTMESH_NODE_TIMESERIES_COMPACTION_POLICY_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/timeseries/aggregation.h"

namespace slotmesh::node::timeseries {

struct PolicyRule {
  // The key of the target, such as "cpu_AVG_60000".
  std::string TargetOf(std::string_view source) const;

  Aggregator aggregator;
  Buckets buckets;
  uint64_t retention;  // Of the target.
};

// Returns nothing for a malformed text, or for more than kRulesMax.
std::optional<std::vector<PolicyRule>> ParseCompactionPolicy(std::string_view text);

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_COMPACTION_POLICY_H_
