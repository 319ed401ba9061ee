#include "node/cluster/control/failover_machine.h"

#include <algorithm>
#include <utility>

#include "node/cluster/link/copy_state.h"
#include "node/cluster/link/promotion.h"
#include "slots/base/strings.h"
#include "slots/ledger/required_modules.h"

namespace slotmesh::node {
namespace {

bool IsAliveByGossip(const ControlFacts& facts, const slots::NodeId& node) {
  return node == facts.self || facts.peers.IsAlive(node);
}

// A new hub has only forwarded beats of most members, whose offsets may be old (SAFETY 17). It soon
// hears each replica itself, or suspects it.
bool AwaitsReplica(const ControlFacts& facts, const slots::ShardInfo& shard, absl::Time since) {
  return std::ranges::any_of(shard.replicas, [&](const slots::NodeId& id) {
    const std::optional<gossip::MemberView> seen = facts.peers.Find(id);
    return seen.has_value() && seen->state == gossip::State::kAlive && seen->heard != nullptr &&
           seen->heard->forwarded > std::max(seen->heard->last, since);
  });
}

}  // namespace

FailoverMachine::FailoverMachine(const ControlOptions& options, absl::Time started)
    : boot_(options.boot),
      node_timeout_(options.node_timeout),
      keeps_every_write_(options.keeps_every_write),
      started_(started) {}

void FailoverMachine::OnMap(std::shared_ptr<const slots::SlotMap> map) {
  std::map<slots::NodeId, uint64_t> since;
  const bool same_log = map_ != nullptr && map_->version().log == map->version().log;
  for (const slots::ShardInfo& shard : map->data().shards) {
    const slots::ShardInfo* before = same_log ? map_->FindShard(shard.id) : nullptr;
    for (const slots::NodeId& id : shard.replicas) {
      const bool stays =
          before != nullptr && std::count(before->replicas.begin(), before->replicas.end(), id) > 0;
      const auto known = replica_since_.find(id);
      since[id] = stays && known != replica_since_.end() ? known->second : map->version().sequence;
    }
  }
  replica_since_ = std::move(since);
  map_ = std::move(map);
}

std::vector<ledger::PrimaryChanged> FailoverMachine::Step(const ControlFacts& facts,
                                                          ControlOutput* out) {
  leads_ = facts.leadership.settled;
  if (facts.now < next_check_) return {};
  next_check_ = facts.now + node_timeout_ / 10;
  NoteElection(facts, out);
  if (auto yielded = YieldToNewerFiles(facts, out)) return {*std::move(yielded)};
  if (!facts.leadership.settled || facts.view.seal.has_value() || facts.peers.isolated()) return {};
  std::vector<ledger::PrimaryChanged> promotions;
  for (const slots::ShardInfo& shard : facts.view.map.shards) {
    if (proposed_.size() >= kFailoversMax) break;
    if (shard.replicas.empty() || proposed_.contains(shard.id)) continue;
    if (!HasLostItsPrimary(facts, shard)) continue;
    if (AwaitsReplica(facts, shard, facts.now - 3 * node_timeout_)) continue;
    const std::optional<ledger::NodeBoot> next = BestReplica(facts, shard);
    if (!next.has_value()) continue;
    out->notes.push_back(StrCat("The primary of shard ", shard.id.ToHex(), ", ",
                                shard.primary.ToHex(), ", is gone: its replica ",
                                next->node.ToHex(), " is to take over"));
    proposed_.insert(shard.id);
    const auto alive = [&](const slots::NodeId& node) { return IsAliveByGossip(facts, node); };
    promotions.push_back(PromoteOnFailure(facts.view, shard, *next, alive));
  }
  return promotions;
}

void FailoverMachine::OnDecided(const slots::ShardId& shard, const ledger::ApplyResult& result,
                                ControlOutput* out) {
  proposed_.erase(shard);
  if (result.ok()) {
    next_check_ = absl::InfinitePast();  // Other shards may be waiting because of kFailoversMax.
  } else {
    out->notes.push_back(StrCat("No failover: ", result.message));
  }
}

uint64_t FailoverMachine::OwnOffset(const ControlFacts& facts) {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  const bool current = shard != nullptr && shard->primary == facts.local.primary;
  return current ? facts.local.replication_offset : 0;
}

std::optional<uint64_t> FailoverMachine::OffsetOf(const ControlFacts& facts,
                                                  const gossip::MemberView& member) const {
  if (member.heard == nullptr) return std::nullopt;
  const gossip::Beat& beat = member.heard->beat;
  const auto since = replica_since_.find(member.member->id);
  const bool outdated = since != replica_since_.end() &&
                        (beat.map.log != map_->version().log || beat.map.sequence < since->second);
  // Gossip can report a restarted member as alive before its first beat arrives, and before the
  // ledger knows of the restart. The last beat is then still that of the process that has died.
  const bool is_current_process =
      beat.boot == member.boot && beat.boot == facts.view.BootOf(member.member->id);
  if (outdated || !is_current_process) return std::nullopt;
  return beat.replication_offset;
}

std::optional<uint64_t> FailoverMachine::OwnHeldKeys(const ControlFacts& facts) {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  const bool current = shard != nullptr && shard->primary == facts.local.primary;
  return current ? facts.local.held_keys : std::nullopt;
}

std::optional<uint64_t> FailoverMachine::HeldKeysOf(const ControlFacts& facts,
                                                    const gossip::MemberView& member) const {
  return OffsetOf(facts, member).has_value() ? member.heard->beat.held_keys : std::nullopt;
}

// A primary is lost if gossip declares it dead. It is also lost if it has restarted and the new
// process has not resumed within T/2.
bool FailoverMachine::HasLostItsPrimary(const ControlFacts& facts,
                                        const slots::ShardInfo& shard) const {
  if (shard.primary == facts.self) {
    return shard.primary_boot != boot_ && !TrustsOwnFiles(facts, shard) &&
           facts.now >= started_ + node_timeout_ / 2;
  }
  const std::optional<gossip::MemberView> member = facts.peers.Find(shard.primary);
  if (!member.has_value()) return false;
  if (member->state == gossip::State::kDead) return true;
  const slots::BootId known = facts.view.BootOf(shard.primary);
  return known != shard.primary_boot && member->boot == known &&
         facts.now >= member->since + node_timeout_ / 2;
}

// The replica with the highest offset among those that are alive, have a copy and may be promoted.
std::optional<ledger::NodeBoot> FailoverMachine::BestReplica(const ControlFacts& facts,
                                                             const slots::ShardInfo& shard) const {
  std::optional<ledger::NodeBoot> best;
  uint64_t highest = 0;
  for (const slots::NodeId& id : shard.replicas) {
    const slots::BootId boot = facts.view.BootOf(id);
    if (!MayBePromotedUnasked(facts.view, shard, *facts.map.FindNode(id))) continue;
    uint64_t offset = 0;
    if (id == facts.self) {
      if (boot == boot_) offset = OwnOffset(facts);
    } else if (const std::optional<gossip::MemberView> member = facts.peers.Find(id)) {
      // A replica that died with its primary is not yet declared dead when that primary restarts.
      const bool restarted = facts.view.BootOf(shard.primary) != shard.primary_boot;
      const bool silent = facts.peers.LastHeard(id) <= facts.now - node_timeout_ / 2;
      if (!(restarted && silent) && member->state == gossip::State::kAlive) {
        offset = OffsetOf(facts, *member).value_or(0);
      }
    }
    if (CopyStateOf({.offset = offset}) != CopyState::kCurrent || offset <= highest) continue;
    highest = offset;
    best = ledger::NodeBoot{id, boot};
  }
  return best;
}

// A replica that loses its primary logs once how its offset ranks among the shard's replicas.
void FailoverMachine::NoteElection(const ControlFacts& facts, ControlOutput* out) {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  const bool lost =
      shard != nullptr && shard->primary != facts.self && HasLostItsPrimary(facts, *shard);
  const slots::NodeId primary = lost ? shard->primary : slots::NodeId();
  if (std::exchange(lost_primary_, primary) == primary || !lost) return;
  const uint64_t own = OwnOffset(facts);
  const auto rank =
      std::count_if(shard->replicas.begin(), shard->replicas.end(), [&](const slots::NodeId& id) {
        const std::optional<gossip::MemberView> other = facts.peers.Find(id);
        return id != facts.self && other.has_value() && OffsetOf(facts, *other).value_or(0) > own;
      });
  out->notes.push_back(StrCat("My primary ", primary.ToHex(),
                              " is gone. Start of election by the ledger's leader: I am of rank #",
                              rank, " with offset ", own));
}

bool FailoverMachine::LacksData(const ControlFacts& facts) const {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  return shard != nullptr && shard->primary == facts.self && shard->primary_boot != boot_ &&
         !shard->slots.empty() && !data_accepted_;
}

bool FailoverMachine::UpdateDataMissing(const ControlFacts& facts, ControlOutput* out) {
  const bool missing = LacksData(facts);
  // The data is also missing while the engine loads it, which needs no operator.
  if (missing && facts.local.files_missing && !std::exchange(loss_noted_, true)) {
    out->notes.push_back(
        "This node came up without the data of its slots and does not serve them. If the data is "
        "lost for good, say so with 'slotmesh accept-empty --node' and this node's address.");
  }
  return std::exchange(data_missing_, missing) != missing;
}

const slots::ShardInfo* FailoverMachine::ShardToResume(const ControlFacts& facts) const {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  const bool restarted =
      shard != nullptr && shard->primary == facts.self && shard->primary_boot != boot_;
  return restarted && !LacksData(facts) ? shard : nullptr;
}

ResumeOffer FailoverMachine::OfferToResume(const ControlFacts& facts) const {
  const slots::ShardInfo* shard = ShardToResume(facts);
  if (shard == nullptr) return {};
  if (!MayResume(facts, *shard)) return {.waits = true};
  if (AwaitsFilesOfReplica(facts, *shard) || ReplicaWithNewerFiles(facts, *shard).has_value())
    return {};
  const auto alive = [&](const slots::NodeId& node) { return IsAliveByGossip(facts, node); };
  return {.entry = ResumePrimary(facts.view, *shard, {facts.self, boot_}, alive)};
}

// With appendfsync always the files have every write, unless they are an older copy. A replica with
// a higher offset reveals such a copy.
bool FailoverMachine::TrustsOwnFiles(const ControlFacts& facts,
                                     const slots::ShardInfo& shard) const {
  return keeps_every_write_ && NoReplicaHasMore(facts, shard);
}

// A restarted primary leaves its shard to a replica, which may have writes that the primary's files
// lack. In async mode the primary resumes if no replica takes over in time. In synced mode it waits
// until each other member of the in-sync set has restarted or has left the cluster, unless one of
// them is promoted first.
bool FailoverMachine::MayResume(const ControlFacts& facts, const slots::ShardInfo& shard) const {
  if (shard.replicas.empty() || TrustsOwnFiles(facts, shard)) return true;
  const ledger::InSyncSet& set = *facts.view.FindInSync(shard.id);
  if (set.synced) {
    return std::none_of(
        set.members.begin(), set.members.end(), [&](const ledger::NodeBoot& member) {
          return member.node != facts.self && member.boot == facts.view.BootOf(member.node);
        });
  }
  const absl::Duration waited = facts.now - started_;
  return waited >= 3 * node_timeout_ ||
         (waited >= node_timeout_ / 2 && NoReplicaHasMore(facts, shard));
}

// True if each replica that may be promoted is dead, or reports no higher offset than this node's
// files are known to cover. Files that may lack writes count as 0. So do those of a synced shard,
// which loses nothing if a member of its set takes over, while a reported offset may be stale.
bool FailoverMachine::NoReplicaHasMore(const ControlFacts& facts,
                                       const slots::ShardInfo& shard) const {
  const bool compares = keeps_every_write_ && !facts.view.FindInSync(shard.id)->synced;
  const uint64_t covered = compares ? OwnOffset(facts) : 0;
  return std::all_of(shard.replicas.begin(), shard.replicas.end(), [&](const slots::NodeId& id) {
    if (!MayBePromotedUnasked(facts.view, shard, *facts.map.FindNode(id))) return true;
    const std::optional<gossip::MemberView> member = facts.peers.Find(id);
    if (!member.has_value()) return false;
    const std::optional<uint64_t> offset = OffsetOf(facts, *member);
    return member->state == gossip::State::kDead || (offset.has_value() && *offset <= covered);
  });
}

// True while a replica may still be loading newer files. The wait is bounded, because the shard is
// down meanwhile.
bool FailoverMachine::AwaitsFilesOfReplica(const ControlFacts& facts,
                                           const slots::ShardInfo& shard) const {
  if (facts.local.stored.history == 0 || facts.now >= files_awaited_until_) return false;
  return std::ranges::any_of(shard.replicas, [&](const slots::NodeId& id) {
    const std::optional<gossip::MemberView> member = facts.peers.Find(id);
    return member.has_value() && member->state != gossip::State::kDead &&
           OffsetOf(facts, *member).value_or(0) == 0 && !HeldKeysOf(facts, *member).has_value();
  });
}

// The restarted replica whose files continue this node's files the furthest. It has all writes that
// this node could serve, so it need not be in the in-sync set.
std::optional<ledger::NodeBoot> FailoverMachine::ReplicaWithNewerFiles(
    const ControlFacts& facts, const slots::ShardInfo& shard) const {
  std::optional<ledger::NodeBoot> best;
  gossip::StoredPosition furthest = facts.local.stored;
  for (const slots::NodeId& id : shard.replicas) {
    const std::optional<gossip::MemberView> member = facts.peers.Find(id);
    if (!member.has_value() || member->state != gossip::State::kAlive) continue;
    if (facts.map.FindNode(id)->labels.no_failover || !ledger::HasRequiredModules(facts.view, id))
      continue;
    if (HeldKeysOf(facts, *member).value_or(0) == 0 ||
        !member->heard->beat.stored.IsAheadOf(furthest))
      continue;
    furthest = member->heard->beat.stored;
    best = ledger::NodeBoot{id, facts.view.BootOf(id)};
  }
  return best;
}

std::optional<ledger::PrimaryChanged> FailoverMachine::YieldToNewerFiles(const ControlFacts& facts,
                                                                         ControlOutput* out) {
  const slots::ShardInfo* shard = ShardToResume(facts);
  if (shard == nullptr || facts.view.BootOf(facts.self) != boot_) return std::nullopt;
  files_awaited_until_ = std::min(files_awaited_until_, facts.now + 3 * node_timeout_);
  if (!MayResume(facts, *shard) || AwaitsFilesOfReplica(facts, *shard)) return std::nullopt;
  const std::optional<ledger::NodeBoot> next = ReplicaWithNewerFiles(facts, *shard);
  if (!next.has_value() || !proposed_.insert(shard->id).second) return std::nullopt;
  out->notes.push_back(
      StrCat("The replica ", next->node.ToHex(),
             " has loaded newer files than this primary, and takes over the shard"));
  return PromoteWithLoss(facts.view, *shard, *next);
}

void FailoverMachine::NoteWaitForSet(absl::Time now, ControlOutput* out) {
  if (wait_noted_ || now < started_ + 3 * node_timeout_) return;
  wait_noted_ = true;
  out->notes.push_back(
      "This primary was restarted, and waits for a replica that was in sync with it: its own files "
      "may lack writes that were acknowledged. If those replicas are lost for good, take them out "
      "of the cluster (slotmesh remove-node), and it goes on with what its files have.");
}

}  // namespace slotmesh::node
