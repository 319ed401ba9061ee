// slotmesh completion.
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"
#include "admin/cli/render.h"
#include "admin/cli/syntax/completion.h"
#include "admin/session/choose.h"

namespace slotmesh::admin {
namespace {

struct CompletionArguments {
  std::string shell;
  std::string list;
  bool members = false;
};

int ListMembers(const Invocation& cli) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  std::set<std::string> names;
  for (const wire::Node& node : status->nodes()) {
    names.insert({AddressText(node), node.id()});
    if (node.hostname().empty() || ClientPort(node) == 0) continue;
    names.insert(absl::StrCat(node.hostname(), ":", ClientPort(node)));
  }
  if (cli.json) {
    cli.environment.out(FieldsJson({{"members", std::vector(names.begin(), names.end())}}));
    return kExitOk;
  }
  for (const std::string& name : names) cli.environment.out(name + "\n");
  return kExitOk;
}

int Completion(const Invocation& cli, const CompletionArguments& args) {
  if (args.members || args.list == "members") return ListMembers(cli);
  if (args.shell.empty()) {
    return cli.Fail(absl::InvalidArgumentError("name the shell: bash or zsh"));
  }
  GlobalArguments unused;
  const std::string script =
      CompletionScript(GlobalOptions(&unused), AllCommands(cli.environment), args.shell);
  cli.environment.out(cli.json ? FieldsJson({{"shell", args.shell}, {"script", script}}) : script);
  return kExitOk;
}

}  // namespace

std::vector<Subcommand> CompletionCommands() {
  const auto args = std::make_shared<CompletionArguments>();
  return {{
      .name = "completion",
      .summary = "Print the completion script for bash or zsh",
      .examples = {{"Print the script, which eval \"$(...)\" loads into your shell",
                    "completion bash"}},
      .options = {{.name = "shell",
                   .value = &args->shell,
                   .help = "The shell",
                   .choices = {"bash", "zsh"}},
                  {.name = "--list",
                   .value = &args->list,
                   .help = "Print names instead, one on each line",
                   .value_name = "KIND",
                   .choices = {"members"}},
                  {.name = "--members",
                   .value = &args->members,
                   .help = "The same as --list members"}},
      .action = WithArguments(&Completion, args),
      .read_only = true,
  }};
}

}  // namespace slotmesh::admin
