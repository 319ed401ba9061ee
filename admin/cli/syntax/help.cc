#include "admin/cli/syntax/help.h"

#include <algorithm>
#include <cstddef>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/cli/syntax/option_value.h"
#include "admin/cli/syntax/typos.h"

namespace slotmesh::admin {
namespace {

// The description of a longer term starts on the next line.
constexpr size_t kTermWidthMax = 26;

struct HelpItem {
  std::string heading;
  std::string term;
  std::string description;
};

// Aligns all descriptions in one column. REQUIRES: the items of a heading are adjacent.
std::string HelpLists(const std::vector<HelpItem>& items) {
  size_t width = 0;
  for (const HelpItem& item : items) {
    if (item.term.size() <= kTermWidthMax) width = std::max(width, item.term.size());
  }
  std::string text;
  std::string heading;
  for (const HelpItem& item : items) {
    if (item.heading != heading) absl::StrAppend(&text, "\n", item.heading, ":\n");
    heading = item.heading;
    const bool fits = item.term.size() <= width;
    if (!fits) absl::StrAppend(&text, "  ", item.term, "\n");
    absl::StrAppendFormat(&text, "  %-*s  %s\n", static_cast<int>(width), fits ? item.term : "",
                          item.description);
  }
  return text;
}

std::string Placeholder(const Option& option) {
  if (!option.value_name.empty()) return option.value_name;
  if (!option.choices.empty()) return absl::StrJoin(option.choices, "|");
  switch (option.completes) {
    case Completes::kFile:
      return "FILE";
    case Completes::kDirectory:
      return "DIR";
    case Completes::kMember:
      return "MEMBER";
    case Completes::kAddress:
      return "HOST:PORT";
    case Completes::kUser:
      return "USER";
    case Completes::kSetting:
      return "SETTING";
    case Completes::kProfile:
      return "NAME";
    case Completes::kNothing:
      break;
  }
  if (std::holds_alternative<int*>(option.value)) return "N";
  if (std::holds_alternative<double*>(option.value)) return "NUMBER";
  return std::holds_alternative<absl::Duration*>(option.value) ? "DURATION" : "TEXT";
}

std::string OptionDescription(const Option& option) {
  std::string text = option.help;
  // The help of an optional value names the choices that matter.
  if (!option.choices.empty() && !option.optional_value &&
      (option.is_positional() || !option.value_name.empty()))
    absl::StrAppend(&text, ": ", Alternatives(option.choices));
  std::vector<std::string> notes;
  if (option.shows_default && !ValueText(option).empty())
    notes.push_back("default: " + ValueText(option));
  if (!option.needs.empty()) notes.push_back("needs " + option.needs);
  if (!option.old_name.empty()) notes.push_back("also " + option.old_name);
  return notes.empty() ? text : absl::StrCat(text, " (", absl::StrJoin(notes, "; "), ")");
}

std::string UsageLines(const CommandPath& path) {
  const Subcommand& command = *path.back();
  std::string line = CommandName(path);
  if (!command.subcommands.empty()) line += command.action == nullptr ? " COMMAND" : " [COMMAND]";
  for (const Option& option : command.options) {
    if (option.required) {
      absl::StrAppend(&line, " ", OptionTerm(option));
    } else if (option.is_positional()) {
      absl::StrAppend(&line, " [", OptionTerm(option), "]");
    }
  }
  return absl::StrCat("\nUsage:\n  ", line, " [OPTIONS]\n");
}

std::string OptionLists(const CommandPath& path) {
  const std::string heading = path.size() == 1 ? "Global options" : "Options";
  std::vector<HelpItem> items;
  for (const Option& option : path.back()->options) {
    items.push_back({option.is_positional() ? "Arguments" : heading, OptionTerm(option),
                     OptionDescription(option)});
  }
  std::ranges::stable_sort(items, {}, &HelpItem::heading);
  items.push_back({heading, "-h, --help", "Show this help"});
  if (path.size() == 1) items.push_back({heading, "--version", "Show the version"});
  return HelpLists(items);
}

// A command without examples shows the first one of each of its subcommands.
std::string ExampleLines(const Subcommand& command) {
  std::vector<Example> examples = command.examples;
  for (const Subcommand& inner : command.subcommands) {
    if (command.examples.empty() && !inner.examples.empty()) examples.push_back(inner.examples[0]);
  }
  std::string text = examples.empty() ? "" : "\nExamples:";
  for (const Example& example : examples)
    absl::StrAppend(&text, "\n  # ", example.purpose, "\n  slotmesh ", example.arguments, "\n");
  return text;
}

}  // namespace

std::string HelpText(const CommandPath& path) {
  const Subcommand& command = *path.back();
  return absl::StrCat(command.summary, ".\n", UsageLines(path), CommandLists(command),
                      OptionLists(path), command.remarks, ExampleLines(command),
                      path.size() == 1
                          ? "\nRun 'slotmesh help COMMAND' for a command's options and examples.\n"
                          : "\nRun 'slotmesh help' for the global options and the exit codes.\n");
}

std::string CommandName(const CommandPath& path) {
  return absl::StrJoin(path, " ",
                       [](std::string* text, const Subcommand* one) { *text += one->name; });
}

std::string CommandLists(const Subcommand& command) {
  std::vector<HelpItem> items;
  items.reserve(command.subcommands.size());
  for (const Subcommand& inner : command.subcommands) {
    items.push_back(
        {inner.group.empty() ? "Commands" : inner.group + " commands", inner.name, inner.summary});
  }
  return HelpLists(items);
}

std::string OptionTerm(const Option& option) {
  const char* const more = option.is_list() && !option.one_value_each ? "..." : "";
  if (option.is_positional()) return DisplayName(option) + more;
  std::string term = absl::StrJoin(option.names(), ", ");
  if (option.optional_value) absl::StrAppend(&term, "[=", option.value_name, "]");
  if (!option.is_flag()) absl::StrAppend(&term, " ", Placeholder(option), more);
  return term;
}

}  // namespace slotmesh::admin
