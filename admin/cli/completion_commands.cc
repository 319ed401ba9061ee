// slotmesh completion.
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/config_change.h"
#include "admin/cli/global_options.h"
#include "admin/cli/render.h"
#include "admin/cli/syntax/completion.h"
#include "admin/session/choose.h"
#include "admin/session/profile.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

struct CompletionArguments {
  std::string shell;
  std::string list;
  bool members = false;
};

absl::StatusOr<std::vector<std::string>> NamesOfKind(const Invocation& cli,
                                                     const std::string& kind) {
  if (kind == "profiles") return ProfileNames(cli.environment);
  std::vector<std::string> names;
  if (kind == "members") {
    ASSIGN_OR_RETURN(const ClusterClient cluster, cli.OpenCluster());
    for (const wire::Node& node : cluster.status().nodes()) {
      names.insert(names.end(), {AddressText(node), node.id()});
      if (node.hostname().empty() || ClientPort(node) == 0) continue;
      names.push_back(absl::StrCat(node.hostname(), ":", ClientPort(node)));
    }
    return names;
  }
  ASSIGN_OR_RETURN(const wire::ConfigReply config,
                   AskForConfig(cli, /*with_users=*/kind == "users"));
  if (kind == "users") {
    for (const auto& user : config.users()) names.push_back(user.name());
  } else {
    for (const auto& setting : config.settings()) names.push_back(setting.name());
  }
  return names;
}

// A shell inserts a completion without quotes, so a user's name must not be shell syntax.
bool IsSafeToComplete(const std::string& name) {
  return std::ranges::all_of(
      name, [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("-_.:@+/[]%", c); });
}

int ListNames(const Invocation& cli, const std::string& kind) {
  const absl::StatusOr<std::vector<std::string>> found = NamesOfKind(cli, kind);
  if (!found.ok()) return cli.Fail(found.status());
  const std::set<std::string> names(found->begin(), found->end());
  if (cli.json) {
    cli.environment.out(FieldsJson({{kind, std::vector(names.begin(), names.end())}}));
    return kExitOk;
  }
  for (const std::string& name : names) {
    if (IsSafeToComplete(name)) cli.environment.out(name + "\n");
  }
  return kExitOk;
}

int Completion(const Invocation& cli, const CompletionArguments& args) {
  if (args.members) return ListNames(cli, "members");
  if (!args.list.empty()) return ListNames(cli, args.list);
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
                   .choices = {"members", "users", "settings", "profiles"}},
                  {.name = "--members",
                   .value = &args->members,
                   .help = "The same as --list members"}},
      .action = WithArguments(&Completion, args),
      .read_only = true,
  }};
}

}  // namespace slotmesh::admin
