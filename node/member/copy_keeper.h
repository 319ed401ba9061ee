// Runs FormerCopy for this node: asks the members of its former shard, and removes its keys.
//
// Engine thread. The questions block, so they run on a thread that starts on demand.
#ifndef SLOTMESH_NODE_MEMBER_COPY_KEEPER_H_
#define SLOTMESH_NODE_MEMBER_COPY_KEEPER_H_

#include <chrono>
#include <string>
#include <vector>

#include "gossip/bus/auth.h"
#include "node/cluster/policy/former_copy.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/member/member_environment.h"
#include "node/threads/serial_worker.h"
#include "slots/base/posted_tasks.h"

namespace slotmesh::node {

class CopyKeeper {
 public:
  // Borrows the first three. `sources` must be thread-safe.
  CopyKeeper(const MemberEnvironment& env, const ClusterState& state,
             const bus::Authenticator& auth, bus::Authenticator::Sources sources);
  ~CopyKeeper();

  // The node has loaded its files. No step has an effect before this.
  void OnLoaded() { loaded_ = true; }
  // Takes up the current picture, and returns the state that follows from it.
  FormerCopy::State Step();
  // See ClusterFamily::discard_copy.
  void WhenSettled(ControlLink::Done done);
  void AcceptLoss();

 private:
  void Ask(FormerCopy::Question question);

  const MemberEnvironment& env_;
  const ClusterState& state_;
  const bus::Authenticator& auth_;
  const bus::Authenticator::Sources sources_;
  bool loaded_ = false;
  FormerCopy copy_;
  // The cluster's secret. The node itself forgets a rotated one when it is removed.
  std::string secret_;
  std::vector<ControlLink::Done> waiting_;
  Lifetime lifetime_;
  SerialWorker worker_{std::chrono::seconds(1)};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_COPY_KEEPER_H_
