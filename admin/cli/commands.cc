#include "admin/cli/commands.h"

#include <algorithm>
#include <utility>

namespace slotmesh::admin {
namespace {

// Scripts pass --yes to every command that changes something, whether or not it asks.
void AcceptYes(Subcommand* command) {
  for (Subcommand& inner : command->subcommands) AcceptYes(&inner);
  std::vector<Option>& options = command->options;
  const bool has_yes = std::any_of(options.begin(), options.end(),
                                   [](const Option& option) { return option.name == "--yes"; });
  if (has_yes || command->read_only || !command->subcommands.empty()) return;
  const bool verbatim = !options.empty() && options.back().verbatim;
  options.insert(options.end() - (verbatim ? 1 : 0),
                 {.name = "--yes", .help = "No effect: this command does not ask"});
}

}  // namespace

std::vector<Subcommand> AllCommands(const CliEnvironment& environment) {
  std::vector<Subcommand> all;
  for (const std::vector<Subcommand>& group :
       {ViewCommands(),      LoadCommands(),      KeysCommands(),           ActivityCommands(),
        LayoutCommands(),    MemberCommands(),    DatabaseCommands(),       RecoveryCommands(),
        PodCommands(),       CallCommands(),      ImportCommands(),         BackupCommands(),
        RestoreCommands(),   FunctionsCommands(), ModulesCommands(),        UsersCommands(),
        ConfigCommands(),    SecretCommands(),    DevCommands(environment), FileCommands(),
        CompletionCommands()}) {
    all.insert(all.end(), group.begin(), group.end());
  }
  for (Subcommand& command : all) AcceptYes(&command);
  return all;
}

}  // namespace slotmesh::admin
