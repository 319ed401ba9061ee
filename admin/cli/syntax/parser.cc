#include "admin/cli/syntax/parser.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "admin/cli/syntax/arguments.h"
#include "admin/cli/syntax/help.h"
#include "admin/cli/syntax/option_value.h"
#include "admin/cli/syntax/typos.h"
#include "admin/session/advice.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

absl::Status UsageError(const std::string& message, const std::string& advice = "") {
  return WithAdvice(absl::InvalidArgumentError(message), advice);
}

absl::Status PointingToHelp(const absl::Status& error, const CommandPath& path) {
  const std::string advice = AdviceOf(error);
  return WithAdvice(error, absl::StrCat(advice, advice.empty() ? "" : "\n", "Run '",
                                        CommandName(path), " --help' for usage."));
}

// CLI11 gives a flag without a value as "true". A flag also takes the spellings of a boolean.
absl::Status StoreChoices(const Option& option, const std::vector<std::string>& words) {
  for (const std::string& word : words) {
    std::vector<std::string> chosen = absl::StrSplit(word, ',');
    if (bool all = false; absl::SimpleAtob(word, &all))
      chosen = all ? option.choices : std::vector<std::string>();
    for (const std::string& choice : chosen) RETURN_IF_ERROR(StoreValue(option, choice));
  }
  return absl::OkStatus();
}

// The words of redis-cli --cluster, and the subcommands that do their jobs.
constexpr std::pair<std::string_view, std::string_view> kCounterparts[] = {
    {"del-node", "remove-node"},
    {"fix", "check"},
    {"info", "status"},
    {"set-timeout", "config set"}};

absl::Status UnknownCommand(const Subcommand& parent, const std::string& word) {
  std::vector<std::string> known;
  for (const Subcommand& command : parent.subcommands) {
    known.push_back(command.name);
    for (const Subcommand& inner : command.subcommands)
      known.push_back(absl::StrCat(command.name, " ", inner.name));
  }
  std::string advice = DidYouMean(word, known);
  for (const auto& [theirs, ours] : kCounterparts) {
    if (word == theirs && std::ranges::contains(known, ours))
      advice = StrCat("For ", theirs, " of redis-cli --cluster, use slotmesh ", ours, ".");
  }
  return UsageError("there is no command " + QuotedArgument(word), advice);
}

absl::Status UnknownOption(const CommandPath& path, const std::string& word) {
  std::set<std::string> known = {"--help", "--version"};
  for (const Subcommand* const command : path) {
    for (const Option& option : command->options) {
      if (!option.is_positional()) known.insert(DisplayName(option));
    }
  }
  // The message leaves out an attached value, which may be a password.
  const std::string typed = word.substr(0, word.find('='));
  const std::string name = typed.starts_with("--") ? typed : typed.substr(0, 2);
  if (known.contains(name))
    return UsageError(absl::StrCat(name, " belongs after '", path.back()->name, "'"));
  return UsageError("there is no option " + PrintableText(name),
                    DidYouMean(typed, {known.begin(), known.end()}));
}

class ArgumentParser {
 public:
  ArgumentParser(const Subcommand& tool, const std::vector<std::string>& arguments)
      : scanned_(ScanArguments(arguments, tool)), parsed_{.path = {&tool}, .json = scanned_.json} {
    app_.fallthrough();
    app_.set_help_flag();  // Removes that of CLI11.
    app_.add_flag("-h,--help");
    app_.add_flag("--version");
    Declare(tool, &app_);
  }

  ParsedArguments Parse() {
    const absl::Status assigned = AssignWords();
    for (const CLI::App* app = &app_; !app->get_subcommands().empty();) {
      app = app->get_subcommands()[0];
      parsed_.path.push_back(parsed_.path.back()->Find(app->get_name()));
    }
    if (app_.count("--version") > 0) {
      parsed_.request = ParsedArguments::Request::kVersion;
    } else if (app_.count("--help") > 0) {
      parsed_.request = ParsedArguments::Request::kHelp;
    } else if (const absl::Status status = CheckAndStore(assigned); !status.ok()) {
      parsed_.status = PointingToHelp(status, parsed_.path);
    }
    return parsed_;
  }

 private:
  void Declare(const Subcommand& command, CLI::App* app) {
    for (const Option& option : command.options) declared_[&option] = Declare(option, app);
    if (!command.subcommands.empty()) app->require_subcommand(0, 1);
    for (const Subcommand& inner : command.subcommands)
      Declare(inner, app->add_subcommand(inner.name));
  }

