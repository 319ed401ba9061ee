#include "admin/cli/change/zone_failover.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/table.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/view/loss.h"
#include "admin/view/poll.h"
#include "gossip/bus/refusal.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kZonePollEvery = absl::Milliseconds(100);

template <typename... Parts>
absl::Status ZoneObstacle(const Parts&... parts) {
  return absl::FailedPreconditionError(absl::StrCat(parts...));
}

absl::Status NamingMember(const wire::Node& member, const absl::Status& status) {
  return {status.code(), absl::StrCat(AddressText(member), ": ", status.message())};
}

bool BelongsToShard(const wire::Node& member) { return IsPrimary(member) || IsReplica(member); }

std::string RiskOfPromoting(const wire::Node& replica, const wire::FailoverStateReply& state) {
  const std::string name = AddressText(replica);
  if (state.copied_offset() == 0)
    return absl::StrCat(name, " has no current copy, only keys of unknown age");
  return absl::StrCat(name, " has had no link to its primary for ",
                      HumanTime(absl::Milliseconds(state.unlinked_ms())),
                      replica.lacks_synced_writes() ? ", and may lack synced writes" : "");
}

}  // namespace

absl::Status ZoneFailover::Refresh() {
  ASSIGN_OR_RETURN(status_, environment_.status());
  Members asked = SortedByAddress(status_);
  // With force, a member that the entry does not hear may still serve behind a partition.
  std::erase_if(asked, [&](const wire::Node* member) {
    return member->bus_port() == 0 || (force_ ? lost_.contains(member->id()) : !IsOnline(*member));
  });
  const auto replies =
      FanOut(asked, [&](const wire::Node* member) { return environment_.state_of(*member); });
  states_.clear();
  for (size_t i = 0; i < asked.size(); ++i) {
    const absl::Status& error = replies[i].status();
    if (error.ok()) {
      states_[asked[i]->id()] = *replies[i];
      node_timeout_ = std::max(node_timeout_, absl::Milliseconds(replies[i]->node_timeout_ms()));
    } else if (absl::IsUnimplemented(error)) {
      return ZoneObstacle(AddressText(*asked[i]), " runs an older release. Upgrade it first");
    } else if (!IsUnreachable(error) || bus::IsCredentialRefusal(error)) {
      return NamingMember(*asked[i], error);
    }
  }
  return absl::OkStatus();
}

absl::Status ZoneFailover::Await(absl::FunctionRef<absl::Status()> check, int timeouts) {
  absl::Status status;
  for (Poll poll(environment_, timeouts * node_timeout_, kZonePollEvery); poll.Next();) {
    status = Refresh();
    if (status.ok()) status = check();
    if (status.ok() || absl::IsPermissionDenied(status)) break;
  }
  return status;
}

const wire::FailoverStateReply* ZoneFailover::StateOf(const wire::Node& member) const {
  const auto found = states_.find(member.id());
  return found == states_.end() ? nullptr : &found->second;
}

bool ZoneFailover::HasLostMajority() const {
  int lead = 0;
  for (const wire::Node& member : status_.nodes()) {
    if (member.voter()) lead += StateOf(member) != nullptr ? 1 : -1;
  }
  return lead <= 0;
}

ZoneFailover::Members ZoneFailover::Outgoing() const {
  Members primaries = SortedByAddress(status_);
  // A shard without data follows if it can, because it may get slots later.
  std::erase_if(primaries, [&](const wire::Node* member) {
    return !IsPrimary(*member) || IsInside(*member) ||
           (!OwnsData(*member) && !SuccessorOf(*member).ok());
  });
  return primaries;
}

