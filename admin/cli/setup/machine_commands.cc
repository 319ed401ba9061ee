// slotmesh machine up, machine stop.
#include <memory>
#include <string>
#include <vector>

#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/setup/machine_stop.h"
#include "admin/cli/setup/machine_up.h"
#include "admin/setup/ports.h"

namespace slotmesh::admin {
namespace {

Option MachineFolderOption(std::string* directory) {
  return {.name = "--dir",
          .value = directory,
          .help = "Keep all files in this folder, and use no systemd",
          .non_empty = true,
          .completes = Completes::kDirectory};
}

Subcommand MachineUpCommand() {
  const auto args = std::make_shared<MachineUpArguments>();
  return {
      .name = "up",
      .summary = "Install a bundle, and start this machine's nodes",
      .examples = {{"Install or update this host's bundle", "machine up 10.0.0.11.bundle"},
                   {"Start the nodes again, or a cluster on loopback", "machine up"}},
      .options = {{.name = "bundle",
                   .value = &args->bundle,
                   .help = "The file from slotmesh init, or - for standard input",
                   .non_empty = true,
                   .completes = Completes::kFile},
                  {.name = "--nodes",
                   .value = &args->nodes,
                   .help = "How many nodes (default: one a core, less one)",
                   .range = Option::Range{1, setup::kMachineNodesMax}},
                  {.name = "--memory",
                   .value = &args->memory,
                   .help = "The sum of their maxmemory (default: two thirds of the machine's)",
                   .value_name = "SIZE",
                   .non_empty = true},
                  {.name = "--port",
                   .value = &args->port,
                   .help = "The first port, without a bundle (default: 7000)",
                   .value_name = "PORT",
                   .range = Option::Range{1024, setup::kMachinePortMax}},
                  {.name = "--no-join",
                   .value = &args->no_join,
                   .help = "Leave it to you to add new nodes, and to move slots"},
                  MachineFolderOption(&args->directory),
                  {.name = "--server-binary",
                   .value = &args->server_binary,
                   .help = "The slotmesh-node program, without systemd",
                   .completes = Completes::kFile}},
      .action = WithArguments(&MachineUp, args),
  };
}

Subcommand MachineStopCommand() {
  const auto args = std::make_shared<MachineStopArguments>();
  return {
      .name = "stop",
      .summary = "Hand over to other machines, and stop this one's nodes",
      .examples = {{"Stop as soon as the cluster can spare this machine",
                    "machine stop --wait 10m"}},
      .options = {{.name = "--wait",
                   .value = &args->wait,
                   .help = "How long to wait until the cluster can spare the machine",
                   .shows_default = true},
                  {.name = "--force",
                   .value = &args->force,
                   .help = "Do not ask the cluster, which may then stop serving"},
                  MachineFolderOption(&args->directory)},
      .action = WithArguments(&MachineStop, args),
  };
}

}  // namespace

std::vector<Subcommand> MachineCommands() {
  return {{
      .name = "machine",
      .summary = "Start and stop all nodes of this host",
      .subcommands = {WithDryRun(MayEvict(MachineUpCommand())),
                      WithDryRun(MayEvict(MachineStopCommand()))},
  }};
}

}  // namespace slotmesh::admin
