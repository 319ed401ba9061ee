// slotmesh modules: which node has which module, and where they differ.
#include "admin/cli/commands.h"
#include "admin/cli/members.h"
#include "admin/cli/module_report.h"
#include "admin/cli/render.h"
#include "admin/resp/locate.h"

namespace slotmesh::admin {
namespace {

int ListModules(const Invocation& cli) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  const ModuleReport report =
      ReportOf(Members(*session->auth).AskAll<wire::ModulesReply>(*status, wire::ModulesRequest()));
  cli.environment.out(cli.json ? ModulesJson(report) : ModulesText(report));
  return report.warnings.empty() ? kExitOk : kExitFailed;
}

}  // namespace

std::vector<Subcommand> ModulesCommands() {
  return {
      {.name = "modules",
       .summary = "Which node has which module; exit code 1 where they differ",
       .action = &ListModules,
       .read_only = true},
  };
}

}  // namespace slotmesh::admin
