#include "node/member/events/outage_finder.h"

#include <algorithm>

#include "admin/view/cluster_view.h"
#include "node/cluster/link/peers.h"
#include "node/member/events/event_finder.h"
#include "node/member/events/event_text.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

using admin::ClusterEvent;
using admin::EventKind;

// What one picture says about the subjects of outages.
class OutageFinder::Witness {
 public:
  Witness(const ClusterPicture& picture, const slots::NodeId& self, absl::Time now)
      : picture_(picture), map_(picture.Shown()), self_(self), now_(now) {
    for (const PeerHealth& peer : picture.peers) {
      const slots::NodeInfo* const node =
          peer.state == gossip::State::kAlive ? nullptr : map_.FindNode(peer.node);
      if (node == nullptr) continue;
      if (node->voter) ++missed_voters_;
      // A member without a majority declares nobody dead.
      if (peer.state == gossip::State::kDead || !picture.has_majority) failed_.push_back(peer.node);
    }
  }

  absl::Time now() const { return now_; }
  const std::vector<slots::NodeId>& failed() const { return failed_; }
  bool InMinority() const { return missed_voters_ > 0 && 2 * missed_voters_ >= Voters(); }

  // The beginnings of all outages that last now.
  std::vector<ClusterEvent> Failures() const {
    std::vector<ClusterEvent> events;
    const std::string doubt = InMinority()
                                  ? StrCat(Address(self_), " reaches ", Voters() - missed_voters_,
                                           " of ", Voters(), " voters")
                                  : "";
    if (InMinority())
      events.push_back(
          Make(EventKind::kMajorityLost, "", 0, "the majority of the voters was lost", doubt));
    if (picture_.remembered != nullptr) return events;  // It does not know the current processes.
    for (const slots::NodeId& node : failed_) {
      events.push_back(Make(EventKind::kNodeDown, node.ToHex(), picture_.decided->BootOf(node),
                            Address(node) + " failed", doubt));
    }
    for (const slots::ShardInfo& shard : map_.data().shards) {
      if ((HasRestarted(shard) || std::ranges::binary_search(failed_, shard.primary)) &&
          !shard.slots.empty())
        events.push_back(ShardDown(shard, doubt));
    }
    return events;
  }

  // A quick failover arrives in the same picture as its primary's failure.
  void AddReplacedPrimaries(const slots::SlotMap& before, std::vector<ClusterEvent>* events) const {
    for (const slots::NodeId& node : picture_.Missed()) {
      const slots::ShardInfo* const old = before.ShardOf(node);
      const slots::ShardInfo* const shard = old == nullptr ? nullptr : map_.FindShard(old->id);
      if (shard == nullptr || old->primary != node || shard->primary == node) continue;
      const bool handed_over = std::ranges::contains(shard->in_sync, node);
      if (handed_over || old->slots.empty()) continue;
      events->push_back(ShardDown(*old, ""));
      for (ClusterEvent& event : *events) {
        if (event.boot == old->primary_boot) PlaceEvent(before.version(), &event);
      }
    }
  }

  // The end of that outage, with the current process. Absent unless the subject works.
  std::optional<ClusterEvent> EndOf(const ClusterEvent& begin) const {
    if (begin.kind == EventKind::kNodeDown) {
      const auto node = slots::NodeId::FromHex(begin.subject);
      if (!node.has_value() || !Answers(*node)) return std::nullopt;
      return Make(EventKind::kNodeUp, begin.subject, picture_.decided->BootOf(*node),
                  Address(*node) + " is back");
    }
    if (!picture_.has_majority) return std::nullopt;
    if (begin.kind == EventKind::kMajorityLost)
      return Make(EventKind::kMajorityBack, "", 0, "the majority of the voters is back");
    const auto id = slots::ShardId::FromHex(begin.subject);
    const slots::ShardInfo* const shard = id.has_value() ? map_.FindShard(*id) : nullptr;
    if (shard == nullptr || !Answers(shard->primary) || HasRestarted(*shard) ||
        shard->slots.empty())
      return std::nullopt;
    return Make(EventKind::kShardUp, begin.subject, shard->primary_boot,
                StrCat("the shard of ", Address(shard->primary), " serves again"));
  }