  static const CLI::Option* Declare(const Option& option, CLI::App* app) {
    const std::string names = absl::StrJoin(option.spellings(), ",");
    if (option.optional_value) return app->add_flag(names);
    if (bool* const* const flag = std::get_if<bool*>(&option.value))
      return *flag == nullptr ? app->add_flag(names) : app->add_flag(names, **flag);
    // CLI11 keeps a list option from taking the word that a required argument needs.
    CLI::Option* const added = app->add_option(names)->take_all()->required(option.required);
    if (option.is_list()) added->expected(1, -1)->allow_extra_args(!option.one_value_each);
    if (option.comma_separated) added->delimiter(',');
    return added;
  }

  absl::Status AssignWords() {
    const std::vector<std::string>& words = scanned_.for_parser;
    std::vector<std::string> reversed(words.rbegin(), words.rend());  // CLI11 reads from the end.
    try {
      app_.parse(reversed);
    } catch (const CLI::ArgumentMismatch&) {
      return UsageError(PrintableText(words.back()) + " needs a value");
    } catch (const CLI::RequiredError&) {
      return absl::OkStatus();  // Store() reports it.
    } catch (const CLI::ParseError& error) {
      return UsageError(PrintableText(error.what()));
    }
    return absl::OkStatus();
  }

  // An unknown word comes first, because it often causes the other errors.
  absl::Status CheckAndStore(const absl::Status& assigned) {
    const Subcommand& chosen = *parsed_.path.back();
    for (const std::string& word : app_.remaining(/*recurse=*/true)) {
      if (word == "--") continue;
      if (word.starts_with('-')) return UnknownOption(parsed_.path, word);
      if (!chosen.subcommands.empty()) return UnknownCommand(chosen, word);
      return UsageError("unexpected argument " + QuotedArgument(word));
    }
    RETURN_IF_ERROR(assigned);
    if (chosen.action == nullptr) return UsageError("a command is required", CommandLists(chosen));
    for (const Subcommand* const command : parsed_.path) {
      for (const Option& option : command->options) RETURN_IF_ERROR(Store(option));
      for (const Option& option : command->options) RETURN_IF_ERROR(CheckCombination(option));
    }
    return absl::OkStatus();
  }

  absl::Status Store(const Option& option) {
    const std::string name = DisplayName(option);
    std::vector<std::string> words =
        option.verbatim ? scanned_.verbatim : declared_.at(&option)->results();
    if (words.empty())
      return option.required ? UsageError(name + " is required") : absl::OkStatus();
    parsed_.given.insert(name);
    // CLI11 takes "--name=" for the plain flag, but it rather comes from an unset shell variable.
    if (option.optional_value && std::ranges::contains(scanned_.for_parser, name + "="))
      return UsageError(name + ": the value is empty");
    if (option.optional_value) return StoreChoices(option, words);
    if (option.is_flag()) return absl::OkStatus();
    if (option.is_list()) {
      std::get<std::vector<std::string>*>(option.value)->clear();
    } else if (option.comma_separated) {
      words = {absl::StrJoin(words, ",")};
    } else if (words.size() > 1) {
      return UsageError(name + " is given more than once");
    }
    for (const std::string& word : words) RETURN_IF_ERROR(StoreValue(option, word));
    return absl::OkStatus();
  }

  absl::Status CheckCombination(const Option& option) const {
    if (declared_.at(&option)->empty()) return absl::OkStatus();
    if (!option.needs.empty() && !parsed_.given.contains(option.needs))
      return UsageError(absl::StrCat(DisplayName(option), " needs ", option.needs));
    if (parsed_.given.contains(option.excludes))
      return UsageError(absl::StrCat(DisplayName(option), " excludes ", option.excludes));
    return absl::OkStatus();
  }

  const ScannedArguments scanned_;
  ParsedArguments parsed_;
  CLI::App app_{"", "slotmesh"};
  std::map<const Option*, const CLI::Option*> declared_;
};

}  // namespace

ParsedArguments ParseArguments(const Subcommand& tool, const std::vector<std::string>& arguments) {
  return ArgumentParser(tool, arguments).Parse();
}

absl::StatusOr<CommandPath> FindCommand(const Subcommand& tool,
                                        const std::vector<std::string>& names) {
  CommandPath path = {&tool};
  for (const std::string& name : names) {
    const Subcommand* const inner = path.back()->Find(name);
    if (inner == nullptr) return PointingToHelp(UnknownCommand(*path.back(), name), path);
    path.push_back(inner);
  }
  return path;
}

}  // namespace slotmesh::admin
