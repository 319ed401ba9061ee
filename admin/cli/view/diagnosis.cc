#include "admin/cli/view/diagnosis.h"

#include <algorithm>
#include <utility>

#include "admin/cli/view/diagnosis_parts.h"
#include "admin/resp/cause.h"
#include "admin/rpc/wire_enums.h"
#include "admin/rpc/wire_finding.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace diagnosis {

void Add(const Finding& finding, const wire::Node* about, wire::ClusterStatus* status) {
  wire::Finding& added = *status->add_findings() = ToWire(finding);
  if (about != nullptr) added.set_node(about->id());
}

bool IsOneOf(const wire::Finding& finding, std::initializer_list<State> states) {
  return std::ranges::any_of(states, [&](State state) { return finding.state() == NameOf(state); });
}

const wire::ClusterStatus* OwnStatus(const Survey& survey, const wire::Node& node) {
  const auto answers = survey.find(node.id());
  if (answers == survey.end() || !answers->second.status.ok()) return nullptr;
  const wire::Node* const self = SelfOf(*answers->second.status);
  return self != nullptr && self->id() == node.id() ? &*answers->second.status : nullptr;
}

std::string AddressList(const std::vector<const wire::Node*>& nodes) {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const wire::Node* const node : nodes) names.push_back(AddressText(*node));
  return ListOfNames(std::move(names));
}

std::string LogsCommandFor(const wire::Node& node) {
  return StrCat("slotmesh logs --node ", ShellWord(AddressText(node)));
}

std::string CallCommandFor(const wire::Node& node, std::string_view command) {
  return StrCat("slotmesh call ", ShellWord(AddressText(node)), " ", command);
}

namespace {

// States that a member knows best itself, whatever it sees of the others. None of their commands
// discards a key.
bool IsFirstHand(const wire::Finding& finding) {
  return IsOneOf(finding, {State::kNoLease, State::kLoading, State::kNodeBusy, State::kClientsFull,
                           State::kClientsPaused, State::kCertificateExpired, State::kSaveFailing,
                           State::kMemoryFull, State::kTooFewCopies, State::kFilesMissing,
                           State::kReplicaLinkDown, State::kCertificateExpiring});
}

// The asked member supplies the bus's secret, which a blocked member cannot tell the tool.
void RouteThroughAsked(const wire::ClusterStatus& status, wire::Finding* finding) {
  const wire::Node* const asked = SelfOf(status);
  if (asked == nullptr || !finding->command().starts_with("slotmesh unblock ")) return;
  for (std::string* const text : {finding->mutable_command(), finding->mutable_advice()}) {
    *text = StrCat(text->substr(0, text->rfind(" --node ")), " --node ",
                   ShellWord(AddressText(*asked)));
  }
}

void AddOwnVerdict(const wire::Node& node, const wire::ClusterStatus& own,
                   wire::ClusterStatus* status) {
  for (const wire::Finding& finding : own.findings()) {
    if (finding.node() != node.id() || !IsFirstHand(finding)) continue;
    const bool known = std::ranges::any_of(status->findings(), [&](const wire::Finding& other) {
      return other.node() == node.id() && other.state() == finding.state();
    });
    if (!known) RouteThroughAsked(*status, &(*status->add_findings() = finding));
  }
  if (IsServing(own) || !IsServing(*status) || HasErrorAbout(*status, node.id())) return;
  Add({.severity = Severity::kError,
       .state = State::kNotServing,
       .cause = StrCat(AddressText(node), " takes the cluster for down: ",
                       own.findings().empty() ? own.reason() : own.findings(0).text()),
       .consequence = "Its clients get CLUSTERDOWN.",
       .advice = "Check the network between it and the other members, and read its log",
       .command = LogsCommandFor(node)},
      &node, status);
}

// Empty if the probe succeeded, or if its failure is expected or already explained.
std::string WhatFails(const wire::ClusterStatus& status, const wire::Node& node,
                      const ProbeResult& probe, bool login_works) {
  using Kind = ProbeResult::Kind;
  if (HasErrorAbout(status, node.id())) return "";
  if (probe.id.has_value() && *probe.id != node.id()) {
    return StrCat("another server answers at ", AddressText(node));
  }
  if (probe.kind == Kind::kNotTried || probe.kind == Kind::kServed) return "";
  if (probe.kind == Kind::kLocked && !login_works) return "";
  if (CauseOfReply(probe.error) == Cause::kClusterDown && !IsServing(status)) return "";
  const bool lacks_copy = CauseOfReply(probe.error) == Cause::kLoading ||
                          CauseOfReply(probe.error) == Cause::kPrimaryDown;
  if (lacks_copy && IsReplica(node) && LinkOf(node) == LinkState::kSyncing) return "";
  return StrCat(probe.request, " to ", AddressText(node), " fails: ", probe.error);
}

Finding BusyFinding(const std::string& address, std::string_view error) {
  Finding finding{.severity = Severity::kError,
                  .state = State::kNodeBusy,
                  .cause = StrCat(address, " says: ", error),
                  .consequence = "Requests to it fail with BUSY.",
                  .advice = "Wait until its command ends."};
  for (const std::string_view kill : {"SCRIPT KILL", "FUNCTION KILL"}) {
    if (!error.contains(kill)) continue;
    finding.advice = "Kill it. If it has written, add FORCE, which keeps its writes so far";
    finding.command = StrCat("slotmesh call ", ShellWord(address), " ", kill);
  }
  return finding;
}

// True if the tool reaches no port of any other live member, as through a port forwarding.
bool ReachesOnlyAsked(const Survey& survey, const wire::ClusterStatus& status) {
  size_t others = 0;
  for (const wire::Node& node : status.nodes()) {
    const auto answers = survey.find(node.id());
    if (node.myself() || !IsOnline(node) || answers == survey.end()) continue;
    if (answers->second.probe.kind != ProbeResult::Kind::kUnreachable ||
        !IsUnreachable(answers->second.status.status())) {
      return false;
    }
    ++others;
  }
  return others > 1;
}

void AddFailedRequests(const Survey& survey, wire::ClusterStatus* status) {
  if (ReachesOnlyAsked(survey, *status)) {
    return Add({.severity = Severity::kWarning,
                .state = State::kRequestsFail,
                .cause = "this machine reaches no other member at the address that it announces",
                .consequence = "Cluster clients on this machine cannot follow redirects.",
                .advice = "Run slotmesh check where the clients run."},
               nullptr, status);
  }
  const bool login_works = std::ranges::any_of(survey, [](const auto& member) {
    return member.second.probe.kind == ProbeResult::Kind::kServed;
  });
  for (const wire::Node& node : status->nodes()) {
    const auto answers = survey.find(node.id());
    const bool live = IsOnline(node) || HealthOf(node) == NodeHealth::kSuspected;
    if (!live || RoleOf(node) == NodeRole::kArbiter || answers == survey.end()) continue;
    const ProbeResult& probe = answers->second.probe;
    std::string cause = WhatFails(*status, node, probe, login_works);
    if (cause.empty()) continue;
    // A member of an older release does not report that it is busy.
    if (CauseOfReply(probe.error) == Cause::kBusy) {
      Add(BusyFinding(AddressText(node), probe.error), &node, status);
      continue;
    }
    Finding finding{.severity = Severity::kError,
                    .state = State::kRequestsFail,
                    .cause = std::move(cause),
                    .consequence = "Clients on this machine fail in the same way.",
                    .advice = "No member knows why. Read its log",
                    .command = LogsCommandFor(node)};
    if (probe.kind == ProbeResult::Kind::kUnreachable) {
      finding.advice =
          "Start the node if it has stopped. If it runs, check its bind and announced address, and "
          "the firewalls on the way.";
      finding.command.clear();
    } else if (probe.kind == ProbeResult::Kind::kLocked) {
      finding.advice = "Other members accept this login. Give all of them the same users.";
      finding.command.clear();
    }
    Add(finding, &node, status);
  }
}

// As Check() orders them. A state of a later release comes last within its severity.
void SortFindings(wire::ClusterStatus* status) {
  const auto rank = [](const wire::Finding* finding) {
    return std::pair(-finding->severity(), ConditionNamed(finding->state()).value_or(State::kLast));
  };
  auto& findings = *status->mutable_findings();
  std::stable_sort(
      findings.pointer_begin(), findings.pointer_end(),
      [&](const wire::Finding* a, const wire::Finding* b) { return rank(a) < rank(b); });
}

}  // namespace
}  // namespace diagnosis

