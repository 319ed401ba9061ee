// slotmesh dev up, dev down.
#include <memory>
#include <string>
#include <vector>

#include "admin/cli/commands.h"
#include "admin/cli/dev.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"

namespace slotmesh::admin {
namespace {

int Up(const Invocation& cli, const DevOptions& args) {
  DevOptions options = args;
  options.login = ForNewcomer(cli.connect).login;
  options.dry_run = cli.dry_run;
  const absl::StatusOr<DevCluster> cluster = DevUp(options, cli.ForText());
  if (!cluster.ok()) return cli.Fail(cluster.status());
  if (cli.dry_run) return DryRun{.steps = cluster->steps}.Show(cli);
  if (cli.json) {
    cli.environment.out(FieldsJson({{"ok", true},
                                    {"directory", cluster->directory},
                                    {"nodes", cluster->nodes},
                                    {"single_ports", cluster->single_ports}}));
  }
  return kExitOk;
}

Subcommand UpCommand(const std::string& directory_help) {
  const auto args = std::make_shared<DevOptions>();
  return {
      .name = "up",
      .summary = "Start a trial cluster, or find it running",
      .examples = {{"Start three shards with a replica each", "dev up --replicas 1"}},
      .options = {{.name = "--primaries",
                   .value = &args->primaries,
                   .help = "How many primaries",
                   .shows_default = true},
                  {.name = "--replicas",
                   .value = &args->replicas,
                   .help = "Replicas for each primary",
                   .shows_default = true},
                  {.name = "--port",
                   .value = &args->port,
                   .help = "The first node's port; the others follow",
                   .value_name = "PORT",
                   .shows_default = true},
                  {.name = "--dir",
                   .value = &args->directory,
                   .help = directory_help,
                   .completes = Completes::kDirectory},
                  {.name = "--server-binary",
                   .value = &args->server_binary,
                   .help = "The slotmesh-node program",
                   .completes = Completes::kFile},
                  {.name = "--server-arg",
                   .value = &args->server_arguments,
                   .help = "Further argument for every node",
                   .value_name = "ARG",
                   .one_value_each = true}},
      .action = WithArguments(&Up, args),
  };
}

int Down(const Invocation& cli, const DevOptions& args) {
  DevOptions options = args;
  options.dry_run = cli.dry_run;
  const absl::StatusOr<DevCluster> cluster = DevDown(options, cli.ForText());
  if (!cluster.ok()) return cli.Fail(cluster.status());
  if (cli.dry_run) return DryRun{.steps = cluster->steps}.Show(cli);
  if (cli.json) {
    cli.environment.out(
        FieldsJson({{"ok", true}, {"directory", cluster->directory}, {"stopped", cluster->nodes}}));
  }
  return kExitOk;
}

Subcommand DownCommand(const std::string& directory_help) {
  const auto args = std::make_shared<DevOptions>();
  return {
      .name = "down",
      .summary = "Stop the trial cluster, and keep its data",
      .examples = {{"Stop it, and remove its data too", "dev down --wipe"}},
      .options = {{.name = "--dir",
                   .value = &args->directory,
                   .help = directory_help,
                   .completes = Completes::kDirectory},
                  {.name = "--wipe", .value = &args->wipe, .help = "Remove the data too"}},
      .action = WithArguments(&Down, args),
  };
}

}  // namespace

std::vector<Subcommand> DevCommands(const CliEnvironment& environment) {
  const std::string directory_help =
      "Where its data is (default: " + DefaultDevDirectory(environment) + ")";
  return {{
      .name = "dev",
      .summary = "Run a trial cluster on this machine",
      .subcommands = {WithDryRun(UpCommand(directory_help)),
                      WithDryRun(DownCommand(directory_help))},
  }};
}

}  // namespace slotmesh::admin
