#include "admin/cli/arguments.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace slotmesh::admin {
namespace {

bool TakesValue(const std::vector<Option>& options, const std::string& word) {
  return std::any_of(options.begin(), options.end(), [&](const Option& option) {
    const std::vector<std::string> names = option.names();
    return !option.is_flag() && std::find(names.begin(), names.end(), word) != names.end();
  });
}

// An unknown long option counts, so that a mistyped one is refused instead of sent to a node.
bool IsOption(const std::string& word) {
  if (word.size() > 2 && word.starts_with("--")) return absl::ascii_isalpha(word[2]);
  return word == "-h" || word == "-o" || word == "-ojson" || word == "-otable";
}

// A verbatim option is the last option of its subcommand.
const Option* VerbatimOptionOf(const std::vector<Subcommand>& commands, const std::string& name) {
  for (const Subcommand& command : commands) {
    if (command.name != name || command.options.empty()) continue;
    if (command.options.back().verbatim) return &command.options.back();
  }
  return nullptr;
}

}  // namespace

ScannedArguments ScanArguments(const std::vector<std::string>& arguments,
                               const std::vector<Option>& global_options,
                               const std::vector<Subcommand>& commands) {
  // The subcommand's name and its first positional argument precede the verbatim words.
  constexpr int kWordsBeforeVerbatim = 2;
  ScannedArguments scanned;
  int words = 0;
  bool options_ended = false;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (!options_ended && word == "--") {
      options_ended = true;
      if (scanned.verbatim_option == nullptr) scanned.for_parser.push_back(word);
    } else if (!options_ended && IsOption(word)) {
      scanned.for_parser.push_back(word);
      scanned.json = scanned.json || word == "-ojson" || word == "--output=json";
      if (!TakesValue(global_options, word) || ++i == arguments.size()) continue;
      scanned.for_parser.push_back(arguments[i]);
      if (word == "-o" || word == "--output") scanned.json = arguments[i] == "json";
    } else if (++words > kWordsBeforeVerbatim && scanned.verbatim_option != nullptr) {
      scanned.verbatim.push_back(word);
      scanned.for_parser.emplace_back("word");
    } else {
      if (words == 1) scanned.verbatim_option = VerbatimOptionOf(commands, word);
      scanned.for_parser.push_back(word);
    }
  }
  return scanned;
}

}  // namespace slotmesh::admin
