#include "node/cluster/control/lease_machine.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <variant>

namespace slotmesh::node {
namespace {

// The slots that `change` takes from `shard`.
slots::SlotSet TakenFrom(const slots::ShardId& shard, const ledger::Change& change) {
  const auto* unassigned = std::get_if<ledger::SlotsUnassigned>(&change);
  if (unassigned != nullptr && unassigned->shard == shard) return unassigned->slots;
  const auto* reassigned = std::get_if<ledger::SlotsReassigned>(&change);
  if (reassigned != nullptr && reassigned->source == shard) return reassigned->slots;
  return {};
}

// The last time at which this node knows that the ledger could commit. The leader uses its last
// round with a majority. A voter trusts the leader that it hears, because a leader without a
// majority steps down. Any other node trusts the leader's beats. Without them, it uses the time
// at which it last heard a majority of the voters.
absl::Time MajoritySeen(const ControlFacts& facts, const LeaseInput& input,
                        absl::Duration node_timeout) {
  if (facts.leadership.leader == facts.self) return input.majority_round;
  // A voter that was replaced while it was down learns this only from the view.
  const std::vector<slots::NodeId>& voters = facts.view.voters;
  if (input.is_voter && std::find(voters.begin(), voters.end(), facts.self) != voters.end()) {
    return facts.leadership.leader.is_zero() ? absl::InfinitePast() : facts.now;
  }
  if (voters.empty()) return absl::InfinitePast();
  if (facts.now - input.leader_heard < node_timeout / 4) return input.leader_heard;
  std::vector<absl::Time> heard;
  heard.reserve(voters.size());
  for (const slots::NodeId& voter : voters) heard.push_back(facts.peers.LastHeard(voter));
  const auto majority = heard.begin() + static_cast<std::ptrdiff_t>(heard.size() / 2);
  std::nth_element(heard.begin(), majority, heard.end(), std::greater<>());
  return *majority;
}

}  // namespace

void LeaseMachine::OnProposed(const ControlFacts& facts, const ProposeChange& proposal) {
  const slots::ShardInfo* shard = facts.map.ShardOf(facts.self);
  if (shard == nullptr) return;
  const slots::SlotSet slots = TakenFrom(shard->id, proposal.change);
  if (!slots.empty()) offers_[proposal.ticket] = slots;
}

void LeaseMachine::OnDecided(uint64_t ticket) {
  if (offers_.contains(ticket)) decided_offers_.push_back(ticket);
}

bool LeaseMachine::Step(const ControlFacts& facts, const LeaseInput& input, ControlOutput* out) {
  const bool new_tenure = UpdateLease(facts, input, out);
  const bool majority_changed = UpdateMajority(facts, input);
  return new_tenure || majority_changed;
}

absl::Time LeaseMachine::NextDeadline() const {
  return has_majority_ ? majority_seen_ + node_timeout_ : absl::InfiniteFuture();
}

// Returns true if a new tenure starts.
bool LeaseMachine::UpdateLease(const ControlFacts& facts, const LeaseInput& input,
                               ControlOutput* out) {
  const bool lost = LostSlots(facts.self, input);
  // A decided offer covers only the map that arrived with its outcome.
  for (const uint64_t ticket : std::exchange(decided_offers_, {})) offers_.erase(ticket);
  map_ = input.map;
  view_ = input.view;
  const bool resumes = until_ <= facts.now && input.lease_deadline > until_;
  const absl::Time until = resumes && input.config_behind ? until_ : input.lease_deadline;
  if (until == until_ && !lost) return false;
  // A lease that ends earlier than announced has been revoked.
  const bool new_tenure = until < until_ || lost || (resumes && input.config != config_);
  if (new_tenure) ++tenure_;
  if (until > until_) config_ = input.config;
  until_ = until;
  out->lease = ControlOutput::Lease{tenure_, until_};
  return new_tenure;
}

// True if, since the last Step, this node has lost slots that its engine has not fenced.
bool LeaseMachine::LostSlots(const slots::NodeId& self, const LeaseInput& input) const {
  if (map_ == nullptr || map_ == input.map) return false;
  const slots::ShardInfo* had = map_->ShardOf(self);
  if (had == nullptr || had->slots.empty()) return false;
  const slots::ShardInfo* has = input.map->ShardOf(self);
  if (has == nullptr || has->id != had->id ||
      view_->map.version.log != input.view->map.version.log) {
    return true;
  }
  slots::SlotSet lost = had->slots - has->slots;
  for (const slots::Slot deleted : input.view->retired) lost.Remove(deleted);
  for (const auto& [ticket, offered] : offers_) lost -= offered;
  for (const ledger::MovePlan& plan : view_->moves) {
    const ledger::FinishedMove* finished = input.view->FindFinished(plan.plan);
    const bool ours = plan.source.shard == had->id && plan.source.boot == boot_;
    if (ours && finished != nullptr && finished->committed) lost -= plan.slots;
  }
  return !lost.empty();
}

// Returns true if has_majority_ changes.
bool LeaseMachine::UpdateMajority(const ControlFacts& facts, const LeaseInput& input) {
  majority_seen_ = std::max(majority_seen_, MajoritySeen(facts, input, node_timeout_));
  const bool has = facts.now < majority_seen_ + node_timeout_;
  return std::exchange(has_majority_, has) != has;
}

}  // namespace slotmesh::node
