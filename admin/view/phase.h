// What a progress report of an operation is about. The Admin service and JSON carry the name.
#ifndef SLOTMESH_ADMIN_VIEW_PHASE_H_
#define SLOTMESH_ADMIN_VIEW_PHASE_H_

#include <cstdint>
#include <iterator>
#include <string_view>

namespace slotmesh::admin {

enum class Phase : uint8_t {
  kJoin,
  kSecret,
  kAssign,
  kReplicas,
  kSettle,
  kCopy,
  kSkip,  // A shard is left out of the plan.
  kMeasure,
  kBalance,  // Has the shards' loads.
  kPlan,     // Has the plan.
  kRisk,     // A warning.
  kMove,
  kDatabase,
  kCancel,
  kDiscard,
  kRemove,
  kFailover,
  kWould,  // A step of a dry run.
  kDone,   // The last report of a change.
};

constexpr std::string_view NameOf(Phase phase) {
  constexpr std::string_view kNames[] = {"join",   "secret",   "assign",   "replicas", "settle",
                                         "copy",   "skip",     "measure",  "balance",  "plan",
                                         "risk",   "move",     "database", "cancel",   "discard",
                                         "remove", "failover", "would",    "done"};
  static_assert(std::size(kNames) == static_cast<size_t>(Phase::kDone) + 1);
  return kNames[static_cast<size_t>(phase)];
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_PHASE_H_
