// slotmesh pod-stop and pod-zone, which a Kubernetes pod runs.
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/change/kubernetes.h"
#include "admin/cli/change/pod_stop.h"
#include "admin/cli/change/stop_claim.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/declared/declaration.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

Option ServiceAccountOption(std::string* folder) {
  return {.name = "--service-account",
          .value = folder,
          .help = "Folder with the pod's token, ca.crt and namespace (default: Kubernetes')",
          .completes = Completes::kDirectory};
}

struct PodStopArguments {
  std::string pod;
  std::string service_account = kServiceAccountFolder;
  absl::Duration linger = absl::Seconds(5);
};

absl::StatusOr<bool> ScaleDown(AdminClient& client, uint32_t ordinal_limit) {
  wire::ScaleDownRequest request;
  request.set_ordinal_limit(ordinal_limit);
  ASSIGN_OR_RETURN(const auto reply, client.Call<wire::ScaleDownReply>(request));
  return reply.left();
}

absl::Status TakeOver(const ClusterClient& cluster, const wire::Node& replica) {
  return cluster.Change(replica, wire::FailoverRequest(), [](const wire::Progress&) {});
}

std::string ClaimOwnStop(ClusterClient& cluster) {
  const wire::Node* const self = cluster.Refresh().ok() ? SelfOf(cluster.status()) : nullptr;
  return self == nullptr ? "" : ClaimStop(cluster.status(), *self, StopClaimsOn(cluster));
}

// A stop evicts without consent, so its rehearsal only warns.
absl::Status RehearsePodStop(uint32_t ordinal, const absl::StatusOr<uint32_t>& limit,
                             ClusterClient& cluster, DryRun* run) {
  if (!absl::IsNotFound(limit.status())) RETURN_IF_ERROR(limit.status());
  RETURN_IF_ERROR(cluster.Refresh());
  const wire::Node* const self = SelfOf(cluster.status());
  if (self == nullptr) return absl::OkStatus();
  if (limit.value_or(0) != 0 && ordinal >= *limit) {
    run->steps.push_back("wait until the cluster has removed " + AddressText(*self));
    return absl::OkStatus();
  }
  const wire::Node* const replica = BestReplica(cluster.status(), self->shard());
  if (!IsPrimary(*self) || replica == nullptr) return absl::OkStatus();
  ASSIGN_OR_RETURN(AdminClient* const successor, cluster.AdminOf(*replica));
  return run->Rehearse(*successor, wire::FailoverRequest());
}

int PodStop(const Invocation& cli, const PodStopArguments& args) {
  const std::string pod =
      args.pod.empty() ? cli.environment.getenv("HOSTNAME").value_or("") : args.pod;
  const std::string name(NameIn(pod));
  const std::optional<uint32_t> ordinal = OrdinalOf(name);
  if (!ordinal.has_value()) {
    return cli.Fail(absl::InvalidArgumentError(absl::StrCat(
        "'", pod, "' is not the name of a StatefulSet's pod: give --pod NAME-ORDINAL")));
  }
  auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  // The hook retries if the node does not answer at first.
  ClusterClient cluster(*std::move(session), cli.connect, cli.environment);
  const KubernetesAccess access{cli.environment, args.service_account, cli.connect.timeout()};
  const PodStopEnvironment environment{
      .read_limit = [&] { return ReadOrdinalLimit(access, name.substr(0, name.rfind('-'))); },
      .scale_down = [&](uint32_t limit) { return ScaleDown(cluster.entry(), limit); },
      .status = [&] { return cluster.entry().Status(); },
      .take_over = [&](const wire::Node& replica) { return TakeOver(cluster, replica); },
      .claim_stop = [&] { return ClaimOwnStop(cluster); },
      .report = [&](const std::string& line) { cli.ForText().out(line + "\n"); },
      .now = cli.environment.now,
      .sleep = cli.environment.sleep};
  if (DryRun run; cli.dry_run)
    return run.Show(cli, RehearsePodStop(*ordinal, environment.read_limit(), cluster, &run));
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    ASSIGN_OR_RETURN(const auto result, PrepareToStop(*ordinal, args.linger, environment));
    if (const wire::Node* const self = SelfOf(cluster.status())) ExcuseReplica(cluster, *self);
    wire::Progress done;
    SetPhase(Phase::kDone, &done);
    done.set_text(result);
    done.set_finished(true);
    on_progress(done);
    return absl::OkStatus();
  });
}

Subcommand PodStopCommand() {
  const auto args = std::make_shared<PodStopArguments>();
  return {
      .name = "pod-stop",
      .summary = "Hand over before a pod stops, or leave in a scale-down",
      .examples = {{"Run as a preStop hook", "pod-stop --linger 10s"}},
      .options = {{.name = "--pod",
                   .value = &args->pod,
                   .help = "The pod's name (or HOSTNAME)",
                   .value_name = "NAME"},
                  ServiceAccountOption(&args->service_account),
                  {.name = "--linger",
                   .value = &args->linger,
                   .help = "How long a member that stays still redirects clients",
                   .shows_default = true}},
      .action = WithArguments(&PodStop, args),
  };
}

struct PodZoneArguments {
  std::string node;
  std::string file;
  std::string service_account = kServiceAccountFolder;
};

int PodZone(const Invocation& cli, const PodZoneArguments& args) {
  const auto zone =
      ReadZone({cli.environment, args.service_account, cli.connect.timeout()}, args.node);
  if (!zone.ok()) {
    return cli.Fail(
        WithAdvice(zone.status(), "Without this step, set availability-zone yourself."));
  }
  const std::string line = absl::StrCat("availability-zone \"", *zone, "\"\n");
  if (!args.file.empty() && !(std::ofstream(args.file) << line << std::flush)) {
    return cli.Fail(absl::FailedPreconditionError(
        absl::StrCat("cannot write ", args.file, ": give a file on a writable volume")));
  }
  cli.environment.out(cli.json ? absl::StrCat("{\"zone\": \"", *zone, "\"}\n") : line);
  return kExitOk;
}

Subcommand PodZoneCommand() {
  const auto args = std::make_shared<PodZoneArguments>();
  return {
      .name = "pod-zone",
      .summary = "Print the availability-zone directive for a Kubernetes node",
      .examples = {{"Look up the zone of worker-1", "pod-zone worker-1"}},
      .options = {{.name = "machine",
                   .value = &args->node,
                   .help = "The Kubernetes node, as in the pod's spec.nodeName",
                   .required = true},
                  {.name = "--file",
                   .value = &args->file,
                   .help = "Also write the directive to this file",
                   .completes = Completes::kFile},
                  ServiceAccountOption(&args->service_account)},
      .action = WithArguments(&PodZone, args),
  };
}

}  // namespace

std::vector<Subcommand> PodCommands() { return {WithDryRun(PodStopCommand()), PodZoneCommand()}; }

}  // namespace slotmesh::admin
