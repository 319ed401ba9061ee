#include "node/member/member_load.h"

#include <utility>

namespace slotmesh::node {

MemberLoad::MemberLoad(const Dependencies& dependencies)
    : config_(dependencies.member.engine.config),
      state_(dependencies.member.state),
      reports_(dependencies.reports),
      events_(dependencies.member),
      changes_(dependencies.member.engine, dependencies.changes, dependencies.member.causes),
      balancer_(dependencies.control, dependencies.member.engine.clock, dependencies.member.log) {
  reports_.set_events(&events_.history());
  reports_.ServeToNodes();
}

void MemberLoad::Step() {
  events_.Step();
  balancer_.Follow(config_);
  if (std::exchange(map_, state_.picture().map) == state_.picture().map) return;
  reports_.FollowSlots(state_.IsPrimary() ? state_.self_shard()->slots : slots::SlotSet());
}

}  // namespace slotmesh::node
