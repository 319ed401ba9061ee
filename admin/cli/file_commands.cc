// slotmesh check-rdb, check-aof.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "admin/cli/commands.h"
#include "admin/cli/render.h"
#include "node/extensions/families.h"
#include "node/persist/check_tools.h"

namespace slotmesh::admin {
namespace {

// Runs a checker whose last argument is the file. With `yes`, confirms the checker's question.
int RunChecker(const Invocation& cli, node::CheckTool tool, const std::string& program,
               const std::vector<std::string>& words, bool yes) {
  CliEnvironment environment = cli.ForText();
  std::string output;
  environment.out = [&output, print = environment.out](const std::string& text) {
    output += text;
    print(text);
  };
  if (yes) {
    environment.read_line = [&environment] {
      environment.out("y\n");
      return "y";
    };
  }
  const int code = CheckFile(tool, program, words, environment);
  if (!cli.json) return code;
  const std::vector<std::string> lines = absl::StrSplit(output, '\n', absl::SkipEmpty());
  std::vector<std::pair<std::string, JsonValue>> fields = {
      {"ok", code == kExitOk}, {"file", words.back()}, {"output", lines}};
  if (code != kExitOk) fields.emplace_back("error", words.back() + " did not pass the check");
  cli.environment.out(FieldsJson(fields));
  return code;
}

struct CheckRdbArguments {
  std::string file;
};

int CheckRdb(const Invocation& cli, const CheckRdbArguments& args) {
  return RunChecker(cli, node::CheckTool::kRdb, "slotmesh check-rdb", {args.file}, /*yes=*/false);
}

Subcommand CheckRdbCommand() {
  const auto args = std::make_shared<CheckRdbArguments>();
  return {
      .name = "check-rdb",
      .summary = "Check an RDB file",
      .examples = {{"Check a snapshot before you import it", "check-rdb dump.rdb"}},
      .options = {{.name = "file",
                   .value = &args->file,
                   .help = "The RDB file",
                   .required = true,
                   .completes = Completes::kFile}},
      .action = WithArguments(&CheckRdb, args),
      .read_only = true,
  };
}

struct CheckAofArguments {
  std::string file;
  bool fix = false;
  bool yes = false;
  std::string truncate_to;  // Unix seconds. Empty: no truncation.
};

int CheckAof(const Invocation& cli, const CheckAofArguments& args) {
  std::vector<std::string> words;
  if (args.fix) words.push_back("--fix");
  if (!args.truncate_to.empty()) {
    words.insert(words.end(), {"--truncate-to-timestamp", args.truncate_to});
  }
  words.push_back(args.file);
  return RunChecker(cli, node::CheckTool::kAof, "slotmesh check-aof", words, args.yes);
}

Subcommand CheckAofCommand() {
  const auto args = std::make_shared<CheckAofArguments>();
  return {
      .name = "check-aof",
      .summary = "Check or repair the append-only files of a stopped node",
      .examples = {{"Cut off a damaged end",
                    "check-aof appendonlydir/appendonly.aof.manifest --fix"}},
      .options = {{.name = "file",
                   .value = &args->file,
                   .help = "A manifest, for all that it names, or one file",
                   .required = true,
                   .completes = Completes::kFile},
                  {.name = "--fix",
                   .value = &args->fix,
                   .help = "Cut off what is not in order at the end"},
                  {.name = "--truncate-to-timestamp",
                   .value = &args->truncate_to,
                   .help = "Cut off what was noted to be later (Unix seconds)",
                   .value_name = "TIME",
                   .excludes = "--fix"},
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&CheckAof, args),
  };
}

}  // namespace

int CheckFile(node::CheckTool tool, const std::string& program,
              const std::vector<std::string>& words, const CliEnvironment& environment) {
  return node::RunCheckTool(tool, program, words,
                            {.types = {.extension_types = &node::AllExtensionTypes()},
                             .now = absl::ToUnixMillis(environment.now()),
                             .print = environment.out,
                             .read_line = environment.read_line});
}

std::vector<Subcommand> FileCommands() { return {CheckRdbCommand(), CheckAofCommand()}; }

}  // namespace slotmesh::admin