absl::StatusOr<const wire::Node*> ZoneFailover::SuccessorOf(const wire::Node& primary) const {
  const auto is_candidate = [&](const wire::Node& member) {
    return member.shard() == primary.shard() && IsReplica(member) && IsInside(member) &&
           !member.lacks_module() && StateOf(member) != nullptr;
  };
  const auto none = [&](const char* which) {
    return ZoneObstacle("the shard of ", AddressText(primary), " has no replica in ",
                        absl::StrJoin(zones_, ","), " that ", which);
  };
  if (!force_) {
    const wire::Node* const best = BestReplica(
        status_, primary.shard(),
        [&](const wire::Node& node) { return FollowsStream(node) && is_candidate(node); });
    if (best == nullptr) {
      return WithAdvice(none("answers and has a copy"),
                        "slotmesh nodes shows the replicas, and slotmesh add-node adds one.");
    }
    if (LinkOf(*best) != LinkState::kUp) return none("is linked");
    if (best->lacks_synced_writes()) return none("is in sync");
    return best;
  }
  // After a long outage, replicas no longer offer their offsets in gossip, so their answers count.
  const auto rank = [&](const wire::Node& member) {
    return std::tuple(StateOf(member)->copied_offset(), StateOf(member)->held_keys());
  };
  const wire::Node* best = nullptr;
  for (const wire::Node& member : status_.nodes()) {
    if (!is_candidate(member) || rank(member) == std::tuple(0U, 0U)) continue;
    if (best == nullptr || rank(member) > rank(*best)) best = &member;
  }
  if (best != nullptr) return best;
  return WithAdvice(none("answers and has data"),
                    "Start that replica. If it is lost too, follow slotmesh check.");
}

absl::StatusOr<ZoneFailover::Members> ZoneFailover::Successors() const {
  Members successors;
  for (const wire::Node* primary : Outgoing()) {
    ASSIGN_OR_RETURN(successors.emplace_back(), SuccessorOf(*primary));
  }
  return successors;
}

absl::Status ZoneFailover::CheckZonesExist() const {
  std::set<std::string> known;
  for (const wire::Node& member : status_.nodes()) {
    if (!member.zone().empty()) known.insert(member.zone());
  }
  for (const std::string& zone : zones_) {
    if (known.contains(zone)) continue;
    return absl::NotFoundError(
        absl::StrCat("no member is in the zone '", zone, "'. ",
                     known.empty() ? "Set availability-zone on each node" : "The zones are ",
                     absl::StrJoin(known, ", ")));
  }
  return absl::OkStatus();
}

absl::Status ZoneFailover::CheckCanHandOver() const {
  const std::string if_lost =
      "Only if the old site is lost, add --force " + ConsentTo(Loss::kRecentWrites) + ".";
  if (HasLostMajority())
    return WithAdvice(ZoneObstacle("no majority of the voters answers"), if_lost);
  for (const wire::Node* primary : Outgoing()) {
    if (StateOf(*primary) == nullptr) {
      return WithAdvice(ZoneObstacle("the primary ", AddressText(*primary), " does not answer"),
                        if_lost);
    }
    if (!status_.migrations().empty())
      return ZoneObstacle("slots are moving. Wait until slotmesh status shows no move");
  }
  return absl::OkStatus();
}

// Arbiters and the standbys of a third site may run, because they cannot become primaries.
absl::Status ZoneFailover::CheckOldSiteIsStopped() const {
  std::vector<std::string> running;
  for (const wire::Node* member : SortedByAddress(status_)) {
    const bool may_serve = IsPrimary(*member) || (IsReplica(*member) && !member->no_failover());
    if (may_serve && !IsInside(*member) && StateOf(*member) != nullptr)
      running.push_back(AddressText(*member));
  }
  if (running.empty()) return absl::OkStatus();
  return WithAdvice(ZoneObstacle("the old site still answers: ", absl::StrJoin(running, ", ")),
                    "Stop those nodes, or switch without --force.");
}

// The members may reach a site that the tool cannot.
absl::Status ZoneFailover::CheckOldSiteIsUnheard() const {
  for (const wire::Node* primary : Outgoing()) {
    if (IsOnline(*primary) && absl::Milliseconds(primary->heard_ms()) < node_timeout_)
      return ZoneObstacle("the old site still answers the members: ", AddressText(*primary));
  }
  return absl::OkStatus();
}

absl::Status ZoneFailover::CheckVotesHaveSettled() const {
  const auto leader = states_.find(status_.leader());
  if (leader != states_.end() && leader->second.voters_settled()) return absl::OkStatus();
  return ZoneObstacle("the votes have not settled yet");
}

