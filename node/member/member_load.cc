#include "node/member/member_load.h"

#include <utility>

namespace slotmesh::node {

MemberLoad::MemberLoad(const MemberEnvironment& env, const ClusterState& state,
                       admin::ClusterControl& control, const admin::EventHistory& events)
    : config_(env.engine.config),
      state_(state),
      reports_(env.load),
      balancer_(control, env.engine.clock, env.log) {
  reports_.set_events(&events);
  reports_.ServeToNodes();
}

void MemberLoad::Step() {
  balancer_.Follow(config_);
  if (std::exchange(map_, state_.picture().map) == state_.picture().map) return;
  reports_.FollowSlots(state_.IsPrimary() ? state_.self_shard()->slots : slots::SlotSet());
}

}  // namespace slotmesh::node
