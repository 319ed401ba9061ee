#include "admin/cli/view/survey.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "admin/cli/view/diagnosis.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/session/client_probe.h"
#include "node/threads/in_parallel.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {
namespace {

constexpr double kFirstProbeSeconds = 1;
constexpr double kSecondProbeSeconds = 2;
constexpr absl::Duration kPauseBetweenSurveys = absl::Milliseconds(500);

struct Surveyor {
  // Absent if the member has no port of the kind, plain or TLS, that the user speaks.
  std::optional<ProbeTarget> TargetOf(const wire::ClusterStatus& status,
                                      const wire::Node& node) const {
    const auto port = static_cast<uint16_t>(options.tls ? node.tls_port() : node.port());
    if (port == 0 || environment.port_to_dial == nullptr) return std::nullopt;
    ProbeTarget target{.address = {node.host(), environment.port_to_dial(port)},
                       .primary = IsPrimary(node)};
    // The user's address of the asked member also works through a port forwarding.
    if (node.myself() && options.bus.empty()) target.address = session.node;
    const wire::Node* const owner = PrimaryOf(status, node.shard());
    if (owner != nullptr && IsOnline(node)) {
      target.slot = slots::SlotSet::Parse(owner->slots()).value_or(slots::SlotSet()).First();
    }
    return target;
  }

  void Ask(const wire::ClusterStatus& status, const wire::Node& node, AdminClient* bus,
           const OpenConnection& open, SurveyedMember* answers) const {
    if (node.myself()) {
      answers->status = status;
    } else if (bus != nullptr) {
      answers->status = bus->Status();
    }
    if (answers->status.ok() && IsOnline(node)) {
      auto settings = bus->Call<wire::SettingsReply>(wire::SettingsRequest());
      if (settings.ok()) answers->settings = *std::move(settings);
      if (HasErrorAbout(*answers->status, node.id())) return;  // The rest would only wait.
      auto modules = bus->Call<wire::ModulesReply>(wire::ModulesRequest());
      if (modules.ok()) answers->modules = *std::move(modules);
    }
    if (const std::optional<ProbeTarget> target = TargetOf(status, node)) {
      answers->probe = ProbeClientPort(open, *target);
    }
  }

  absl::StatusOr<wire::ClusterStatus> Run(double probe_seconds) const {
    auto status = session.client->Status();
    if (!status.ok()) return status;
    if (!status->diagnosed()) {
      const auto check = session.client->Call<wire::CheckReply>(wire::CheckRequest());
      if (check.ok()) *status->mutable_findings() = check->findings();
    }
    ConnectOptions brief = options;
    brief.timeout_seconds = std::min(options.timeout_seconds, probe_seconds);
    const absl::StatusOr<OpenConnection> open = ClientPorts(brief);
    if (!open.ok()) return open.status();
    Survey survey;
    std::vector<std::function<void()>> questions;
    for (const wire::Node& node : status->nodes()) {
      if (node.bus_port() == 0) continue;
      AdminClient* const bus = node.myself() ? session.client.get() : members.ClientOf(node);
      questions.emplace_back(
          [&, bus, answers = &survey[node.id()]] { Ask(*status, node, bus, *open, answers); });
    }
    node::InParallel(questions.size(), [&questions](size_t i) { questions[i](); });
    for (wire::Node& node : *status->mutable_nodes()) {
      const auto answers = survey.find(node.id());
      if (answers == survey.end() || !answers->second.status.ok() || node.myself()) continue;
      Members::TakeNumbers(*answers->second.status, &node);
    }
    Diagnose(survey, &*status);
    return status;
  }

  const Session& session;
  Members& members;
  const ConnectOptions& options;
  const CliEnvironment& environment;
};

}  // namespace

absl::StatusOr<wire::ClusterStatus> SurveyCluster(const Session& session, Members& members,
                                                  const ConnectOptions& options,
                                                  const CliEnvironment& environment) {
  const Surveyor surveyor{session, members, options, environment};
  auto status = surveyor.Run(kFirstProbeSeconds);
  if (!status.ok() || !HasUnexplainedFailure(*status)) return status;
  environment.sleep(kPauseBetweenSurveys);
  return surveyor.Run(kSecondProbeSeconds);
}

}  // namespace slotmesh::admin