// No wait helps a primary that needs a replica and has none.
absl::Status ZoneFailover::CheckEnoughCopiesRun() const {
  for (const wire::Node& primary : status_.nodes()) {
    if (StateOf(primary) == nullptr || !StateOf(primary)->lacks_copies()) continue;
    const auto is_its_replica = [&](const wire::Node& member) {
      return member.shard() == primary.shard() && IsReplica(member) && IsOnline(member);
    };
    if (std::ranges::any_of(status_.nodes(), is_its_replica)) continue;
    return WithAdvice(
        ZoneObstacle("the primary ", AddressText(primary), " refuses writes without a replica"),
        "Add replicas, or lower min-in-sync or min-replicas-to-write on each primary.");
  }
  return absl::OkStatus();
}

absl::Status ZoneFailover::CheckAllServe() const {
  for (const wire::Node& member : status_.nodes()) {
    const std::string name = AddressText(member);
    const wire::FailoverStateReply* const state = StateOf(member);
    if (state != nullptr && BelongsToShard(member) && member.no_failover() == IsInside(member))
      return ZoneObstacle(name, " has the wrong cluster-replica-no-failover");
    if (!OwnsData(member)) continue;
    if (!IsInside(member)) return ZoneObstacle(name, " is a primary outside the zones");
    if (state == nullptr) return ZoneObstacle("the primary ", name, " does not answer");
    if (!state->write_obstacle().empty())
      return ZoneObstacle(name, " accepts no writes: ", state->write_obstacle());
  }
  return absl::OkStatus();
}

absl::StatusOr<ZonePlan> ZoneFailover::Prepare() {
  lost_.clear();
  RETURN_IF_ERROR(Refresh());
  RETURN_IF_ERROR(CheckZonesExist());
  RETURN_IF_ERROR(force_ ? CheckOldSiteIsStopped() : CheckCanHandOver());
  // Replicas reconnect for a moment after an earlier hand-over.
  if (!force_ && !Successors().ok())
    RETURN_IF_ERROR(Await([&] { return Successors().status(); }, /*timeouts=*/1));
  ZonePlan plan{.recovers_quorum = force_ && HasLostMajority()};
  ASSIGN_OR_RETURN(const Members successors, Successors());
  for (const wire::Node* successor : successors) {
    plan.successors.push_back(*successor);
    if (force_) plan.risks.push_back(RiskOfPromoting(*successor, *StateOf(*successor)));
  }
  for (const wire::Node* member : SortedByAddress(status_)) {
    if (StateOf(*member) == nullptr) {
      if (!IsInside(*member)) lost_.insert(member->id());
    } else if (BelongsToShard(*member) && member->no_failover() == IsInside(*member)) {
      plan.relabelled.push_back(*member);
    }
  }
  return plan;
}

absl::Status ZoneFailover::Promote(const Members& successors) {
  const std::vector<absl::Status> results =
      FanOut(successors, [&](const wire::Node* replica) { return environment_.promote(*replica); });
  absl::Status status;
  for (size_t i = 0; i < results.size(); ++i) {
    status.Update(NamingMember(*successors[i], results[i]));
    const std::string name = AddressText(*successors[i]);
    if (!results[i].ok() || std::ranges::contains(outcome_.promoted, name)) continue;
    outcome_.promoted.push_back(name);
    environment_.report(name + " is the primary");
  }
  return status;
}

