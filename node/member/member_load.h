// Ties a member to its load: the slots that it measures, its events, and the automatic rebalance.
//
// Engine thread only. Borrows its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_

#include <memory>

#include "admin/view/cluster_control.h"
#include "node/load/load_reports.h"
#include "node/member/balancer_thread.h"
#include "node/member/member_events.h"

namespace slotmesh::node {

class MemberLoad {
 public:
  struct Dependencies {
    MemberEvents::Dependencies member;
    LoadReports& reports;
    admin::ClusterControl& control;
    SharedChanges& changes;
  };

  explicit MemberLoad(const Dependencies& dependencies);
  ~MemberLoad() { reports_.set_events(nullptr); }
  MemberLoad(const MemberLoad&) = delete;
  MemberLoad& operator=(const MemberLoad&) = delete;

  // Call after the engine has taken up a picture, and several times a second.
  void Step();
  // For the commands of clients.
  SharedChanges& changes() { return changes_; }

 private:
  const Config& config_;
  const ClusterState& state_;
  LoadReports& reports_;
  std::shared_ptr<const slots::SlotMap> map_;  // Of the last step.
  MemberEvents events_;
  ExplainedChanges changes_;
  BalancerThread balancer_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_LOAD_H_
