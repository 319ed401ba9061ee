// slotmesh config.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/commands.h"
#include "admin/cli/config_change.h"
#include "admin/cli/config_report.h"
#include "admin/cli/dry_run.h"
#include "admin/session/advice.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"
#include "node/config/directives.h"
#include "node/resp/glob.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

struct SetConfigArguments {
  std::string name;
  std::vector<std::string> words;  // Its value, and further names and values.
  HiddenValue value;
};

int SetConfig(const Invocation& cli, const SetConfigArguments& args) {
  std::vector<std::string> words = {args.name};
  words.insert(words.end(), args.words.begin(), args.words.end());
  if (words.size() % 2 != (args.value.given() ? 1 : 0)) {
    return cli.Fail(absl::InvalidArgumentError(
        "each name needs one value. Put a value of several words in quotes"));
  }
  if (args.value.given()) {
    const absl::StatusOr<std::string> value = args.value.Read(cli, "value");
    if (!value.ok()) return cli.Fail(value.status());
    words.push_back(*value);
  }
  EditRequest change;
  std::vector<std::string> names;
  for (size_t i = 0; i < words.size(); i += 2) {
    change.Add(ConfigEdit::SET_SETTING, words[i]).set_value(words[i + 1]);
    names.push_back(words[i]);
    const node::Directive* const directive = node::FindDirective(words[i]);
    change.carries_password |= directive != nullptr && directive->Has(node::kSensitive);
  }
  change.done =
      absl::StrCat(absl::StrJoin(names, ", "), names.size() == 1 ? " is set" : " are set");
  return SendChange(cli, change);
}

Subcommand SetConfigCommand() {
  const auto args = std::make_shared<SetConfigArguments>();
  return {
      .name = "set",
      .summary = "Set a directive or a module's setting on every node",
      .examples = {{"Change two settings in one step",
                    "config set maxmemory 8gb maxmemory-policy allkeys-lru"},
                   {"See what a lower limit would evict", "config set maxmemory 1gb --dry-run"}},
      .options = {{.name = "name",
                   .value = &args->name,
                   .help = "The setting",
                   .required = true,
                   .completes = Completes::kSetting},
                  {.name = "--value-file",
                   .value = &args->value.file,
                   .help = "Take the last value from this file's first line",
                   .completes = Completes::kFile},
                  {.name = "--ask-value",
                   .value = &args->value.ask,
                   .help = "Take the last value from a prompt or from standard input",
                   .excludes = "--value-file"},
                  {.name = "value",
                   .value = &args->words,
                   .help = "Its value. Further names and values change in the same step",
                   .verbatim = true}},
      .action = WithArguments(&SetConfig, args),
  };
}

struct SettingNames {
  std::vector<std::string> names;
};

int GetConfig(const Invocation& cli, const SettingNames& args) {
  const auto reply = AskForConfig(cli, /*with_users=*/false);
  if (!reply.ok()) return cli.Fail(reply.status());
  ShownSettings shown;
  for (const wire::ConfigReply::Setting& setting : reply->settings()) {
    const auto matches = [&setting](const std::string& pattern) {
      return node::GlobMatchesIgnoreCase(pattern, setting.name()) ||
             (!setting.alias().empty() && node::GlobMatchesIgnoreCase(pattern, setting.alias()));
    };
    if (args.names.empty() ? setting.shared() : std::ranges::any_of(args.names, matches))
      shown.push_back(setting);
  }
  if (shown.empty() && !args.names.empty()) {
    return cli.Fail(absl::NotFoundError(
        absl::StrCat("no setting matches ", absl::StrJoin(args.names, " or "))));
  }
  std::sort(shown.begin(), shown.end(),
            [](const auto& a, const auto& b) { return a.name() < b.name(); });
  cli.environment.out(cli.json ? SettingsJson(shown) : SettingsText(shown));
  for (const std::string& problem : reply->problems()) {
    cli.environment.err(absl::StrCat("This node has not applied ", PrintableText(problem), "\n"));
  }
  return kExitOk;
}

Subcommand GetConfigCommand() {
  const auto args = std::make_shared<SettingNames>();
  return {
      .name = "get",
      .summary = "Show the values on --node, and where each comes from",
      .examples = {{"Show the memory settings", "config get 'maxmemory*'"}},
      .options = {{.name = "patterns",
                   .value = &args->names,
                   .help = "Names or glob patterns. Default: what the cluster has set",
                   .completes = Completes::kSetting}},
      .action = WithArguments(&GetConfig, args),
      .read_only = true,
  };
}

