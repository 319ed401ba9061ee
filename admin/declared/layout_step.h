// One operation that brings a declared cluster closer to its declaration. Plain values.
#ifndef SLOTMESH_ADMIN_DECLARED_LAYOUT_STEP_H_
#define SLOTMESH_ADMIN_DECLARED_LAYOUT_STEP_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "admin/planning/plan.h"
#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::admin {

struct LayoutStep {
  enum class Kind : uint8_t {
    kNone,             // The cluster matches its declaration.
    kWait,             // A step is due, but is not safe yet.
    kReplicate,        // Make each node of `replicas` a replica of its shard.
    kDetach,           // Make the replica `node` an empty primary.
    kPromote,          // Let the replica `node` take over from its live primary.
    kRemove,           // Remove `node`, which is not the primary of any slot.
    kRunPlan,          // Assign or move the slots of `plan`.
    kRebalance,        // Assign the slots that an interrupted forming has left without an owner.
    kDrainDatabases,   // Move the whole databases of the primary `node` to `receivers`.
    kSpreadDatabases,  // Give `receivers` their share of the whole databases, then run `plan`.
  };

  Kind kind = Kind::kNone;
  std::string text = {};  // For the log.
  slots::NodeInfo node = {};
  std::vector<std::pair<slots::NodeId, slots::ShardId>> replicas = {};
  Plan plan = {};
  std::vector<slots::ShardId> receivers = {};
};

inline LayoutStep WaitStep(std::string text) {
  return {.kind = LayoutStep::Kind::kWait, .text = std::move(text)};
}

inline LayoutStep NodeStep(LayoutStep::Kind kind, const slots::NodeInfo& node, std::string text) {
  return {.kind = kind, .text = std::move(text), .node = node};
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_LAYOUT_STEP_H_
