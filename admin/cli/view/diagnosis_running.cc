// Keeps the advice from treating a node that still runs as lost.
#include <algorithm>

#include "absl/strings/str_replace.h"
#include "admin/cli/view/diagnosis_parts.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "gossip/bus/refusal.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::diagnosis {
namespace {

using NodeRefs = std::vector<const wire::Node*>;

bool Reports(const wire::ClusterStatus& status, std::initializer_list<State> states) {
  return std::ranges::any_of(status.findings(), [&](const wire::Finding& finding) {
    return finding.severity() == wire::Finding::ERROR && IsOneOf(finding, states);
  });
}

// A node that refuses the tool cannot say who it is. It counts as the member, because a mistake
// the other way would lose data.
bool Runs(const SurveyedMember& answers, const wire::Node& node) {
  if (const wire::Node* const self = answers.status.ok() ? SelfOf(*answers.status) : nullptr) {
    return self->id() == node.id();
  }
  if (answers.probe.id.has_value()) return *answers.probe.id == node.id();
  return !IsUnreachable(answers.status.status()) ||
         bus::IsCredentialRefusal(answers.status.status()) ||
         answers.probe.kind == ProbeResult::Kind::kRefused ||
         answers.probe.kind == ProbeResult::Kind::kLocked;
}

// The members that run, although the asked member does not count them as online.
NodeRefs FindUnheard(const Survey& survey, const wire::ClusterStatus& status) {
  NodeRefs unheard;
  for (const wire::Node& node : status.nodes()) {
    const auto answers = survey.find(node.id());
    if (IsOnline(node) || answers == survey.end()) continue;
    if (Runs(answers->second, node)) unheard.push_back(&node);
  }
  return unheard;
}

// True for an empty node that was reset, or that has never received the cluster's map.
bool HoldsNothing(const Survey& survey, const wire::Node& node, const wire::ClusterStatus& asked) {
  const wire::ClusterStatus* const own = OwnStatus(survey, node);
  return own != nullptr && own->log() != asked.log() && SelfOf(*own)->keys() == 0 &&
         !Reports(*own, {State::kLedgerMissing});
}

// True for a member that cannot be heard before the cluster decides again.
bool AwaitsRecovery(const Survey& survey, const wire::Node& node,
                    const wire::ClusterStatus& asked) {
  const absl::StatusOr<wire::ClusterStatus>& own = survey.at(node.id()).status;
  return (own.ok() && Reports(*own, {State::kLedgerMissing})) ||
         (HoldsNothing(survey, node, asked) && Reports(asked, {State::kMajorityAway}));
}

// The members whose data or votes a recovery on the asked member would overrule. A node without a
// ledger hears nobody, but its recovery asks every member that accepts calls.
NodeRefs FindOverruled(const Survey& survey, const wire::ClusterStatus& status,
                       const NodeRefs& unheard) {
  const bool asks_all = Reports(status, {State::kLedgerMissing});
  NodeRefs overruled;
  for (const wire::Node& node : status.nodes()) {
    if (node.myself()) continue;
    const wire::ClusterStatus* const own = OwnStatus(survey, node);
    const bool decides =
        own != nullptr && !own->remembered() && own->log() == status.log() &&
        !Reports(*own, {State::kLedgerMissing, State::kMajorityAway, State::kNoLeader});
    const bool left_out = std::ranges::contains(unheard, &node) &&
                          !AwaitsRecovery(survey, node, status) && !(asks_all && own != nullptr);
    if (decides || left_out) overruled.push_back(&node);
  }
  return overruled;
}

void Withdraw(const NodeRefs& running, wire::Finding* finding) {
  if (running.empty()) return;
  finding->set_text(absl::StrReplaceAll(finding->text(), {{"has failed", "counts as failed"}}));
  if (finding->command().empty()) return;
  finding->clear_command();
  finding->clear_safe_step();
  finding->set_advice(
      StrCat(AddressList(running), running.size() == 1 ? " still runs" : " still run",
             ", so nothing is lost yet. Reconnect the members, and give up no "
             "data and no vote, unless a node has started with an empty directory."));
}

void AddCutOff(const Survey& survey, const NodeRefs& cut_off, absl::Time now,
               wire::ClusterStatus* status) {
  const wire::Node* const asked = SelfOf(*status);
  if (cut_off.empty() || asked == nullptr) return;
  const bool one = cut_off.size() == 1;
  Finding finding{
      .severity = Severity::kError,
      .state = State::kNodeCutOff,
      .cause = StrCat(AddressList(cut_off), one ? " runs" : " run", ", but ", AddressText(*asked),
                      " does not hear ", one ? "it" : "them", " on the bus"),
      .consequence = "Members that do not hear a node treat it as failed.",
      .advice =
          "Check cluster-secret, the certificates, and the network between the bus ports. It "
          "must also pass large packets (MTU). Then read the log",
      .command = LogsCommandFor(*cut_off.front())};
  const absl::Status& answer = survey.at(cut_off.front()->id()).status.status();
  if (absl::IsUnauthenticated(answer)) {
    finding.cause += StrCat("; ", AddressText(*cut_off.front()),
                            " refuses this tool too: ", ToStd(answer.message()));
  }
  for (const wire::Node* node : cut_off) {
    if (const auto since = SilentSince(survey, *node, now))
      finding.since = std::min(*since, finding.since.value_or(*since));
  }
  Add(finding, one ? cut_off.front() : nullptr, status);
}

}  // namespace

void ProtectRunningMembers(const Survey& survey, absl::Time now, wire::ClusterStatus* status) {
  const NodeRefs unheard = FindUnheard(survey, *status);
  const NodeRefs overruled = FindOverruled(survey, *status, unheard);
  auto& findings = *status->mutable_findings();
  for (wire::Finding& finding : findings) {
    if (IsOneOf(finding, {State::kMajorityAway, State::kLedgerMissing})) {
      Withdraw(overruled, &finding);
    }
    const wire::Node* const about = FindById(*status, finding.node());
    if (about == nullptr ||
        !IsOneOf(finding, {State::kShardDown, State::kDataMissing, State::kFailoverPending})) {
      continue;
    }
    NodeRefs copies = unheard;
    std::erase_if(copies, [&](const wire::Node* node) {
      return node->shard() != about->shard() || HoldsNothing(survey, *node, *status);
    });
    Withdraw(copies, &finding);
  }
  // These states already say why members that run are not heard.
  if (Reports(*status, {State::kLedgerMissing, State::kDuplicateNode, State::kClusterSplit,
                        State::kWrongCredentials})) {
    return;
  }
  NodeRefs cut_off = unheard;
  std::erase_if(cut_off, [&](const wire::Node* node) {
    // A node without a majority declares nobody failed, and only suspects those that it misses.
    const bool may_return = HealthOf(*node) == NodeHealth::kSuspected && IsServing(*status);
    return may_return || AwaitsRecovery(survey, *node, *status);
  });
  const auto is_replaced = [&](const wire::Finding& finding) {
    return IsOneOf(finding, {State::kNodeDown}) &&
           std::ranges::contains(cut_off, finding.node(), &wire::Node::id);
  };
  findings.erase(std::remove_if(findings.begin(), findings.end(), is_replaced), findings.end());
  AddCutOff(survey, cut_off, now, status);
}

}  // namespace slotmesh::admin::diagnosis
