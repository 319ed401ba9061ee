#include "admin/cli/syntax/arguments.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace slotmesh::admin {
namespace {

bool TakesValue(const std::vector<Option>& options, const std::string& word) {
  return std::any_of(options.begin(), options.end(), [&](const Option& option) {
    const std::vector<std::string> names = option.spellings();
    return !option.is_flag() && std::find(names.begin(), names.end(), word) != names.end();
  });
}

// An unknown long option counts, so that a mistyped one is refused instead of sent to a node.
bool IsOption(const std::string& word) {
  if (word.size() > 2 && word.starts_with("--")) return absl::ascii_isalpha(word[2]);
  return word == "-h" || word == "-o" || word == "-ojson" || word == "-otable";
}

}  // namespace

ScannedArguments ScanArguments(const std::vector<std::string>& arguments, const Subcommand& tool) {
  ScannedArguments scanned;
  const Subcommand* command = &tool;  // The innermost one so far.
  int positionals = 0;  // Of that subcommand. The first one precedes the verbatim words.
  bool options_ended = false;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (!options_ended && word == "--") {
      options_ended = true;
      if (scanned.verbatim_option == nullptr) scanned.for_parser.push_back(word);
    } else if (!options_ended && (IsOption(word) || (positionals == 0 && word.starts_with('-')))) {
      scanned.for_parser.push_back(word);
      scanned.json = scanned.json || word == "-ojson" || word == "--output=json";
      const bool takes_value =
          TakesValue(tool.options, word) ||
          (scanned.verbatim_option != nullptr && TakesValue(command->options, word));
      if (!takes_value || ++i == arguments.size()) continue;
      scanned.for_parser.push_back(arguments[i]);
      if (word == "-o" || word == "--output") scanned.json = arguments[i] == "json";
    } else if (scanned.verbatim_option != nullptr && ++positionals > 1) {
      scanned.verbatim.push_back(word);
      scanned.for_parser.emplace_back("word");
    } else {
      scanned.for_parser.push_back(word);
      const Subcommand* const inner = command->Find(word);
      if (inner == nullptr) continue;
      command = inner;
      if (!inner->options.empty() && inner->options.back().verbatim)
        scanned.verbatim_option = &inner->options.back();
    }
  }
  return scanned;
}

}  // namespace slotmesh::admin
