#include "admin/cli/change/data_move.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_enums.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

void ShowPlanTables(const Invocation& cli, const wire::ClusterStatus& names, const DataMove& move,
                    const wire::Progress& plan) {
  if (cli.json) return;
  const bool by_load = !plan.balances().empty();
  const size_t width = by_load ? cli.environment.width : cli.terminal_width();
  if (by_load) cli.environment.out(BalanceText(plan, names, move.by_cpu, width));
  if (!plan.plan().empty()) cli.environment.out(PlanText(plan, names, width));
}

absl::Status RehearseDataMove(AdminClient& member, const DataMove& move, DryRun* run) {
  absl::Status status = run->Rehearse(member, move.request);
  if (!absl::IsUnimplemented(status) || move.plan_request == nullptr) return status;
  return member.Change(*move.plan_request,
                       [run](const wire::Progress& progress) { run->Add(progress); });
}

std::string QuestionFor(const DataMove& move, const wire::Progress& plan) {
  if (!move.question.empty()) return move.question;
  const auto databases = std::ranges::count_if(plan.plan(), &wire::PlannedMove::has_database);
  return absl::StrCat(
      "Move ",
      slots::DescribeOwned(static_cast<int>(plan.slots_total()), static_cast<int>(databases)), "?");
}

absl::Status NameNewerOption(const DataMove& move, const absl::Status& status) {
  if (!absl::IsUnimplemented(status) || move.newer_option.empty()) return status;
  return absl::FailedPreconditionError("the member runs an older release, which knows no " +
                                       move.newer_option);
}

}  // namespace

bool IsInteractive(const Invocation& cli) {
  return cli.CheckCanAsk("").ok() && cli.environment.out_terminal && !cli.environment.in_script;
}

int RunDataMove(const Invocation& cli, const ClusterClient& cluster, const DataMove& move) {
  if (cli.dry_run || move.asks) {
    DryRun run;
    const absl::Status planned =
        NameNewerOption(move, RehearseDataMove(cluster.entry(), move, &run));
    ShowPlanTables(cli, cluster.status(), move, run.plan);
    if (cli.dry_run) return run.Show(cli, planned);
    // For a member of an older release, the question comes without a plan.
    if (!planned.ok() && !absl::IsUnimplemented(planned)) return cli.Fail(planned);
    if (planned.ok()) cli.environment.out(run.Text());
    if (planned.ok() && run.steps.empty() && run.plan.plan().empty()) return kExitOk;
    if (!cli.Confirm(QuestionFor(move, run.plan)))
      return cli.Fail(absl::CancelledError("nothing was moved"));
  }
  return cli.ShowProgress([&](const AdminClient::OnProgress& next) {
    wire::Progress balance;
    return NameNewerOption(move, cluster.entry().Change(move.request, [&](wire::Progress progress) {
      if (IsIn(progress, Phase::kBalance)) balance = progress;
      if (IsIn(progress, Phase::kPlan) || progress.finished()) {
        *progress.mutable_balances() = balance.balances();
        *progress.mutable_obstacles() = balance.obstacles();
      }
      if (IsIn(progress, Phase::kPlan) && !move.asks)
        ShowPlanTables(cli, cluster.status(), move, progress);
      next(progress);
    }));
  });
}

}  // namespace slotmesh::admin
