#include "admin/cli/change/stop_claim.h"

#include <algorithm>
#include <functional>
#include <map>

#include "absl/strings/str_join.h"
#include "admin/diagnosis/finding.h"
#include "admin/resp/locate.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/view/info_fields.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Looks up each member's report about itself, among the members that have answered.
class OwnReports {
 public:
  explicit OwnReports(std::vector<wire::ClusterStatus> answers) {
    for (wire::ClusterStatus& answer : answers) {
      const auto self = std::ranges::find_if(answer.nodes(), &wire::Node::myself);
      if (self == answer.nodes().end()) continue;
      const std::string id = self->id();
      by_id_[id] = std::move(answer);
    }
  }

  // Empty if the member runs and stays.
  std::string WhyAway(const wire::Node& node) const {
    const auto own = by_id_.find(node.id());
    if (own == by_id_.end()) return StrCat(AddressText(node), " does not answer");
    return own->second.stopping() ? StrCat(AddressText(node), " is about to stop") : "";
  }

  // Empty if the member stays, and can keep the shard's data in place of `leaver`.
  std::string WhyNoStandIn(const wire::Node& node, const wire::Node& leaver) const {
    if (std::string away = WhyAway(node); !away.empty()) return away;
    const wire::ClusterStatus& status = by_id_.at(node.id());
    const wire::Node& own = *FindById(status, node.id());
    // A primary can hand over only to a connected replica that has all synced writes.
    const bool copies = IsPrimary(leaver)
                            ? LinkOf(own) == LinkState::kUp && CopyOf(own) == CopyState::kCurrent
                            : CopyOf(own) >= CopyOf(leaver);
    const bool has_data = IsPrimary(own) ? !LacksData(status, own) : copies;
    if (has_data && !status.remembered()) return "";
    return StrCat(AddressText(node), " does not have the current data yet");
  }

 private:
  static bool LacksData(const wire::ClusterStatus& status, const wire::Node& primary) {
    return std::ranges::any_of(status.findings(), [&](const wire::Finding& finding) {
      const auto state = ConditionNamed(finding.state());
      return finding.node() == primary.id() &&
             (state == ClusterCondition::kLoading || state == ClusterCondition::kDataMissing ||
              state == ClusterCondition::kFailoverPending);
    });
  }

  std::map<std::string, wire::ClusterStatus> by_id_;
};

bool ShardHasData(const wire::ClusterStatus& status, const wire::Node& member) {
  const wire::Node* const primary = PrimaryOf(status, member.shard());
  return primary != nullptr && OwnsData(*primary);
}

std::vector<const wire::Node*> StayingInShard(const wire::ClusterStatus& status,
                                              const wire::Node& member,
                                              const StoppingMembers& stopping) {
  std::vector<const wire::Node*> staying;
  for (const wire::Node& node : status.nodes()) {
    if (node.shard() == member.shard() && !stopping.Has(node)) staying.push_back(&node);
  }
  return staying;
}

struct Votes {
  Votes(const wire::ClusterStatus& status, const StoppingMembers& members)
      : all(std::ranges::count_if(status.nodes(), &wire::Node::voter)) {
    for (const wire::Node* const member : members.members) {
      if (member->voter()) stopping.push_back(AddressText(*member));
    }
  }

  bool HaveMajorityWithout(size_t others) const { return 2 * (stopping.size() + others) < all; }
  std::string Need() const {
    return StrCat("the majority of the ", all, " voters needs ", ListOfNames(stopping));
  }

  size_t all;
  std::vector<std::string> stopping;
};

std::string WhyLastCopy(const wire::ClusterStatus& status, const wire::Node& member,
                        const StoppingMembers& stopping, const OwnReports& reports) {
  const bool has_copy = IsPrimary(member) || CopyOf(member) != CopyState::kNone;
  const std::vector<const wire::Node*> staying = StayingInShard(status, member, stopping);
  // No wait gives the shard another member.
  if (!has_copy || !ShardHasData(status, member) || staying.size() < stopping.copies_needed)
    return "";
  std::vector<std::string> reasons;
  for (const wire::Node* const node : staying) {
    if (std::string why = reports.WhyNoStandIn(*node, member); !why.empty()) reasons.push_back(why);
  }
  if (staying.size() - reasons.size() >= stopping.copies_needed) return "";
  return StrCat(AddressText(member),
                reasons.size() == staying.size() ? " has the last copy of its shard: "
                                                 : " has a copy that writes need: ",
                absl::StrJoin(reasons, ", "));
}

std::string WhyNeededForMajority(const wire::ClusterStatus& status, const StoppingMembers& stopping,
                                 const OwnReports& reports) {
  const Votes votes(status, stopping);
  // No wait helps a cluster that cannot spare these voters at all.
  if (votes.stopping.empty() || !votes.HaveMajorityWithout(0)) return "";
  std::vector<std::string> reasons;
  for (const wire::Node& node : status.nodes()) {
    const std::string away = node.voter() && !stopping.Has(node) ? reports.WhyAway(node) : "";
    if (!away.empty()) reasons.push_back(away);
  }
  if (votes.HaveMajorityWithout(reasons.size())) return "";
  return StrCat(votes.Need(), ": ", absl::StrJoin(reasons, ", "));
}

