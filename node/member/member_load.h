// Ties a member to its load: the slots and events that it reports, and the automatic rebalance.
//
// Engine thread only. Borrows its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_

#include <cstdint>
#include <memory>

#include "admin/view/cluster_control.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/member/balancer_thread.h"
#include "node/member/member_environment.h"

namespace slotmesh::node {

class MemberLoad {
 public:
  MemberLoad(const MemberEnvironment& env, const ClusterState& state,
             admin::ClusterControl& control, const admin::EventHistory& events);
  ~MemberLoad() { reports_.set_events(nullptr); }
  MemberLoad(const MemberLoad&) = delete;
  MemberLoad& operator=(const MemberLoad&) = delete;

  // Call after the engine has taken up a picture, and several times a second.
  void Step();

 private:
  void CopyHistories();

  const Engine& engine_;
  const ClusterState& state_;
  LoadReports& reports_;
  std::shared_ptr<const slots::SlotMap> map_;  // Of the last step.
  PeerHistories& histories_;
  int64_t copied_at_seconds_ = 0;
  BalancerThread balancer_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_
