#include "admin/cli/dry_run.h"

#include <functional>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/render.h"
#include "admin/rpc/methods.h"
#include "admin/rpc/wire_enums.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// `apply` passes the parsed value of the option to the subcommand's action.
Subcommand WithInvocationOption(Subcommand command, Option option,
                                std::function<void(Invocation&)> apply) {
  std::vector<Option>& options = command.options;
  const bool verbatim = !options.empty() && options.back().verbatim;
  options.insert(options.end() - (verbatim ? 1 : 0), std::move(option));
  command.action = [apply = std::move(apply), action = std::move(command.action)](Invocation cli) {
    apply(cli);
    return action(cli);
  };
  return command;
}

}  // namespace

Subcommand WithDryRun(Subcommand command) {
  const auto given = std::make_shared<bool>(false);
  return WithInvocationOption(std::move(command),
                              {.name = "--dry-run",
                               .value = given.get(),
                               .help = "Say what would happen, and change nothing"},
                              [given](Invocation& cli) { cli.dry_run = *given; });
}

Subcommand MayLose(Losses possible, Subcommand command) {
  const auto names = std::make_shared<std::vector<std::string>>();
  return WithInvocationOption(
      std::move(command),
      {.name = "--accept-data-loss",
       .value = names.get(),
       .help = "Accept each loss, or only those named: " + absl::StrJoin(possible.Names(), ", "),
       .value_name = "LOSS",
       .choices = Losses::All().Names(),
       .optional_value = true},
      [names](Invocation& cli) { cli.accepted = Losses::Named(*names); });
}

absl::Status DryRun::Rehearse(AdminClient& member, const AdminClient::Message& request) {
  ASSIGN_OR_RETURN(const auto* const rpc, RpcFor(request));
  wire::DryRunRequest wrapped;
  wrapped.set_method(rpc->name());
  wrapped.set_request(request.SerializeAsString());
  absl::Status status =
      member.Change(wrapped, [this](const wire::Progress& progress) { Add(progress); });
  if (!absl::IsUnimplemented(status)) return status;
  return absl::UnimplementedError(
      "the member runs an older release, which has no dry run of this. Nothing was changed");
}

void DryRun::Add(const wire::Progress& progress) {
  if (IsIn(progress, Phase::kPlan) || IsIn(progress, Phase::kBalance)) plan.MergeFrom(progress);
  if (IsIn(progress, Phase::kWould)) steps.push_back(progress.text());
  if (IsIn(progress, Phase::kRisk) || IsIn(progress, Phase::kSkip))
    notes.push_back(progress.text());
  last = progress;
}

std::string DryRun::Text() const {
  std::string text;
  for (const std::string& step : steps) absl::StrAppend(&text, "would ", PrintableText(step), "\n");
  if (steps.empty())
    absl::StrAppend(&text, last.text().empty() ? "nothing to do" : PrintableText(last.text()),
                    "\n");
  for (const std::string& note : notes) absl::StrAppend(&text, PrintableText(note), "\n");
  return text;
}

int DryRun::Show(const Invocation& cli, const absl::Status& status) const {
  if (!status.ok()) return cli.Fail(status);
  cli.environment.out(cli.json ? DryRunJson(plan, steps, notes)
                               : Text() + "Dry run: nothing was changed.\n");
  return kExitOk;
}

int ShowDryRun(const Invocation& cli, AdminClient& member, const AdminClient::Message& request) {
  DryRun run;
  return run.Show(cli, run.Rehearse(member, request));
}

int RunOrRehearse(const Invocation& cli, AdminClient& member, const AdminClient::Message& request) {
  if (cli.dry_run) return ShowDryRun(cli, member, request);
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return member.Change(request, on_progress);
  });
}

}  // namespace slotmesh::admin
