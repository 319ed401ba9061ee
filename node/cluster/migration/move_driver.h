// The services that one end of a slot move (SlotExport, SlotImport) needs from its owner.
//
// Engine thread only. No method calls back into the move before it returns.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_DRIVER_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_DRIVER_H_

#include <functional>
#include <string>

#include "slots/ids.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

class MoveDriver {
 public:
  virtual ~MoveDriver() = default;

  // Queues a frame on the bulk channel. Returns false if `peer` is unreachable and the frame is
  // lost.
  virtual bool Send(const slots::NodeId& peer, std::string frame) = 0;
  // Proposes `change` to the ledger. The move of `plan` gets the answer if it is still running.
  virtual void Propose(const slots::PlanId& plan, ledger::Change change) = 0;
  // Requests a Step of the running moves soon, between two commands.
  virtual void Schedule() = 0;
  // Returns a function with the effect of Schedule, which any thread may call.
  virtual std::function<void()> MakeWaker() = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_MOVE_DRIVER_H_
