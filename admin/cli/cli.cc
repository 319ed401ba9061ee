#include "admin/cli/cli.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "admin/cli/arguments.h"
#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"
#include "admin/cli/render.h"
#include "admin/cli/subcommand.h"
#include "admin/cli/table.h"
#include "admin/session/advice.h"
#include "admin/session/profile.h"
#include "node/process/version.h"

namespace slotmesh::admin {
namespace {

constexpr char kFooter[] = R"(
Name a member by HOST:PORT (its client or TLS port), by its port or host alone, by its id, or by
the start of its id.
The secret comes from --secret-file, else SLOTMESH_SECRET, else the node itself (its
CONFIG GET cluster-secret).
These variables stand in for the options of the same name: SLOTMESH_NODE, SLOTMESH_USER,
SLOTMESH_PASSWORD, SLOTMESH_PASSWORD_FILE, SLOTMESH_SECRET, SLOTMESH_SECRET_FILE,
SLOTMESH_TLS (yes or no), SLOTMESH_TLS_CERT, SLOTMESH_TLS_KEY and SLOTMESH_TLS_CA.

Exit codes:
  0  done
  1  not done, or check found errors
  2  wrong arguments
  3  no node answered
  4  not let in: secret, password or certificates)";

// Shows a default as "=VALUE" with every version of CLI11. That of Debian 13 writes " [VALUE] ".
class HelpFormatter : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override {
    const std::string value = option->get_default_str();
    return absl::StrReplaceAll(CLI::Formatter::make_option_opts(option),
                               {{absl::StrCat(" [", value, "] "), absl::StrCat("=", value)}});
  }
};

// CLI::Range with a message that is the same in every version of CLI11.
template <typename T>
CLI::Validator InRange(T min, T max) {
  const CLI::Range range(min, max);
  const auto check = [=](std::string& input) {
    if (range(input).empty()) return std::string();
    return absl::StrCat("Value ", input, " not in range ", std::to_string(min), " to ",
                        std::to_string(max));
  };
  return CLI::Validator(check, range.get_description());
}

template <typename T>
CLI::Option* AddValue(const Option& option, T* value, CLI::App* app) {
  CLI::Option* const added = app->add_option(option.name, *value, option.help);
  if constexpr (std::is_arithmetic_v<T>) {
    if (const auto& range = option.range) {
      added->check(InRange(static_cast<T>(range->min), static_cast<T>(range->max)));
    }
  }
  return added;
}

CLI::Option* AddValue(const Option& option, bool* value, CLI::App* app) {
  if (value == nullptr) return app->add_flag(option.name)->description(option.help);
  return app->add_flag(option.name, *value, option.help);
}

void AddOption(const Option& option, CLI::App* app) {
  CLI::Option* const added =
      std::visit([&](auto* value) { return AddValue(option, value, app); }, option.value);
  if (option.required) added->required();
  if (option.non_negative) added->check(CLI::NonNegativeNumber);
  if (option.non_empty)
    added->check(
        [](const std::string& value) { return value.empty() ? "the value is empty" : ""; });
  if (option.shows_default) added->capture_default_str();
  if (option.comma_separated) added->delimiter(',');
  if (option.comma_separated && std::holds_alternative<std::string*>(option.value))
    added->join(',');
  if (!option.choices.empty()) added->check(CLI::IsMember(option.choices));
  if (option.one_value_each) added->allow_extra_args(false);
  if (!option.needs.empty()) added->needs(app->get_option(option.needs));
  if (!option.excludes.empty()) added->excludes(app->get_option(option.excludes));
}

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

class Cli {
 public:
  explicit Cli(const CliEnvironment& environment)
      : environment_(environment), commands_(AllCommands(environment)) {
    app_.formatter(std::make_shared<HelpFormatter>());
    app_.footer(kFooter);
    app_.require_subcommand(1);
    app_.fallthrough();
    app_.set_version_flag("--version", std::string(node::kVersion), "Print the version and exit");
    for (const Option& option : global_options_) AddOption(option, &app_);
    for (const Subcommand& subcommand : commands_) Add(subcommand, &app_);
  }

  int Run(const std::vector<std::string>& arguments) {
    ScannedArguments scanned = ScanArguments(arguments, global_options_, commands_);
    Invocation cli{.connect = global_.connect, .environment = environment_, .json = scanned.json};
    // CLI11 reads a vector from its end.
    std::reverse(scanned.for_parser.begin(), scanned.for_parser.end());
    try {
      app_.parse(scanned.for_parser);
    } catch (const CLI::CallForHelp&) {
      environment_.out(cli.json ? FieldsJson({{"help", HelpOf()}})
                                : Wrapped(HelpOf(), cli.terminal_width()));
      return kExitOk;
    } catch (const CLI::CallForVersion&) {
      environment_.out(VersionOutput(cli.json));
      return kExitOk;
    } catch (const CLI::ParseError& error) {
      const std::vector<std::string> unknown = app_.remaining();
      const std::string what = unknown.empty()
                                   ? error.what()
                                   : absl::StrCat("there is no command or option ", unknown[0]);
      return cli.Fail(
          WithAdvice(absl::InvalidArgumentError(what), "slotmesh --help shows what there is."));
    }
    if (scanned.verbatim_option != nullptr) {
      *std::get<std::vector<std::string>*>(scanned.verbatim_option->value) = scanned.verbatim;
    }
    cli.json = global_.output == "json";
    global_.connect.node_given = app_.count("--node") > 0;
    const absl::Status completed = CompleteOptions(global_.profile, environment_, &global_.connect);
    return completed.ok() ? chosen_(cli) : cli.Fail(completed);
  }

 private:
  // Run() calls `action` after parsing, if the arguments name `subcommand`.
  void On(CLI::App* subcommand, Action action) {
    subcommand->callback([this, action = std::move(action)] {
      if (chosen_ == nullptr) chosen_ = action;  // An inner subcommand comes first.
    });
  }

  // The help of the subcommand that was asked about.
  std::string HelpOf() {
    CLI::App* app = &app_;
    std::string before;
    while (!app->get_subcommands().empty()) {
      before += (before.empty() ? "" : " ") + app->get_name();
      app = app->get_subcommands()[0];
      app->footer(
          "\nslotmesh --help shows the options that all commands take, and the exit codes.");
    }
    return app->help(before);
  }

  void Add(const Subcommand& subcommand, CLI::App* parent) {
    CLI::App* const app = parent->add_subcommand(subcommand.name, subcommand.summary);
    for (const Option& option : subcommand.options) AddOption(option, app);
    if (subcommand.action != nullptr) On(app, subcommand.action);
    if (subcommand.subcommands.empty()) return;
    app->require_subcommand(subcommand.action == nullptr ? 1 : 0, 1);
    for (const Subcommand& inner : subcommand.subcommands) Add(inner, app);
  }

  const CliEnvironment& environment_;
  const std::vector<Subcommand> commands_;  // Owns the values that app_ parses into.
  GlobalArguments global_;
  const std::vector<Option> global_options_ = GlobalOptions(&global_);
  CLI::App app_{"Forms, watches and changes slotmesh clusters.", "slotmesh"};
  Action chosen_;
};

}  // namespace

int RunCli(const std::vector<std::string>& arguments, const CliEnvironment& environment) {
  return Cli(environment).Run(arguments);
}

}  // namespace slotmesh::admin