absl::Status ZoneFailover::HandOver() {
  for (size_t left = Outgoing().size(); left > 0; --left) {
    // The votes follow each new primary, which may replace the leader. No hand-over depends on
    // that.
    Await([&] { return CheckVotesHaveSettled(); }).IgnoreError();
    RETURN_IF_ERROR(CheckCanHandOver());
    const Members outgoing = Outgoing();
    if (outgoing.empty()) break;
    // The leader's own shard is the last, so that the leader keeps its vote until the end.
    const bool leads = outgoing.front()->id() == status_.leader();
    const wire::Node primary = leads ? *outgoing.back() : *outgoing.front();
    if (!SuccessorOf(primary).ok())
      Await([&] { return SuccessorOf(primary).status(); }).IgnoreError();
    ASSIGN_OR_RETURN(const wire::Node* const successor, SuccessorOf(primary));
    RETURN_IF_ERROR(Promote({successor}));
    RETURN_IF_ERROR(Await([&] {
      const wire::Node* const present = PrimaryOf(status_, primary.shard());
      if (present == nullptr || IsInside(*present)) return absl::OkStatus();
      return ZoneObstacle(AddressText(*present), " is a primary outside the zones");
    }));
  }
  return absl::OkStatus();
}

absl::Status ZoneFailover::RestoreMajority() {
  if (outcome_.recovered_quorum || !HasLostMajority()) return absl::OkStatus();
  // A recovery that begins earlier has to repeat its survey, which waits for the lost hosts.
  if (std::ranges::any_of(states_, [](const auto& one) { return one.second.has_majority(); }))
    return ZoneObstacle("the members reach a majority of the voters, but this tool does not");
  RETURN_IF_ERROR(environment_.recover_quorum());
  outcome_.recovered_quorum = true;
  environment_.report("the quorum is recovered");
  return absl::OkStatus();
}

absl::Status ZoneFailover::TakeOver() {
  RETURN_IF_ERROR(Await([&] {
    RETURN_IF_ERROR(CheckOldSiteIsUnheard());
    return RestoreMajority();
  }));
  // All shards at once, because each promotion may cause an election and its wait (SAFETY 6).
  return Await([&]() -> absl::Status {
    ASSIGN_OR_RETURN(const Members successors, Successors());
    return Promote(successors);
  });
}

// The zones come first, so that an interruption leaves some replicas that may take over. A member
// that has the right value is asked too, because its file may lack it.
absl::Status ZoneFailover::SetStandbys() {
  for (const bool standby : {false, true}) {
    Members members = SortedByAddress(status_);
    std::erase_if(members, [&](const wire::Node* member) {
      return !BelongsToShard(*member) || IsInside(*member) == standby;
    });
    const auto replies =
        FanOut(members, [&](const wire::Node* member) -> absl::StatusOr<std::string> {
          if (StateOf(*member) == nullptr) return "it does not answer";
          ASSIGN_OR_RETURN(const auto reply, environment_.set_standby(*member, standby));
          return reply.store_error();
        });
    for (size_t i = 0; i < members.size(); ++i) {
      RETURN_IF_ERROR(NamingMember(*members[i], replies[i].status()));
      if (!replies[i]->empty()) outcome_.not_stored[AddressText(*members[i])] = *replies[i];
    }
  }
  return absl::OkStatus();
}

void ZoneFailover::AwaitVotes() {
  const absl::Status settled = Await([&] { return CheckVotesHaveSettled(); });
  if (!settled.ok()) outcome_.warnings.emplace_back(settled.message());
  int voters = 0;
  int outside = 0;
  for (const wire::Node& member : status_.nodes()) {
    voters += member.voter() ? 1 : 0;
    outside += member.voter() && BelongsToShard(member) && !IsInside(member) ? 1 : 0;
  }
  if (outside == 0) return;
  outcome_.warnings.push_back(absl::StrCat(
      "standbys hold ", outside, " of the ", voters, " votes, so the cluster ",
      2 * outside >= voters ? "stops" : "survives fewer failures", " when they are cut off"));
}

absl::StatusOr<ZoneOutcome> ZoneFailover::Run() {
  RETURN_IF_ERROR(force_ ? TakeOver() : HandOver());
  RETURN_IF_ERROR(SetStandbys());
  if (!force_) AwaitVotes();
  // A lack of replicas ends the wait at once.
  RETURN_IF_ERROR(
      Await([&] { return CheckEnoughCopiesRun().ok() ? CheckAllServe() : absl::OkStatus(); }));
  RETURN_IF_ERROR(CheckEnoughCopiesRun());
  return outcome_;
}

}  // namespace slotmesh::admin
