#include "admin/cli/view/survey.h"

#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "admin/cli/view/diagnosis.h"
#include "admin/cli/view/standalone.h"
#include "admin/diagnosis/finding.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/session/client_probe.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kFirstProbeTimeout = absl::Seconds(1);
constexpr absl::Duration kSecondProbeTimeout = absl::Seconds(2);
constexpr absl::Duration kPauseBetweenSurveys = absl::Milliseconds(500);

// Copies a member's own numbers from its `answer` into its row of `status`.
void TakeNumbers(const absl::StatusOr<wire::ClusterStatus>& answer, wire::ClusterStatus* status) {
  const wire::Node* const own = answer.ok() ? SelfOf(*answer) : nullptr;
  for (wire::Node& node : *status->mutable_nodes()) {
    if (own == nullptr || own->id() != node.id() || node.myself()) continue;
    node.set_measured(true);
    node.set_version(own->version());
    node.set_keys(own->keys());
    node.set_memory_bytes(own->memory_bytes());
    node.set_clients(own->clients());
    node.set_commands_per_second(own->commands_per_second());
  }
}

struct Surveyor {
  ProbeResult TryPort(const wire::Node& node) const {
    const uint32_t port = options.tls ? node.tls_port() : node.port();
    if (port == 0 || environment.port_to_dial == nullptr) return {};
    ProbeTarget target{.primary = IsPrimary(node)};
    const wire::Node* const owner = PrimaryOf(cluster.status(), node.shard());
    if (owner != nullptr && IsOnline(node)) {
      target.slot = slots::SlotSet::Parse(owner->slots()).value_or(slots::SlotSet()).First();
    }
    return ProbeClientPort(cluster.OpenPort(node), target);
  }

  SurveyedMember Ask(const wire::ClusterStatus& status, const wire::Node& node) const {
    const auto admin = node.myself() ? &cluster.entry() : cluster.AdminOf(node);
    if (!admin.ok()) return {.status = admin.status(), .probe = TryPort(node)};
    SurveyedMember answers{.status = node.myself() ? status : (*admin)->Status()};
    if (answers.status.ok() && IsOnline(node)) {
      auto settings = (*admin)->Call<wire::SettingsReply>(wire::SettingsRequest());
      if (settings.ok()) answers.settings = *std::move(settings);
      if (HasErrorAbout(*answers.status, node.id())) return answers;  // The rest would only wait.
      auto modules = (*admin)->Call<wire::ModulesReply>(wire::ModulesRequest());
      if (modules.ok()) answers.modules = *std::move(modules);
    }
    answers.probe = TryPort(node);
    return answers;
  }

  // An advised command must reach the cluster in the same way as this one.
  void AddProfile(wire::Finding* finding) const {
    constexpr std::string_view kProgram = "slotmesh ";
    std::string command = finding->command();
    if (options.typed_profile.empty() || !command.starts_with(kProgram)) return;
    command.insert(kProgram.size(), StrCat("--profile ", ShellWord(options.typed_profile), " "));
    absl::StrReplaceAll({{finding->command(), command}}, finding->mutable_advice());
    finding->set_command(command);
  }

  wire::ClusterStatus Run(absl::Duration probe_timeout) const {
    wire::ClusterStatus status = cluster.status();
    const absl::Time read_at = environment.now();
    if (!status.diagnosed()) {
      const auto check = cluster.entry().Call<wire::CheckReply>(wire::CheckRequest());
      if (check.ok()) *status.mutable_findings() = check->findings();
    }
    cluster.LimitWait(probe_timeout);
    const auto has_bus = [](const wire::Node& node) { return node.bus_port() != 0; };
    const auto replies = FanOut(cluster.Members(has_bus), [&](const wire::Node* node) {
      return std::pair(node->id(), Ask(status, *node));
    });
    const Survey survey(replies.begin(), replies.end());
    for (const auto& [id, answers] : survey) TakeNumbers(answers.status, &status);
    Diagnose(survey, read_at, &status);
    for (wire::Finding& finding : *status.mutable_findings()) AddProfile(&finding);
    return status;
  }

  ClusterClient& cluster;
  const ConnectOptions& options;
  const CliEnvironment& environment;
};

}  // namespace

wire::ClusterStatus MeasureMembers(const ClusterClient& cluster) {
  wire::ClusterStatus status = cluster.status();
  const auto asked = [](const wire::Node& node) { return !node.myself() && IsOnline(node); };
  for (const auto& member : cluster.CallEach<wire::ClusterStatus>(wire::StatusRequest(), asked))
    TakeNumbers(member.reply, &status);
  return status;
}

absl::StatusOr<wire::ClusterStatus> SurveyCluster(ClusterClient& cluster,
                                                  const ConnectOptions& options,
                                                  const CliEnvironment& environment) {
  if (cluster.status().standalone()) return SurveyStandalone(cluster.entry_address(), options);
  const Surveyor surveyor{cluster, options, environment};
  wire::ClusterStatus status = surveyor.Run(kFirstProbeTimeout);
  if (!HasUnexplainedFailure(status)) return status;
  environment.sleep(kPauseBetweenSurveys);
  RETURN_IF_ERROR(cluster.Refresh());
  return surveyor.Run(kSecondProbeTimeout);
}

}  // namespace slotmesh::admin
