// Leases between the primaries and the leader (lease.h), and what has to wait until one is over.
#include <algorithm>
#include <set>
#include <utility>

#include "slots/ledger/ledger_impl.h"

namespace slotmesh::ledger {
namespace {

// What this node is primary of by that view, as this very process.
std::optional<LeaseTerms> TermsOf(const View& view, const NodeBoot& self) {
  for (const slots::ShardInfo& shard : view.map.shards) {
    if (shard.primary != self.node || shard.primary_boot != self.boot) continue;
    return LeaseTerms{shard.id, shard.epoch, self.boot};
  }
  return std::nullopt;
}

// The shard that the change takes slots from, null if none.
const ShardId* ShardThatLost(const Change& change) {
  if (const auto* lost = std::get_if<SlotsUnassigned>(&change)) return &lost->shard;
  if (const auto* lost = std::get_if<SlotsReassigned>(&change)) return &lost->source;
  if (const auto* lost = std::get_if<MoveCommitted>(&change)) return &lost->source.shard;
  return nullptr;
}

// The shard that the entry takes away from a process that may still hold its lease, or takes slots
// from; null if none. A primary that says itself that it runs anew speaks of a process that has
// ended, or whose lease WaitsForFormerProcess has waited out.
const ShardId* ShardTakenOver(const Entry& entry) {
  if (const auto* changed = std::get_if<PrimaryChanged>(&entry.change)) return &changed->shard;
  if (const auto* booted = std::get_if<PrimaryBooted>(&entry.change)) {
    return entry.proposal.node == booted->primary.node ? nullptr : &booted->shard;
  }
  const bool moved = std::holds_alternative<MoveCommitted>(entry.change);
  return moved ? nullptr : ShardThatLost(entry.change);
}

// The shard's own primary process proposes to give slots away: it has stopped to take writes there.
bool HasLosersWord(const View& view, const Entry& entry, const ShardId& id) {
  if (std::holds_alternative<PrimaryChanged>(entry.change)) return false;
  const slots::ShardInfo* shard = view.FindShard(id);
  return shard != nullptr && shard->primary == entry.proposal.node &&
         shard->primary_boot == entry.proposal.boot;
}

}  // namespace

void Ledger::Impl::UpdateTerms() {
  const std::optional<LeaseTerms> before = holder_.terms();
  holder_.SetTerms(TermsOf(view(), {options_.self, options_.boot}));
  // Who waits for the new primary waits for this.
  if (holder_.terms() != before) next_ask_ = absl::InfinitePast();
}

void Ledger::Impl::TickLease(absl::Time now, LedgerOutput* out) {
  if (now < next_ask_ || !holder_.terms().has_value()) return;
  next_ask_ = now + 0.9 * retry();  // Just before the next round of gossip.
  const std::optional<absl::Time> stamp = holder_.Ask(now);
  if (!stamp.has_value()) return;
  const LeaseAskFrame ask{*holder_.terms(), *stamp, view().map.version.sequence};
  if (raft_.role() == Role::kLeader) return On(now, options_.self, ask, out);
  SendTo(LeaderOrGuess(now), ask, out);
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const LeaseAskFrame& frame,
                      LedgerOutput* out) {
  // A log that joins another grants nothing: the other one counts on that.
  if (!raft_.is_settled_leader() || state_.view().seal.has_value()) return;
  const slots::ShardInfo* shard = state_.view().FindShard(frame.terms.shard);
  const bool its_own = shard != nullptr && shard->primary == from &&
                       shard->epoch == frame.terms.epoch && shard->primary_boot == frame.terms.boot;
  // A process whose member has registered a successor gets no lease (SAFETY 40).
  if (!its_own || state_.view().BootOf(from) != frame.terms.boot || !KnowsItsLosses(frame)) return;
  // A primary that was cut off must first learn of revoked users (SAFETY 43).
  if (frame.sequence < config_changed_at_ && !grantor_.HasGranted(shard->id, now)) return;
  const std::optional<LeaseGrant> grant =
      grantor_.Grant(now, frame.terms, frame.stamp, raft_.majority_round());
  if (!grant.has_value()) return;
  if (from == options_.self) return holder_.OnGrant(*grant);
  SendTo(from, LeaseGrantFrame{grant->terms, grant->stamp, grant->age}, out);
}

void Ledger::Impl::On(absl::Time, const NodeId& from, const LeaseGrantFrame& frame, LedgerOutput*) {
  leader_hint_ = from;
  grantor_protocol_ = peer_protocol_;
  holder_.OnGrant({frame.terms, frame.stamp, frame.age});
}

void Ledger::Impl::On(absl::Time now, const NodeId& from, const UnstampedReleaseFrame& frame,
                      LedgerOutput* out) {
  On(now, from, LeaseReleaseFrame{frame.terms, absl::InfiniteFuture()}, out);
}

void Ledger::Impl::On(absl::Time, const NodeId& from, const LeaseReleaseFrame& frame,
                      LedgerOutput*) {
  const slots::ShardInfo* shard = state_.view().FindShard(frame.terms.shard);
  const bool its_own = shard != nullptr && shard->primary == from &&
                       shard->epoch == frame.terms.epoch && shard->primary_boot == frame.terms.boot;
  if (its_own) grantor_.OnRelease(frame.terms, frame.stamp);
}

void Ledger::Impl::ReleaseLease(absl::Time now, LedgerOutput* out) {
  if (!holder_.terms().has_value()) return;
  const LeaseReleaseFrame release{*holder_.terms(), holder_.Release()};
  if (raft_.role() == Role::kLeader) return On(now, options_.self, release, out);
  // It is said only once, so whoever may lead is told: with a guess that misses, the successor
  // would wait until the lease has run out.
  std::set<NodeId> to(view().voters.begin(), view().voters.end());
  to.insert(LeaderOrGuess(now));
  to.erase(options_.self);
  for (const NodeId& node : to) {
    if (grantor_protocol_ >= LeaseReleaseFrame::kSince) {
      SendTo(node, release, out);
    } else {
      SendTo(node, UnstampedReleaseFrame{release.terms}, out);
    }
  }
}

// True while a primary's new process must wait to register. At another address it may run on a copy
// of the folder, beside a former process that still holds the lease (SAFETY 40).
bool Ledger::Impl::WaitsForFormerProcess(absl::Time now, const Change& change) {
  const auto* updated = std::get_if<MemberUpdated>(&change);
  if (updated == nullptr || state_.view().BootOf(updated->info.id) == updated->boot) return false;
  const slots::NodeInfo* known = state_.map()->FindNode(updated->info.id);
  const slots::ShardInfo* shard = state_.map()->ShardOf(updated->info.id);
  if (shard == nullptr || shard->primary != known->id || shard->slots.empty()) return false;
  if (known->ip == updated->info.ip && known->bus_port == updated->info.bus_port) return false;
  if (state_.WouldChange(change)) grantor_.Withhold(shard->id, now + options_.node_timeout);
  return !grantor_.CanTakeOver(shard->id, now);
}

// True if the change has to wait until the lease that it ends has run out; from now on it is not
// renewed.
bool Ledger::Impl::WaitsForLease(absl::Time now, const Entry& entry) {
  const ShardId* shard = ShardTakenOver(entry);
  if (shard == nullptr || HasLosersWord(state_.view(), entry, *shard)) return false;
  if (grantor_.IsTakenOver(*shard)) return true;  // By another entry, whose outcome is awaited.
  // With something on its way through the log it is certain only that what can be done now may be
  // refused then, for epochs rise; not that what is refused now will be.
  const bool certain = raft_.applied_index() == raft_.log().last_index();
  if (!state_.WouldChange(entry.change)) return !certain;
  if (certain) grantor_.Withhold(*shard, now + options_.node_timeout);
  if (const absl::Time over_at = grantor_.LeaseOverAt(*shard); now < over_at) {
    // An own proposal comes again as soon as it may.
    const auto own = open_.find(entry.proposal.counter);
    if (entry.proposal.node == options_.self && own != open_.end()) {
      own->second.next_send = std::min(own->second.next_send, over_at);
    }
    return true;
  }
  grantor_.Withhold(*shard,
                    absl::InfiniteFuture());  // It is as good as gone, until the entry is applied.
  return false;
}

void Ledger::Impl::NoteLeases(const Entry& entry, const ApplyResult& result) {
  if (const ShardId* shard = ShardTakenOver(entry)) grantor_.Resume(*shard);
  if (!result.changed || result.repeated) return;
  if (std::holds_alternative<ConfigChanged>(entry.change)) config_changed_at_ = result.sequence;
  // WaitsForFormerProcess has withheld the lease from the old process, not from this one.
  const auto* booted = std::get_if<PrimaryBooted>(&entry.change);
  if (booted != nullptr && !grantor_.IsTakenOver(booted->shard)) grantor_.Resume(booted->shard);
  if (const ShardId* shard = ShardThatLost(entry.change)) {
    if (lost_at_.size() >= kMembersMax) {
      restored_at_ = result.sequence;
      lost_at_.clear();
    }
    lost_at_[*shard] = result.sequence;
  }
  // Their own log granted the last leases before it was sealed.
  const auto* joined = std::get_if<LogJoined>(&entry.change);
  if (joined == nullptr || !raft_.is_settled_leader()) return;
  for (const JoiningShard& shard : joined->shards) {
    grantor_.NoteForeign(shard.shard, now_ + options_.node_timeout);
  }
}

// A primary that does not know yet which slots its shard has lost gets no lease: another shard may
// serve them (SAFETY 8).
bool Ledger::Impl::KnowsItsLosses(const LeaseAskFrame& frame) const {
  const auto lost = lost_at_.find(frame.terms.shard);
  return frame.sequence >= std::max(lost == lost_at_.end() ? 0 : lost->second, restored_at_);
}

}  // namespace slotmesh::ledger