int ResetConfig(const Invocation& cli, const SettingNames& args) {
  EditRequest change{.done = absl::StrCat(absl::StrJoin(args.names, ", "),
                                          args.names.size() == 1 ? " is reset" : " are reset")};
  for (const std::string& name : args.names) change.Add(ConfigEdit::RESET_SETTING, name);
  return SendChange(cli, change);
}

Subcommand ResetConfigCommand() {
  const auto args = std::make_shared<SettingNames>();
  return {
      .name = "reset",
      .summary = "Let each node return to its own value",
      .examples = {{"Let the nodes' files set the limit again", "config reset maxmemory"}},
      .options = {{.name = "names",
                   .value = &args->names,
                   .help = "The settings",
                   .required = true,
                   .completes = Completes::kSetting}},
      .action = WithArguments(&ResetConfig, args),
  };
}

int DiffConfig(const Invocation& cli) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto members = cluster->CallEach<wire::ConfigReply>(wire::ConfigRequest(), AnyMember);
  if (const absl::Status denied = DenialIn(members); !denied.ok()) return cli.Fail(denied);
  const ConfigDiff diff = CompareConfigs(members);
  cli.environment.out(cli.json ? ConfigDiffJson(diff) : ConfigDiffText(diff));
  return diff.empty() ? kExitOk : kExitFailed;
}

absl::Status CheckAllKeepAPassword(const ClusterClient& cluster) {
  std::vector<std::string> opened;
  for (const auto& [node, reply] : cluster.CallEach<wire::ConfigReply>(wire::ConfigRequest())) {
    if (reply.ok() && reply->has_only_shared_password()) opened.push_back(AddressText(*node));
  }
  if (opened.empty()) return absl::OkStatus();
  std::ranges::sort(opened);
  return WithAdvice(
      absl::FailedPreconditionError(absl::StrCat("this would admit clients without a password on ",
                                                 absl::StrJoin(opened, ", "))),
      "Put the users into their files, and restart them first. To remove the password, run: "
      "slotmesh users reset default");
}

struct ClearConfigArguments {
  bool yes = false;
};

int ClearConfig(const Invocation& cli, const ClearConfigArguments& args) {
  const absl::Status can_ask = cli.CheckCanAsk("to remove all shared users and settings");
  if (!args.yes && !cli.dry_run && !can_ask.ok()) return cli.Fail(can_ask);
  if (!args.yes && !cli.dry_run &&
      !cli.Confirm("Each node returns to the users and settings that it read when it "
                   "started.\nRemove all shared ones?")) {
    return cli.Fail(absl::CancelledError("nothing was changed"));
  }
  EditRequest change{.done = "The shared users and settings are removed"};
  change.Add(ConfigEdit::CLEAR, "");
  const auto cluster = cli.OpenCluster();
  const absl::Status safe = cluster.ok() ? CheckAllKeepAPassword(*cluster) : cluster.status();
  if (!safe.ok()) return cli.Fail(safe);
  return ShowOutcome(cli, change, change.Send(cli, cluster->entry()));
}

Subcommand ClearConfigCommand() {
  const auto args = std::make_shared<ClearConfigArguments>();
  return {
      .name = "clear",
      .summary = "Remove all shared users and settings",
      .examples = {{"Return to the nodes' files after a confirmation", "config clear"}},
      .options = {{.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&ClearConfig, args),
  };
}

}  // namespace

std::vector<Subcommand> ConfigCommands() {
  return {{
      .name = "config",
      .summary = "Manage the settings of the whole cluster",
      .subcommands = {WithDryRun(MayEvict(SetConfigCommand())),
                      GetConfigCommand(),
                      WithDryRun(MayEvict(ResetConfigCommand())),
                      {.name = "diff",
                       .summary = "Find settings in which the nodes differ (exit code 1)",
                       .examples = {{"Compare all nodes", "config diff"}},
                       .action = &DiffConfig,
                       .read_only = true},
                      WithDryRun(MayEvict(ClearConfigCommand()))},
  }};
}

}  // namespace slotmesh::admin
