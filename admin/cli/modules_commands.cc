// slotmesh modules: which node has which module, and which modules the cluster requires.
#include <algorithm>
#include <climits>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/commands.h"
#include "admin/cli/config_change.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/module_report.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {
namespace {

// The members that hold data and have answered without that module, or with an older version.
std::vector<std::string> MembersWithout(
    const wire::RequiredModule& required,
    const std::vector<MemberReply<wire::ModulesReply>>& members) {
  const auto fits = [&required](const wire::Module& module) {
    return module.name() == required.name() &&
           std::max<int64_t>(module.version(), 0) >= required.min_version();
  };
  std::vector<std::string> lacking;
  for (const auto& [node, reply] : members) {
    if (RoleOf(*node) == NodeRole::kArbiter || !reply.ok() ||
        std::ranges::any_of(reply->modules(), fits))
      continue;
    lacking.push_back(AddressText(*node));
  }
  std::ranges::sort(lacking);
  return lacking;
}

int ListModules(const Invocation& cli) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto members = cluster->CallEach<wire::ModulesReply>(wire::ModulesRequest(), AnyMember);
  if (const absl::Status denied = DenialIn(members); !denied.ok()) return cli.Fail(denied);
  ModuleReport report = ReportOf(members);
  // A member of an older version does not know the request, and its cluster requires nothing.
  const auto config = cluster->entry().Call<wire::ConfigReply>(wire::ConfigRequest());
  if (config.ok())
    report.required.assign(config->required_modules().begin(), config->required_modules().end());
  for (const wire::RequiredModule& module : report.required) {
    const std::vector<std::string> lacking = MembersWithout(module, members);
    if (lacking.empty()) continue;
    report.warnings.push_back(absl::StrCat("The required module ", module.name(),
                                           " is missing or too old on ",
                                           absl::StrJoin(lacking, ", "), "."));
  }
  cli.environment.out(cli.json ? ModulesJson(report) : ModulesText(report));
  return report.warnings.empty() ? kExitOk : kExitFailed;
}

struct RequireArguments {
  std::string name;
  int min_version = 0;
};

int RequireModule(const Invocation& cli, const RequireArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  wire::RequireModuleRequest request;
  request.mutable_module()->set_name(args.name);
  request.mutable_module()->set_min_version(static_cast<uint32_t>(args.min_version));
  const auto members = cluster->CallEach<wire::ModulesReply>(wire::ModulesRequest());
  if (const absl::Status denied = DenialIn(members); !denied.ok()) return cli.Fail(denied);
  const std::vector<std::string> lacking = MembersWithout(request.module(), members);
  const auto holds_data = [](const auto& member) {
    return RoleOf(*member.node) != NodeRole::kArbiter && member.reply.ok();
  };
  if (std::ssize(lacking) == std::ranges::count_if(members, holds_data)) {
    return cli.Fail(absl::InvalidArgumentError(absl::StrCat(
        "no member has a module '", args.name, "'", args.min_version == 0 ? "" : " of that version",
        ", so no replica could take over. slotmesh modules lists names and versions")));
  }
  if (cli.dry_run) {
    DryRun run;
    if (!lacking.empty())
      run.notes = {"warning: it is missing or too old on " + absl::StrJoin(lacking, ", ")};
    return run.Show(cli, run.Rehearse(cluster->entry(), request));
  }
  const absl::Status done = cluster->entry().Call<wire::RequireModuleReply>(request).status();
  if (!done.ok()) return cli.Fail(ExplainOlderMember(done));
  if (cli.json) {
    cli.environment.out(FieldsJson({{"required", args.name}, {"missing_on", lacking}}));
    return kExitOk;
  }
  cli.environment.out(absl::StrCat("The module '", args.name, "' is required.\n"));
  if (!lacking.empty()) {
    cli.environment.out(absl::StrCat("It is missing or too old on ", absl::StrJoin(lacking, ", "),
                                     ".\nSuch a node gets no slots and is never promoted.\n"));
  }
  return kExitOk;
}

int ReleaseModule(const Invocation& cli, const RequireArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  wire::RequireModuleRequest request;
  request.mutable_module()->set_name(args.name);
  request.set_release(true);
  if (cli.dry_run) return ShowDryRun(cli, *session->client, request);
  const absl::Status done = session->client->Call<wire::RequireModuleReply>(request).status();
  if (!done.ok()) return cli.Fail(ExplainOlderMember(done));
  cli.environment.out(cli.json
                          ? FieldsJson({{"released", args.name}})
                          : absl::StrCat("The module '", args.name, "' is no longer required.\n"));
  return kExitOk;
}

}  // namespace

std::vector<Subcommand> ModulesCommands() {
  const auto args = std::make_shared<RequireArguments>();
  const Option name{.name = "name",
                    .value = &args->name,
                    .help = "The module, as MODULE LIST names it",
                    .required = true};
  return {
      {.name = "modules",
       .summary = "List the nodes' modules (exit code 1 if they differ)",
       .examples = {{"Compare the nodes", "modules"}},
       .action = &ListModules,
       .subcommands =
           {WithDryRun({.name = "require",
                        .summary = "Give slots and promotions only to nodes that have a module",
                        .examples = {{"Require the module bf", "modules require bf"}},
                        .options = {name,
                                    {.name = "--min-version",
                                     .value = &args->min_version,
                                     .help = "The least version, as MODULE LIST shows it",
                                     .range = Option::Range{0, INT_MAX}}},
                        .action = WithArguments(&RequireModule, args)}),
            WithDryRun({.name = "release",
                        .summary = "Stop requiring a module",
                        .examples = {{"Admit nodes without the module bf", "modules release bf"}},
                        .options = {name},
                        .action = WithArguments(&ReleaseModule, args)})},
       .read_only = true},
  };
}

}  // namespace slotmesh::admin
