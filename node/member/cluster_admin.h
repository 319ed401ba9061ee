// admin::ClusterControl over the engine thread: each call is posted there and waited for.
#ifndef SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_
#define SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_

#include <functional>
#include <memory>

#include "admin/view/cluster_control.h"
#include "functions/cluster_libraries.h"
#include "gossip/bus/auth.h"
#include "node/cluster/commands/cluster_family.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/serving/synced_writes.h"
#include "node/member/events/member_events.h"
#include "node/member/member_environment.h"

namespace slotmesh::node {

class ClusterAdmin : public admin::ClusterControl {
 public:
  struct Dependencies {
    bus::Authenticator& auth;  // For questions to other members.
    EventCauses& causes;
    const ClusterFamily& family;            // Complete before the executor runs its first task.
    std::function<MemberEvents&()> events;  // Engine thread.
    // Returns the current view. Called on the engine thread.
    std::function<admin::ClusterView()> build_view;
    // Updates ClusterView::stranded_slots, which may otherwise be one tick old. Engine thread.
    std::function<void()> update_stranded_slots;
    // Makes this node's reports carry HealthReport::ordinal_limit. Engine thread.
    std::function<void(uint32_t)> report_scale_down;
    std::function<SyncedWrites&()> synced_writes;  // Engine thread.
    std::function<void()> discard_former_copy;     // Engine thread.
    // Begins ClusterControl::CloseBus. Engine thread.
    std::function<void(ControlLink::Done)> close_bus;
    uint64_t seed = 0;
  };

  static std::unique_ptr<ClusterAdmin> Make(const MemberEnvironment& env, const Dependencies& deps);

  // `shared` is null where the node decides alone. Borrowed; engine thread.
  virtual void SetLibraries(const functions::Functions* functions,
                            functions::ClusterLibraries* shared) = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_CLUSTER_ADMIN_H_
