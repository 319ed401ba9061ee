#include "admin/cli/cli.h"

#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"
#include "admin/cli/syntax/parser.h"
#include "admin/session/profile.h"

namespace slotmesh::admin {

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
  global.connect.node_given = parsed.given.contains("--node");
  global.connect.timeout_seconds = absl::ToDoubleSeconds(global.timeout);
  const absl::Status completed = CompleteOptions(global.profile, environment, &global.connect);
  return completed.ok() ? command.action(cli) : cli.Fail(completed);
}

}  // namespace slotmesh::admin
