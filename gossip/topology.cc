#include "gossip/topology.h"

#include <algorithm>

#include "slots/cluster_size.h"

namespace slotmesh::gossip {

size_t ForwardedPerBeat(size_t members, bool to_voter) {
  constexpr size_t kPerRound = 1024;  // To all members that do not vote.
  constexpr size_t kRoundsMin = 3;    // For a turn through all members.
  return std::clamp<size_t>(to_voter ? kForwardedMax : kPerRound / members, 1,
                            members / kRoundsMin + 1);
}

void HubWatch::SetHub(const slots::NodeId& hub, uint64_t term) {
  if (hub != hub_) hub_heard_ = hub_named_ = absl::InfinitePast();
  hub_ = hub;
  term_ = term;
}

void HubWatch::OnOwnTerm(absl::Time now, uint64_t term) {
  if (term == 0 && !leads()) return;
  SetHub(term != 0 ? options_.self : slots::NodeId(), term);
  led_at_ = now;
}

void HubWatch::OnRound(absl::Time now, bool first_voter) {
  if (leads()) return;
  if (is_hub() && !first_voter) SetHub({}, 0);
  if (first_voter && now - led_at_ >= options_.node_timeout) SetHub(options_.self, 0);
}

bool HubWatch::OnMessage(absl::Time now, const Message& message) {
  const HubNews& news = message.news;
  const bool is_older = message.beat.protocol < kSince;
  if (is_older) older_member_heard_ = now;
  if (is_older || news.hears_older_member) mesh_until_ = now + 2 * options_.node_timeout;
  if (options_.protocol < kSince || leads()) return false;
  if (news.hub.is_zero() || news.hub == options_.self) return false;
  // A join or a recovery can lower the term, so a silent hub's term blocks nobody.
  const bool outranked = news.term < term_ || (news.term == term_ && news.hub != hub_);
  if (outranked && (is_hub() || IsRecent(now, hub_named_))) return false;
  SetHub(news.hub, news.term);
  hub_named_ = now;
  if (message.beat.node == hub_) hub_heard_ = now;
  if (term_ == 0) return false;
  led_at_ = now;
  if (message.beat.node == hub_) leader_heard_ = now;
  return true;
}

HubNews HubWatch::News(absl::Time now) const {
  if (options_.protocol < kSince) return {};
  HubNews news{.hears_older_member = IsRecent(now, older_member_heard_)};
  if (is_hub() || IsRecent(now, hub_heard_)) {
    news.hub = hub_;
    news.term = term_;
  }
  return news;
}

Topology HubWatch::TopologyOf(absl::Time now, size_t members) const {
  const bool all_know_star = options_.protocol >= kSince && now >= mesh_until_;
  if (!slots::IsLargeCluster(members) || !all_know_star) return {};
  return {.star = true, .hub = hub_};
}

}  // namespace slotmesh::gossip