void Diagnose(const Survey& survey, absl::Time now, wire::ClusterStatus* status) {
  diagnosis::ProtectRunningMembers(survey, now, status);
  for (const wire::Node& node : status->nodes()) {
    const wire::ClusterStatus* const own = diagnosis::OwnStatus(survey, node);
    const bool live = IsOnline(node) || HealthOf(node) == NodeHealth::kSuspected;
    if (own != nullptr && live && !node.myself()) diagnosis::AddOwnVerdict(node, *own, status);
  }
  diagnosis::AddFailedRequests(survey, status);
  diagnosis::CompareUsers(survey, status);
  diagnosis::FindOnlySharedPasswords(survey, status);
  diagnosis::CompareDirectives(survey, status);
  diagnosis::CompareModules(survey, status);
  diagnosis::DateByOwnReports(survey, status);
  diagnosis::DateBySilence(survey, now, status);
  diagnosis::SortFindings(status);
}

bool HasErrorAbout(const wire::ClusterStatus& status, const std::string& id) {
  return std::ranges::any_of(status.findings(), [&](const wire::Finding& finding) {
    return finding.severity() == wire::Finding::ERROR && finding.node() == id;
  });
}

bool HasUnexplainedFailure(const wire::ClusterStatus& status) {
  return std::ranges::any_of(status.findings(), [&](const wire::Finding& finding) {
    return finding.severity() == wire::Finding::ERROR &&
           diagnosis::IsOneOf(finding,
                              {ClusterCondition::kRequestsFail, ClusterCondition::kNotServing});
  });
}

wire::Finding FindingOfRefusal(const HostPort& node, const absl::Status& refusal) {
  if (CauseOf(refusal) == Cause::kBusy)
    return ToWire(diagnosis::BusyFinding(ToText(node), ReplyIn(refusal)));
  return ToWire(
      Finding{.severity = Finding::Severity::kError,
              .state = ClusterCondition::kClientsFull,
              .cause = std::string(refusal.message()),
              .consequence = "It refuses new connections, and cannot tell this tool the secret.",
              .advice = AdviceOf(refusal)});
}

}  // namespace slotmesh::admin
