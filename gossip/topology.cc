#include "gossip/topology.h"

#include "slots/cluster_size.h"

namespace slotmesh::gossip {

void LeaderWatch::OnOwnRole(absl::Time now, bool is_leader, uint64_t term) {
  if (!is_leader && !leads()) return;
  leader_ = is_leader ? options_.self : slots::NodeId();
  term_ = is_leader ? term : 0;
  heard_is_leader_ = false;
  waits_since_ = now;
}

bool LeaderWatch::OnMessage(absl::Time now, const Message& message) {
  const LeaderNews& news = message.news;
  const bool is_older = message.beat.protocol < kSince;
  if (is_older) older_member_heard_ = now;
  if (is_older || news.hears_older_member) mesh_until_ = now + 2 * options_.node_timeout;
  if (options_.protocol < kSince || leads()) return false;
  if (news.leader.is_zero() || news.leader == options_.self) return false;
  // A join or a recovery can lower the term, so a silent leader's term blocks nobody.
  if (news.term < term_ && IsRecent(now, named_)) return false;
  if (news.leader != leader_) heard_is_leader_ = false;
  leader_ = news.leader;
  term_ = news.term;
  named_ = waits_since_ = now;
  if (message.beat.node == leader_) {
    heard_ = now;
    heard_is_leader_ = true;
  }
  return true;
}

LeaderNews LeaderWatch::News(absl::Time now) const {
  if (options_.protocol < kSince) return {};
  LeaderNews news{.hears_older_member = IsRecent(now, older_member_heard_)};
  if (leads() || (heard_is_leader_ && IsRecent(now, heard_))) {
    news.leader = leader_;
    news.term = term_;
  }
  return news;
}

Topology LeaderWatch::TopologyOf(absl::Time now, size_t members) const {
  const bool expects_leader = leads() || now - waits_since_ < 2 * options_.node_timeout;
  const bool all_know_star = options_.protocol >= kSince && now >= mesh_until_;
  if (!slots::IsLargeCluster(members) || !expects_leader || !all_know_star) return {};
  return {.star = true, .hub = leader_};
}

}  // namespace slotmesh::gossip
