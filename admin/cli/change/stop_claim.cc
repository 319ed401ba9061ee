#include "admin/cli/change/stop_claim.h"

#include <algorithm>
#include <functional>
#include <map>

#include "absl/strings/str_join.h"
#include "admin/diagnosis/finding.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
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
    // A primary can hand over only to a connected replica.
    const bool copies =
        IsPrimary(leaver) ? LinkOf(own) == LinkState::kUp : own.replication_offset() > 0;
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

std::string WhyLastCopy(const wire::ClusterStatus& status, const wire::Node& member,
                        const OwnReports& reports) {
  const wire::Node* const primary = PrimaryOf(status, member.shard());
  const bool has_copy = IsPrimary(member) || member.replication_offset() > 0;
  if (primary == nullptr || !OwnsData(*primary) || !has_copy) return "";
  std::vector<std::string> reasons;
  for (const wire::Node& node : status.nodes()) {
    if (node.shard() != member.shard() || node.id() == member.id()) continue;
    reasons.push_back(reports.WhyNoStandIn(node, member));
    if (reasons.back().empty()) return "";
  }
  if (reasons.empty()) return "";  // No wait gives the shard another member.
  return StrCat(AddressText(member),
                " has the last copy of its shard: ", absl::StrJoin(reasons, ", "));
}

std::string WhyNeededForMajority(const wire::ClusterStatus& status, const wire::Node& member,
                                 const OwnReports& reports) {
  size_t voters = 0;
  std::vector<std::string> reasons;
  for (const wire::Node& node : status.nodes()) {
    if (!node.voter()) continue;
    ++voters;
    const std::string away = node.id() == member.id() ? "" : reports.WhyAway(node);
    if (!away.empty()) reasons.push_back(away);
  }
  // No wait helps a cluster that can spare no voter at all.
  const size_t spare = (voters - 1) / 2;
  if (!member.voter() || spare == 0 || reasons.size() < spare) return "";
  return StrCat("the majority of the ", voters, " voters needs ", AddressText(member), ": ",
                absl::StrJoin(reasons, ", "));
}

std::string ObstacleToStop(const wire::ClusterStatus& status, const wire::Node& member,
                           const StopClaimEnvironment& environment) {
  // A member that has not reached a majority since its start serves nothing, and a restart with
  // other settings may be the cure.
  if (status.remembered()) return "";
  wire::ClusterStatus concerned;
  for (const wire::Node& node : status.nodes()) {
    const bool matters = node.shard() == member.shard() || (node.voter() && member.voter());
    if (matters && node.id() != member.id()) *concerned.add_nodes() = node;
  }
  const OwnReports reports(environment.ask(concerned));
  const std::string last_copy = WhyLastCopy(status, member, reports);
  return last_copy.empty() ? WhyNeededForMajority(status, member, reports) : last_copy;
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

std::string ClaimStop(const wire::ClusterStatus& status, const wire::Node& member,
                      const StopClaimEnvironment& environment) {
  // The first look keeps a tool that has to wait anyway from holding up others.
  std::string obstacle = ObstacleToStop(status, member, environment);
  wire::AnnounceStopRequest request;
  if (obstacle.empty()) {
    request.set_stopping(true);
    environment.announce(member, request);
    obstacle = ObstacleToStop(status, member, environment);
    if (obstacle.empty()) return "";
  }
  request.set_stopping(false);
  request.set_obstacle(obstacle);
  environment.announce(member, request);
  return obstacle;
}

}  // namespace slotmesh::admin
