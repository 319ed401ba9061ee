#include "admin/cli/cli.h"

#include <variant>

#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"
#include "admin/cli/syntax/parser.h"
#include "admin/session/profile.h"

namespace slotmesh::admin {
namespace {

// The values of all options that name nodes.
std::vector<std::string*> TypedNodes(const CommandPath& path) {
  std::vector<std::string*> names;
  for (const Subcommand* const command : path) {
    for (const Option& option : command->options) {
      if (option.completes != Completes::kMember && option.completes != Completes::kAddress)
        continue;
      if (option.is_list()) {
        for (std::string& name : *std::get<std::vector<std::string>*>(option.value))
          names.push_back(&name);
      } else {
        names.push_back(std::get<std::string*>(option.value));
      }
    }
  }
  return names;
}

}  // namespace

int RunCli(const std::vector<std::string>& arguments, const CliEnvironment& environment) {
  GlobalArguments global;
  const Subcommand tool = ToolCommand(&global, environment);
  const ParsedArguments parsed = ParseArguments(tool, arguments);
  Invocation cli{.connect = global.connect, .environment = environment, .json = parsed.json};
  if (!parsed.status.ok()) return cli.Fail(parsed.status);
  if (parsed.request == ParsedArguments::Request::kHelp) return ShowHelp(cli, parsed.path);
  if (parsed.request == ParsedArguments::Request::kVersion) return ShowVersion(cli);
  cli.json = global.output == "json";
  const Subcommand& command = *parsed.path.back();
  if (command.offline) return command.action(cli);
  // In every subcommand, --follow prints until the user ends it.
  if (parsed.given.contains("--follow")) environment.quit_on_key();
  for (size_t i = 1; i < parsed.path.size(); ++i)
    global.connect.subcommand += (i > 1 ? " " : "") + parsed.path[i]->name;
  global.connect.node_given = parsed.given.contains("--node");
  global.connect.timeout_seconds = absl::ToDoubleSeconds(global.timeout);
  const absl::Status completed =
      CompleteOptions(global.profile, environment, &global.connect, TypedNodes(parsed.path));
  return completed.ok() ? command.action(cli) : cli.Fail(completed);
}

}  // namespace slotmesh::admin