 private:
  int64_t Voters() const {
    return std::ranges::count_if(map_.data().nodes, &slots::NodeInfo::voter);
  }
  std::string Address(const slots::NodeId& id) const {
    const slots::NodeInfo* const node = map_.FindNode(id);
    return node == nullptr ? id.ToHex() : admin::AddressOf(*node);
  }
  // Gossip also counts a member as alive that this process has never heard.
  bool Answers(const slots::NodeId& node) const {
    const PeerHealth* const peer = FindPeer(picture_, node);
    if (peer == nullptr) return node == self_ && picture_.has_majority;
    return peer->state == gossip::State::kAlive && peer->pong_received_ms != 0;
  }
  bool HasRestarted(const slots::ShardInfo& shard) const {
    const slots::BootId boot = picture_.decided->BootOf(shard.primary);
    return boot != 0 && boot != shard.primary_boot;
  }
  ClusterEvent ShardDown(const slots::ShardInfo& shard, const std::string& doubt) const {
    const char* const cause = HasRestarted(shard) ? "its primary restarted" : "its primary failed";
    return Make(EventKind::kShardDown, shard.id.ToHex(), shard.primary_boot,
                StrCat("the shard of ", Address(shard.primary), " stopped serving"),
                doubt.empty() ? cause : doubt);
  }
  ClusterEvent Make(EventKind kind, const std::string& subject, slots::BootId boot,
                    const std::string& text, const std::string& cause = "") const {
    using Source = ClusterEvent::Source;
    ClusterEvent event{.time = now_,
                       .kind = kind,
                       .subject = subject,
                       .text = EventText(text),
                       .cause = EventText(cause),
                       .source = picture_.has_majority ? Source::kObserved : Source::kPresumed,
                       .boot = boot};
    PlaceEvent(map_.version(), &event);
    return event;
  }

  const ClusterPicture& picture_;
  const slots::SlotMap& map_;
  const slots::NodeId self_;
  const absl::Time now_;
  std::vector<slots::NodeId> failed_;  // Sorted.
  int64_t missed_voters_ = 0;
};

void OutageFinder::Follow(const admin::EventHistory& history) {
  std::map<Outages::key_type, const ClusterEvent*> latest;
  for (const ClusterEvent& event : history.events) {
    const std::optional<EventKind> kind = OutageOf(event.kind);
    if (!kind.has_value()) continue;
    const ClusterEvent*& last = latest[{{*kind, event.subject}, event.boot}];
    if (last == nullptr ||
        std::pair(last->serial, last->kind) < std::pair(event.serial, event.kind))
      last = &event;
  }
  Outages before = std::exchange(open_, {});
  ended_.clear();
  for (const auto& [key, last] : latest) {
    if (OutageOf(last->kind) == last->kind) {
      open_[key] = {*last, std::move(before[key].unsettled_end)};
    } else {
      ended_[key] = last->serial;
    }
  }
}

std::vector<ClusterEvent> OutageFinder::Step(const ClusterPicture& picture,
                                             const slots::NodeId& self, absl::Time now) {
  const Witness witness(picture, self, now);
  // Nothing begins while gossip and the ledger disagree about the majority.
  bool is_sure = picture.has_majority != witness.InMinority();
  if (is_sure && !picture.has_majority) {
    minority_since_ = std::min(minority_since_.value_or(now), now);
    is_sure =
        now - *minority_since_ >= (picture.remembered != nullptr ? kStartTime : kMinorityTime);
  } else {
    minority_since_.reset();
  }
  std::vector<ClusterEvent> found;
  if (is_sure && (map_ != picture.map || failed_ != witness.failed() ||
                  had_majority_ != picture.has_majority)) {
    FindBeginnings(witness, &found);
    map_ = picture.map;
    failed_ = witness.failed();
    had_majority_ = picture.has_majority;
  }
  if (picture.remembered == nullptr) FindEnds(witness, &found);
  return found;
}

void OutageFinder::FindBeginnings(const Witness& witness, std::vector<ClusterEvent>* found) {
  std::vector<ClusterEvent> failures = witness.Failures();
  const std::set<Subject> before = std::exchange(down_, {});
  for (const ClusterEvent& event : failures) down_.emplace(event.kind, event.subject);
  if (had_majority_) witness.AddReplacedPrimaries(*map_, &failures);
  for (ClusterEvent& event : failures) {
    const Outages::key_type key = {{event.kind, event.subject}, event.boot};
    if (before.contains(key.first) || open_.contains(key)) continue;
    event.serial = ended_[key] + 1;
    found->push_back(std::move(event));
  }
}

void OutageFinder::FindEnds(const Witness& witness, std::vector<ClusterEvent>* found) {
  for (auto& [key, outage] : open_) {
    const std::optional<ClusterEvent> end = witness.EndOf(outage.begin);
    const bool has_new_process = end.has_value() && end->boot != outage.begin.boot;
    if (!end.has_value() || has_new_process || !outage.unsettled_end.has_value())
      outage.unsettled_end = end;
    if (!outage.unsettled_end.has_value()) continue;
    const bool is_settled =
        has_new_process || outage.begin.kind == EventKind::kMajorityLost ||
        absl::AbsDuration(witness.now() - outage.unsettled_end->time) >= kSettleTime;
    if (!is_settled) continue;
    ClusterEvent& event = found->emplace_back(*outage.unsettled_end);
    event.boot = outage.begin.boot;
    event.serial = outage.begin.serial;
    event.source = outage.begin.source;
  }
}

std::optional<absl::Time> OutageFinder::DownSince(const slots::NodeId& node) const {
  const Subject subject = node.is_zero() ? Subject(EventKind::kMajorityLost, "")
                                         : Subject(EventKind::kNodeDown, node.ToHex());
  const auto found = open_.lower_bound({subject, 0});
  if (found == open_.end() || found->first.first != subject) return std::nullopt;
  return found->second.begin.time;
}

}  // namespace slotmesh::node
