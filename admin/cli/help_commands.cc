// slotmesh help, version.
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/render.h"
#include "admin/cli/syntax/help.h"
#include "admin/cli/syntax/parser.h"
#include "admin/cli/table.h"
#include "node/process/version.h"

namespace slotmesh::admin {
namespace {

// A packaged program adds its commit as redis-cli does: "slotmesh 1.4.0 (git:0123abcd-dirty)".
std::string VersionOutput(bool json) {
  const std::string version(node::kVersion);
  const node::SourceCommit commit = node::PackagedCommit();
  if (!commit.known()) {
    return json ? FieldsJson({{"version", version}}) : absl::StrCat("slotmesh ", version, "\n");
  }
  const std::string id = absl::StrCat(commit.id, commit.changed ? "-dirty" : "");
  return json ? FieldsJson({{"version", version}, {"commit", id}})
              : absl::StrCat("slotmesh ", version, " (git:", id, ")\n");
}

int Help(const Invocation& cli, const std::vector<std::string>& names) {
  GlobalArguments defaults;
  const Subcommand tool = ToolCommand(&defaults, cli.environment);
  const absl::StatusOr<CommandPath> path = FindCommand(tool, names);
  return path.ok() ? ShowHelp(cli, *path) : cli.Fail(path.status());
}

}  // namespace

int ShowHelp(const Invocation& cli, const CommandPath& path) {
  const std::string text = HelpText(path);
  cli.environment.out(cli.json ? FieldsJson({{"help", text}})
                               : Wrapped(text, cli.terminal_width()));
  return kExitOk;
}

int ShowVersion(const Invocation& cli) {
  cli.environment.out(VersionOutput(cli.json));
  return kExitOk;
}

std::vector<Subcommand> HelpCommands() {
  const auto names = std::make_shared<std::vector<std::string>>();
  return {
      {.name = "help",
       .summary = "Show the help of a command",
       .examples = {{"Read about a nested command", "help backup start"}},
       .options = {{.name = "command", .value = names.get(), .help = "The command's name"}},
       .action = WithArguments(&Help, names),
       .read_only = true,
       .offline = true},
      {.name = "version",
       .summary = "Show the version of this program",
       .examples = {{"Print it for a script", "version -o json"}},
       .action = &ShowVersion,
       .read_only = true,
       .offline = true},
  };
}

}  // namespace slotmesh::admin
