// A stand-in for a member, on which a dry run executes the real code of a change.
//
// Its controls read the real member. They check each change, and apply it only to a private copy of
// the ledger's state, which later calls then see. Thread-compatible.
#ifndef SLOTMESH_ADMIN_VIEW_REHEARSAL_H_
#define SLOTMESH_ADMIN_VIEW_REHEARSAL_H_

#include <functional>
#include <memory>
#include <string>

#include "admin/view/cluster_control.h"
#include "admin/view/config_control.h"

namespace slotmesh::admin {

struct Rehearsal {
  // Gets each change as the end of a sentence that begins with "would". Moves are left to the
  // caller, who has their plan.
  using OnStep = std::function<void(const std::string&)>;

  std::unique_ptr<ClusterControl> control;
  std::unique_ptr<ConfigControl> config;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_REHEARSAL_H_
