#include "admin/cli/cli.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "admin/cli/commands.h"
#include "admin/cli/completion.h"
#include "admin/cli/subcommand.h"

namespace slotmesh::admin {
namespace {

constexpr char kFooter[] = R"(
Nodes are named by HOST:PORT (their client port), by id, or by the start of an id.
The secret comes from --secret-file, else SLOTMESH_SECRET, else the node itself (its
CONFIG GET cluster-secret).

Exit codes:
  0  done
  1  not done, or check found errors
  2  wrong arguments
  3  no node answered
  4  not let in: secret, password or certificates)";

template <typename T>
CLI::Option* AddValue(const Option& option, T* value, CLI::App* app) {
  CLI::Option* const added = app->add_option(option.name, *value, option.help);
  if constexpr (std::is_arithmetic_v<T>) {
    if (const auto& range = option.range) {
      added->check(CLI::Range(static_cast<T>(range->min), static_cast<T>(range->max)));
    }
  }
  return added;
}

CLI::Option* AddValue(const Option& option, bool* value, CLI::App* app) {
  return app->add_flag(option.name, *value, option.help);
}

void AddOption(const Option& option, CLI::App* app) {
  CLI::Option* const added =
      std::visit([&](auto* value) { return AddValue(option, value, app); }, option.value);
  if (option.required) added->required();
  if (option.non_negative) added->check(CLI::NonNegativeNumber);
  if (option.shows_default) added->capture_default_str();
  if (option.comma_separated) added->delimiter(',');
  if (option.one_value_each) added->allow_extra_args(false);
  if (!option.needs.empty()) added->needs(app->get_option(option.needs));
  if (!option.excludes.empty()) added->excludes(app->get_option(option.excludes));
}

class Cli {
 public:
  explicit Cli(const CliEnvironment& environment)
      : environment_(environment), groups_(CommandGroups(environment)) {
    app_.footer(kFooter);
    app_.require_subcommand(1);
    app_.fallthrough();
    AddConnectOptions();
    for (const std::vector<Subcommand>& group : groups_) {
      for (const Subcommand& subcommand : group) Add(subcommand, &app_);
    }
    AddCompletion();
  }

  int Run(std::vector<std::string> arguments) {
    std::reverse(arguments.begin(), arguments.end());  // CLI11 reads a vector from its end.
    try {
      app_.parse(arguments);
    } catch (const CLI::CallForHelp&) {
      environment_.out(HelpOf());
      return kExitOk;
    } catch (const CLI::ParseError& error) {
      const std::vector<std::string> unknown = app_.remaining();
      const std::string what = unknown.empty()
                                   ? error.what()
                                   : absl::StrCat("there is no command or option ", unknown[0]);
      environment_.err(
          absl::StrCat("slotmesh: ", what, "\nslotmesh --help shows what there is.\n"));
      return kExitUsage;
    }
    if (connect_.login.password.empty()) {
      connect_.login.password = environment_.getenv("SLOTMESH_PASSWORD").value_or("");
    }
    return chosen_({.connect = connect_, .environment = environment_, .json = output_ == "json"});
  }

 private:
  // Run() calls `action` after parsing, if the arguments name `subcommand`.
  void On(CLI::App* subcommand, Action action) {
    subcommand->callback([this, action = std::move(action)] { chosen_ = action; });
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

  void AddConnectOptions() {
    app_.add_option("--node", connect_.node, "Any member of the cluster, by its client port")
        ->capture_default_str();
    app_.add_option("-o,--output", output_, "table or json")
        ->check(CLI::IsMember({"table", "json"}))
        ->capture_default_str();
    app_.add_option("--secret-file", connect_.secret_file,
                    "File whose first line is the cluster's secret");
    app_.add_option("--secret", connect_.secret,
                    "The cluster's secret (other users can see it in the process list)");
    app_.add_option("--user", connect_.login.user, "User for the node's client port");
    app_.add_option("--password", connect_.login.password,
                    "Password for the node's client port (or SLOTMESH_PASSWORD)");
    app_.add_option("--bus", connect_.bus,
                    "The member's bus address, instead of asking its client port");
    app_.add_flag("--tls", connect_.tls, "The node's client port speaks TLS (tls-port)");
    app_.add_option("--tls-cert", connect_.tls_certificate_file,
                    "Certificate for the bus, and for --tls (PEM)");
    app_.add_option("--tls-key", connect_.tls_key_file, "Its key (PEM)");
    app_.add_option("--tls-ca", connect_.tls_ca_file,
                    "Certificate of the cluster's authority (PEM)");
    app_.add_option("--timeout", connect_.timeout_seconds, "Seconds to wait for a single answer")
        ->check(CLI::Range(0.1, 3600.0))
        ->capture_default_str();
  }

  void Add(const Subcommand& subcommand, CLI::App* parent) {
    CLI::App* const app = parent->add_subcommand(subcommand.name, subcommand.summary);
    for (const Option& option : subcommand.options) AddOption(option, app);
    if (subcommand.subcommands.empty()) return On(app, subcommand.action);
    app->require_subcommand(1);
    for (const Subcommand& inner : subcommand.subcommands) Add(inner, app);
  }

  // `completion` is in no group, because it reads the parser's own list of words.
  void AddCompletion() {
    CLI::App* const completion = app_.add_subcommand(
        "completion", "Print a shell's completion script: eval \"$(slotmesh completion bash)\"");
    completion->add_option("shell", shell_, "bash or zsh")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh"}));
    On(completion, [this](const Invocation&) {
      environment_.out(CompletionScript(Words(), shell_));
      return kExitOk;
    });
  }

  // Every subcommand ("", "status", "dev up") with the words that may follow it.
  std::vector<CompletionEntry> Words() { return WordsOf(&app_, ""); }
  std::vector<CompletionEntry> WordsOf(CLI::App* app, const std::string& name) {
    CompletionEntry entry{name, {}};
    std::vector<CompletionEntry> entries;
    for (CLI::App* const each : app->get_subcommands([](CLI::App*) { return true; })) {
      entry.words.push_back(each->get_name());
      const auto inner =
          WordsOf(each, name.empty() ? each->get_name() : name + " " + each->get_name());
      entries.insert(entries.end(), inner.begin(), inner.end());
    }
    for (const CLI::Option* const option : app->get_options()) {
      for (const std::string& word : option->get_lnames()) entry.words.push_back("--" + word);
    }
    if (name == "completion") entry.words = {"bash", "zsh"};
    entries.insert(entries.begin(), entry);
    return entries;
  }

  const CliEnvironment& environment_;
  const std::vector<std::vector<Subcommand>> groups_;  // Owns the values that app_ parses into.
  ConnectOptions connect_;
  std::string output_ = "table";
  std::string shell_;
  CLI::App app_{"Forms, watches and changes slotmesh clusters.", "slotmesh"};
  Action chosen_;
};

}  // namespace

int RunCli(std::vector<std::string> arguments, const CliEnvironment& environment) {
  return Cli(environment).Run(std::move(arguments));
}

}  // namespace slotmesh::admin
