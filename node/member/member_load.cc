#include "node/member/member_load.h"

#include <utility>
#include <vector>

#include "slots/base/time_units.h"

namespace slotmesh::node {

MemberLoad::MemberLoad(const MemberEnvironment& env, const ClusterState& state,
                       admin::ClusterControl& control, const admin::EventHistory& events)
    : engine_(env.engine),
      state_(state),
      reports_(env.load),
      histories_(reports_.ServeToNodes()),
      balancer_(control, env.engine.clock, env.log) {
  reports_.set_events(&events);
}

void MemberLoad::Step() {
  balancer_.Follow(engine_.config);
  CopyHistories();
  if (std::exchange(map_, state_.picture().map) == state_.picture().map) return;
  reports_.FollowSlots(state_.IsPrimary() ? state_.self_shard()->slots : slots::SlotSet());
}

void MemberLoad::CopyHistories() {
  const int64_t now_seconds = engine_.now_ms / kMillisPerSecond;
  if (std::exchange(copied_at_seconds_, now_seconds) == now_seconds) return;
  std::vector<slots::NodeId> direct;
  for (const PeerHealth& peer : state_.picture().peers) {
    if (peer.connected && !peer.on_demand) direct.push_back(peer.node);
  }
  histories_.Step(direct, now_seconds);
}

}  // namespace slotmesh::node
