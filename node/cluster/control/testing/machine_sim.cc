#include "node/cluster/control/testing/machine_sim.h"

#include <iterator>
#include <vector>

#include "slots/base/check.h"

namespace slotmesh::node::machine_sim {

slots::NodeInfo InfoOf(int number) {
  slots::NodeInfo info;
  info.id = NodeOf(number);
  info.ip = "192.0.2.1";
  info.port = static_cast<uint16_t>(7000 + number);
  info.bus_port = static_cast<uint16_t>(17000 + number);
  return info;
}

void Peers::Hear(absl::Time now, const gossip::Beat& beat) {
  Peer& peer = peers_[beat.node];
  if (peer.state != gossip::State::kAlive || peer.boot != beat.boot) peer.since = now;
  peer.boot = beat.boot;
  peer.member.id = beat.node;
  peer.state = gossip::State::kAlive;
  peer.heard.last = now;
  peer.heard.beat = beat;
}

void Peers::DeclareDead(absl::Time now, const slots::NodeId& node) {
  Peer& peer = peers_.at(node);
  peer.state = gossip::State::kDead;
  peer.since = now;
}

void Peers::HearOfRestart(absl::Time now, const slots::NodeId& node) {
  Peer& peer = peers_.at(node);
  ++peer.boot;
  peer.state = gossip::State::kAlive;
  peer.since = now;
}

gossip::MemberView Peers::ViewOf(const Peer& peer) {
  return {.member = &peer.member,
          .state = peer.state,
          .boot = peer.boot,
          .incarnation = 1,
          .since = peer.since,
          .heard = &peer.heard};
}

gossip::MemberView Peers::At(uint32_t index) const {
  return ViewOf(std::next(peers_.begin(), index)->second);
}

std::optional<gossip::MemberView> Peers::Find(const slots::NodeId& node) const {
  const auto found = peers_.find(node);
  if (found == peers_.end()) return std::nullopt;
  return ViewOf(found->second);
}

absl::Time Peers::LastHeard(const slots::NodeId& node) const {
  const auto found = peers_.find(node);
  return found == peers_.end() ? absl::InfinitePast() : found->second.heard.last;
}

Log::Log(const slots::LogId& id, absl::Time created) {
  MustApply(ledger::LogCreated{.log = id, .created = created});
}

ledger::ApplyResult Log::Apply(const ledger::Change& change) {
  return state_.Apply({.proposal = {}, .change = change});
}

void Log::MustApply(const ledger::Change& change) { CHECK(Apply(change).ok()); }

void Log::AddPrimary(int node, int shard, const slots::SlotSet& slots) {
  MustApply(ledger::MemberJoined{InfoOf(node), 1});
  MustApply(ledger::ShardCreated{ShardOf(shard), {NodeOf(node), 1}});
  MustApply(ledger::SlotsAssigned{ShardOf(shard), this->shard(shard).epoch, slots});
}

void Log::AddReplica(int node, int shard) {
  const slots::ShardId id = ShardOf(shard);
  MustApply(ledger::MemberJoined{InfoOf(node), 1});
  MustApply(ledger::ReplicaAssigned{{NodeOf(node), 1}, id, this->shard(shard).epoch});
  std::vector<ledger::NodeBoot> set = view().FindInSync(id)->members;
  set.push_back({NodeOf(node), 1});
  const slots::ShardInfo& info = this->shard(shard);
  MustApply(ledger::InSyncChanged{id, info.epoch, info.in_sync_version, set});
}

void Log::SetSynced(int shard, bool synced) {
  const slots::ShardInfo& info = this->shard(shard);
  MustApply(ledger::WriteSafetyChanged{info.id, info.epoch, info.in_sync_version, synced});
}

slots::BootId Log::Restart(int node) {
  const slots::BootId before = view().BootOf(NodeOf(node));
  MustApply(ledger::MemberUpdated{*state_.map()->FindNode(NodeOf(node)), before + 1, before});
  return before + 1;
}

ControlFacts Log::Facts(absl::Time now, const slots::NodeId& self, const Peers& peers,
                        const LocalState& local) const {
  return {.now = now,
          .self = self,
          .log = view().map.version.log,
          .view = view(),
          .map = *state_.map(),
          .leadership = {.term = 1, .leader = self, .settled = true},
          .peers = peers,
          .local = local,
          .has_majority = true};
}

}  // namespace slotmesh::node::machine_sim
