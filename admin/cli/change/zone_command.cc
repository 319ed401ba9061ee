#include "admin/cli/change/zone_command.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/change/recovery_commands.h"
#include "admin/cli/change/zone_failover.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/session/advice.h"
#include "admin/session/cluster_client.h"
#include "admin/view/json_output.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Long enough for a new TLS connection to a far site. A lost site delays its takeover by this time.
constexpr absl::Duration kFarMemberTimeout = absl::Seconds(2);

ZoneEnvironment ZoneEnvironmentOf(const Invocation& cli, ClusterClient& cluster,
                                  const wire::FailoverRequest& failover) {
  return {
      .status = [&]() -> absl::StatusOr<wire::ClusterStatus> {
        RETURN_IF_ERROR(cluster.Refresh());
        return cluster.status();
      },
      .state_of =
          [&](const wire::Node& member) {
            return cluster.Call<wire::FailoverStateReply>(member, wire::FailoverStateRequest(),
                                                          kFarMemberTimeout);
          },
      .promote = [&](const wire::Node& replica) -> absl::Status {
        ASSIGN_OR_RETURN(AdminClient* const admin, cluster.AdminOf(replica, kFarMemberTimeout));
        return admin->Change(failover, [](const wire::Progress&) {});
      },
      .set_standby =
          [&](const wire::Node& member, bool standby) {
            wire::SetStandbyRequest request;
            request.set_node(member.id());
            request.set_standby(standby);
            return cluster.Call<wire::SetStandbyReply>(member, request, cli.connect.timeout());
          },
      .recover_quorum = [&] { return RequestRecovery(cli, cluster); },
      .now = cli.environment.now,
      .sleep = cli.environment.sleep,
      .report = [&](const std::string& line) { cli.ForText().out(line + "\n"); },
  };
}

// A real run rehearses too, so that a missing right or a forecast eviction stops it at the start.
absl::StatusOr<DryRun> RehearseZonePlan(const ClusterClient& cluster, const ZonePlan& plan,
                                        const wire::FailoverRequest& failover) {
  DryRun run{.notes = plan.risks};
  if (plan.recovers_quorum)
    RETURN_IF_ERROR(run.Rehearse(cluster.entry(), wire::RecoverQuorumRequest()));
  for (const wire::Node& replica : plan.successors) {
    if (failover.force()) {  // A member without a majority rehearses no promotion.
      run.steps.push_back(absl::StrCat("promote ", AddressText(replica), " in place of ",
                                       NodeName(cluster.status(), replica.primary())));
      continue;
    }
    ASSIGN_OR_RETURN(AdminClient* const admin, cluster.AdminOf(replica, kFarMemberTimeout));
    RETURN_IF_ERROR(run.Rehearse(*admin, failover));
  }
  for (const wire::Node& member : plan.relabelled) {
    run.steps.push_back(absl::StrCat("set cluster-replica-no-failover ",
                                     member.no_failover() ? "no" : "yes", " on ",
                                     AddressText(member)));
  }
  return run;
}

std::string ZoneOutcomeText(const ZoneOutcome& outcome, const std::vector<std::string>& zones) {
  std::string text;
  for (const auto& [member, why] : outcome.not_stored) {
    absl::StrAppend(&text, "warning: ", member,
                    " has not stored cluster-replica-no-failover: ", why, "\n");
  }
  if (!outcome.not_stored.empty()) {
    absl::StrAppend(&text, "When such a node has restarted, run slotmesh failover --to-zone ",
                    absl::StrJoin(zones, ","), "\n");
  }
  for (const std::string& warning : outcome.warnings)
    absl::StrAppend(&text, "warning: ", warning, "\n");
  return absl::StrCat(text, "all shards serve from ", absl::StrJoin(zones, ","), "\n");
}

std::string ZoneOutcomeJson(const ZoneOutcome& outcome, absl::Duration took) {
  return Dump({{"ok", true},
               {"recovered_quorum", outcome.recovered_quorum},
               {"promoted", outcome.promoted},
               {"not_stored", outcome.not_stored},
               {"warnings", outcome.warnings},
               {"seconds", absl::ToDoubleSeconds(took)}});
}

}  // namespace

int FailOverToZones(const Invocation& cli, const std::vector<std::string>& zones,
                    const wire::FailoverRequest& request, bool confirmed) {
  if (request.force() && !cli.accepted.Has(Loss::kRecentWrites)) {
    return cli.Fail(absl::InvalidArgumentError(
        "--to-zone with --force loses the writes that only the old site has: add " +
        ConsentTo(Loss::kRecentWrites)));
  }
  const bool asks = request.force() && !confirmed && !cli.dry_run;
  const absl::Status can_ask = cli.CheckCanAsk("if the old site is stopped and stays so");
  if (asks && !can_ask.ok()) return cli.Fail(can_ask);
  const absl::Time start = cli.environment.now();
  auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const ZoneEnvironment environment = ZoneEnvironmentOf(cli, *cluster, request);
  ZoneFailover failover(environment, zones, request.force());
  const absl::StatusOr<ZonePlan> plan = failover.Prepare();
  if (!plan.ok()) return cli.Fail(plan.status());
  const absl::StatusOr<DryRun> rehearsal = RehearseZonePlan(*cluster, *plan, request);
  if (!rehearsal.ok()) return cli.Fail(rehearsal.status());
  if (cli.dry_run) return rehearsal->Show(cli);
  std::ranges::for_each(rehearsal->notes, environment.report);
  if (asks) {
    if (!cli.Confirm("Is the old site stopped, and unable to start by itself?"))
      return cli.Fail(absl::CancelledError("nothing was changed"));
    // The old site may have started while the question was open.
    if (const auto again = failover.Prepare(); !again.ok()) return cli.Fail(again.status());
  }
  const absl::StatusOr<ZoneOutcome> outcome = failover.Run();
  if (!outcome.ok()) {
    const std::string advice = AdviceOf(outcome.status());
    return cli.Fail(WithAdvice(outcome.status(),
                               absl::StrCat(advice.empty() ? "Follow slotmesh check." : advice,
                                            " Then repeat this command to finish the switch.")));
  }
  cli.environment.out(cli.json ? ZoneOutcomeJson(*outcome, cli.environment.now() - start)
                               : ZoneOutcomeText(*outcome, zones));
  return kExitOk;
}

}  // namespace slotmesh::admin
