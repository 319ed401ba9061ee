// slotmesh check-rdb, check-aof.
#include <memory>
#include <string>
#include <vector>

#include "admin/cli/commands.h"
#include "node/persist/check_tools.h"

namespace slotmesh::admin {
namespace {

struct CheckRdbArguments {
  std::string file;
};

int CheckRdb(const Invocation& cli, const CheckRdbArguments& args) {
  return CheckFile(node::CheckTool::kRdb, "slotmesh check-rdb", {args.file}, cli.environment);
}

Subcommand CheckRdbCommand() {
  const auto args = std::make_shared<CheckRdbArguments>();
  return {
      .name = "check-rdb",
      .summary = "Whether an RDB file is in order",
      .options = {{.name = "file", .value = &args->file, .required = true}},
      .action = WithArguments(&CheckRdb, args),
  };
}

struct CheckAofArguments {
  std::string file;
  bool fix = false;
  std::string truncate_to;  // Unix seconds. Empty: no truncation.
};

int CheckAof(const Invocation& cli, const CheckAofArguments& args) {
  std::vector<std::string> words;
  if (args.fix) words.push_back("--fix");
  if (!args.truncate_to.empty()) {
    words.insert(words.end(), {"--truncate-to-timestamp", args.truncate_to});
  }
  words.push_back(args.file);
  return CheckFile(node::CheckTool::kAof, "slotmesh check-aof", words, cli.environment);
}

Subcommand CheckAofCommand() {
  const auto args = std::make_shared<CheckAofArguments>();
  return {
      .name = "check-aof",
      .summary = "Whether append-only files are in order; mends them (no server may run)",
      .options = {{.name = "file",
                   .value = &args->file,
                   .help = "A manifest, for all that it names, or one file",
                   .required = true},
                  {.name = "--fix",
                   .value = &args->fix,
                   .help = "Cut off what is not in order at the end"},
                  {.name = "--truncate-to-timestamp",
                   .value = &args->truncate_to,
                   .help = "Cut off what was noted to be later (Unix seconds)",
                   .excludes = "--fix"}},
      .action = WithArguments(&CheckAof, args),
  };
}

}  // namespace

int CheckFile(node::CheckTool tool, const std::string& program,
              const std::vector<std::string>& words, const CliEnvironment& environment) {
  return node::RunCheckTool(tool, program, words,
                            {.now = absl::ToUnixMillis(environment.now()),
                             .print = environment.out,
                             .read_line = environment.read_line});
}

std::vector<Subcommand> FileCommands() { return {CheckRdbCommand(), CheckAofCommand()}; }

}  // namespace slotmesh::admin
