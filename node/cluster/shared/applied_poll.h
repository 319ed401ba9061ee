// Finds out which members have applied a change of the shared configuration, and answers the same
// question for them. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_APPLIED_POLL_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_APPLIED_POLL_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/shared/config_follower.h"
#include "node/config/shared_edit.h"
#include "node/engine/all_nodes.h"

namespace slotmesh::node {

class AppliedPoll {
 public:
  // A live member has this long to confirm.
  static constexpr int64_t kWaitMillis = 2000;
  static constexpr size_t kProblemsMax = 5;  // For each member.

  using Done = std::function<void(const SharedOutcome&)>;

  // Borrows all four.
  AppliedPoll(ClusterState& state, AllNodes& nodes, const ConfigFollower& follower, Clock& clock);

  // Adds to `outcome` the members that have not applied the current map's configuration, and their
  // problems with the records that were written at `changed_ms`. Calls `done` once, which may be
  // within this call.
  void Await(uint64_t changed_ms, SharedOutcome outcome, Done done);

 private:
  struct Wait;

  // The request is a map's generation and sequence, and `changed_ms`. The answer is empty, or the
  // node's id and its problems if it has applied that map's configuration.
  AllNodes::Answer Answer(Args request) const;
  void Ask(const std::shared_ptr<Wait>& wait);
  void Take(Wait& wait, const AllNodes::Answer& answer) const;
  void Continue(const std::shared_ptr<Wait>& wait);

  ClusterState& state_;
  AllNodes& nodes_;
  const ConfigFollower& follower_;
  Clock& clock_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_APPLIED_POLL_H_
