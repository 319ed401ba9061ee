// The declaration of one `slotmesh` subcommand: its name, its options and its action.
//
// Declarations are plain data. Only parser.cc includes CLI11, which is slow to compile.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_SUBCOMMAND_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_SUBCOMMAND_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_split.h"
#include "absl/time/time.h"

namespace slotmesh::admin {

struct Invocation;

// The kind of an option's value. The help and a shell's completion follow from it.
enum class Completes : uint8_t {
  kNothing,
  kFile,
  kDirectory,
  kMember,
  kAddress,  // A node that is not a member yet.
  kUser,
  kSetting,
  kProfile,
};

struct Option {
  struct Range {
    double min = 0;
    double max = 0;  // Inclusive.
  };

  std::string name;  // "--count", "-f,--follow", or "member" for a positional argument.
  // Where the parser stores the value. A bool makes the option a flag. A null bool, the default,
  // makes it a flag that is accepted and ignored.
  std::variant<bool*, int*, double*, absl::Duration*, std::string*, std::vector<std::string>*>
      value;
  std::string help;
  std::string value_name;  // The value's placeholder in the help. Empty: derived from its kind.
  std::string old_name;    // A released spelling that stays accepted.
  bool required = false;
  std::optional<Range> range;        // For numbers, and for durations in seconds.
  bool non_negative = false;         // For numbers.
  bool non_empty = false;            // For strings, where an unset shell variable would do harm.
  bool shows_default = false;        // The help shows the initial value.
  bool comma_separated = false;      // For lists: "a,b" is two values.
  bool one_value_each = false;       // For lists: each occurrence of the option takes one value.
  std::string needs;                 // Another option that must be given with this one.
  std::string excludes;              // Another option that must not be given with this one.
  std::vector<std::string> choices;  // For strings: the only values that are accepted.
  Completes completes = Completes::kNothing;
  // For a list that is the last option and the second positional argument: its words reach the
  // action unchanged, even if they start with a dash.
  bool verbatim = false;
  // For a list with `choices`: the option alone stands for all of them, and takes no further word.
  // "--name=a,b" gives only some.
  bool optional_value = false;

  std::vector<std::string> names() const { return absl::StrSplit(name, ','); }
  bool is_flag() const { return optional_value || std::holds_alternative<bool*>(value); }
  bool is_list() const { return std::holds_alternative<std::vector<std::string>*>(value); }
  bool is_positional() const { return !name.starts_with('-'); }
  // names() and the old name.
  std::vector<std::string> spellings() const {
    return absl::StrSplit(name + "," + old_name, ',', absl::SkipEmpty());
  }
};

struct Example {
  std::string purpose;
  std::string arguments;  // What follows the program's name, as typed in a shell.
};

// Prints the subcommand's result and returns its ExitCode.
using Action = std::function<int(const Invocation&)>;

// Has an action, or subcommands of its own, such as `dev` with `up` and `down`. With both, the
// action runs if no subcommand is named.
struct Subcommand {
  std::string name;
  std::string summary;
  std::vector<Example> examples;
  std::vector<Option> options;
  Action action;
  std::vector<Subcommand> subcommands;
  bool read_only = false;  // It changes nothing. All other subcommands accept --yes.
  bool offline = false;    // It ignores profiles and variables, so it works while those are wrong.
  std::string group;       // The task under which its parent's help lists it.
  std::string remarks;     // The help prints these lines after the options.

  // Null if there is no such subcommand directly below this one.
  const Subcommand* Find(const std::string& inner) const {
    const auto found = std::ranges::find(subcommands, inner, &Subcommand::name);
    return found == subcommands.end() ? nullptr : &*found;
  }
};

// The program's declaration, and then each nested subcommand down to one of them. Never empty.
using CommandPath = std::vector<const Subcommand*>;

// Returns an action that calls `run` with the parsed `arguments`. The action keeps `arguments`
// alive, so the options of the same subcommand may point into it.
template <typename Arguments>
Action WithArguments(int (*run)(const Invocation&, const Arguments&),
                     std::shared_ptr<Arguments> arguments) {
  return [run, arguments = std::move(arguments)](const Invocation& cli) {
    return run(cli, *arguments);
  };
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_SUBCOMMAND_H_