std::string ObstacleToStop(const wire::ClusterStatus& status, const StoppingMembers& stopping,
                           const StopClaimEnvironment& environment) {
  // A member that has not reached a majority since its start serves nothing, and a restart with
  // other settings may be the cure.
  if (status.remembered()) return "";
  wire::ClusterStatus concerned;
  for (const wire::Node& node : status.nodes()) {
    const auto depends_on_it = [&](const wire::Node* member) {
      return node.shard() == member->shard() || (node.voter() && member->voter());
    };
    if (!stopping.Has(node) && std::ranges::any_of(stopping.members, depends_on_it))
      *concerned.add_nodes() = node;
  }
  const OwnReports reports(environment.ask(concerned));
  for (const wire::Node* const member : stopping.members) {
    if (std::string why = WhyLastCopy(status, *member, stopping, reports); !why.empty()) return why;
  }
  return WhyNeededForMajority(status, stopping, reports);
}

// The status may predate a hand-over, so all others in the shard are asked.
void SendExcuse(const ClusterClient& cluster, const wire::Node& replica, bool withdraw) {
  constexpr absl::Duration kTimeout = absl::Seconds(3);
  wire::ExcuseReplicaRequest request;
  request.set_node(replica.id());
  request.set_withdraw(withdraw);
  for (const wire::Node* const other : StayingInShard(cluster.status(), replica, {{&replica}})) {
    if (IsOnline(*other))
      cluster.Call<wire::ExcuseReplicaReply>(*other, request, kTimeout).IgnoreError();
  }
}

}  // namespace

StopClaimEnvironment StopClaimsOn(const ClusterClient& cluster) {
  const auto ask = [&cluster](const wire::ClusterStatus& status) {
    const auto asked = [&status](const wire::Node& node) {
      return IsOnline(node) && FindById(status, node.id()) != nullptr;
    };
    std::vector<wire::ClusterStatus> answers;
    for (auto& answer : cluster.CallEach<wire::ClusterStatus>(wire::StatusRequest(), asked)) {
      if (answer.reply.ok()) answers.push_back(*std::move(answer.reply));
    }
    return answers;
  };
  const auto announce = [&cluster](const wire::Node& node, const wire::AnnounceStopRequest& stop) {
    // A member that does not answer this counts as away for the other tools too.
    cluster.Call<wire::AnnounceStopReply>(node, stop).IgnoreError();
  };
  return {.ask = ask, .announce = announce};
}

absl::StatusOr<size_t> CopiesNeededForWrites(const ClusterClient& cluster,
                                             const wire::Node& member) {
  ASSIGN_OR_RETURN(const node::ReplyValue reply,
                   cluster.Ask(member, {"CONFIG", "GET", "write-safety", "min-in-sync",
                                        "min-replicas-to-write"}));
  const InfoFields settings = ConfigPairs(reply);
  const bool synced = InfoField(settings, "write-safety") == "synced";
  return std::max(synced ? InfoNumber(settings, "min-in-sync") : 1,
                  InfoNumber(settings, "min-replicas-to-write") + 1);
}

bool StoppingMembers::Has(const wire::Node& node) const {
  return std::ranges::contains(members, node.id(), &wire::Node::id);
}

std::string ClaimStop(const wire::ClusterStatus& status, const StoppingMembers& stopping,
                      const StopClaimEnvironment& environment) {
  // The first look keeps a tool that has to wait anyway from holding up others.
  std::string obstacle = ObstacleToStop(status, stopping, environment);
  wire::AnnounceStopRequest request;
  if (obstacle.empty()) {
    request.set_stopping(true);
    for (const wire::Node* const member : stopping.members) environment.announce(*member, request);
    obstacle = ObstacleToStop(status, stopping, environment);
    if (obstacle.empty()) return "";
  }
  request.set_stopping(false);
  request.set_obstacle(obstacle);
  for (const wire::Node* const member : stopping.members) environment.announce(*member, request);
  return obstacle;
}

void ExcuseReplica(const ClusterClient& cluster, const wire::Node& replica) {
  SendExcuse(cluster, replica, /*withdraw=*/false);
}

void WithdrawExcuse(const ClusterClient& cluster, const wire::Node& replica) {
  SendExcuse(cluster, replica, /*withdraw=*/true);
}

std::string WhyIndispensable(const wire::ClusterStatus& status, const StoppingMembers& stopping) {
  for (const wire::Node* const member : stopping.members) {
    const size_t staying = StayingInShard(status, *member, stopping).size();
    if (!ShardHasData(status, *member) || staying >= stopping.copies_needed) continue;
    if (staying == 0)
      return StrCat("the shard of ", AddressText(*member), " has no copy elsewhere");
    return StrCat("the shard of ", AddressText(*member),
                  " would refuse writes, because min-in-sync or min-replicas-to-write demands ",
                  stopping.copies_needed, " copies");
  }
  const Votes votes(status, stopping);
  return votes.stopping.empty() || votes.HaveMajorityWithout(0) ? "" : votes.Need();
}

}  // namespace slotmesh::admin
