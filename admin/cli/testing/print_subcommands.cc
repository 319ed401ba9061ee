// Prints the subcommands and options of `slotmesh` as JSON, from which bazel/reference writes the
// tool's page of reference.
#include <exception>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"
#include "admin/cli/syntax/help.h"
#include "admin/cli/syntax/option_value.h"

namespace slotmesh::admin {
namespace {

using Json = nlohmann::json;

Json OptionRow(const Option& option) {
  constexpr double kUnbounded = 1e6;  // A bound from here on only keeps nonsense out.
  return {{"term", OptionTerm(option)},
          {"help", option.help},
          {"positional", option.is_positional()},
          {"ignored",
           option.is_flag() && !option.optional_value && std::get<bool*>(option.value) == nullptr},
          {"default", option.shows_default ? ValueText(option) : ""},
          {"required", option.required},
          {"bounds", option.range && option.range->max < kUnbounded ? BoundsText(option) : ""},
          {"also", option.old_name},
          {"choices", option.optional_value ? std::vector<std::string>() : option.choices},
          {"needs", option.needs},
          {"excludes", option.excludes}};
}

Json SubcommandRow(const Subcommand& command) {
  Json row = {{"name", command.name},
              {"summary", command.summary},
              {"group", command.group},
              {"remarks", command.remarks},
              {"examples", Json::array()},
              {"options", Json::array()},
              {"runs", command.action != nullptr},
              {"subcommands", Json::array()}};
  for (const Example& example : command.examples)
    row["examples"].push_back(Json::array({example.purpose, example.arguments}));
  for (const Option& option : command.options) row["options"].push_back(OptionRow(option));
  for (const Subcommand& inner : command.subcommands) {
    row["subcommands"].push_back(SubcommandRow(inner));
  }
  return row;
}

void PrintSubcommands() {
  // The defaults in the text must not name the builder's home folder.
  const auto getenv = [](const char* name) -> std::optional<std::string> {
    return std::string_view(name) == "HOME" ? std::optional("~") : std::nullopt;
  };
  GlobalArguments global;
  std::cout << SubcommandRow(ToolCommand(&global, {.getenv = getenv}));
}

}  // namespace
}  // namespace slotmesh::admin

int main() {
  try {
    slotmesh::admin::PrintSubcommands();
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    return 1;
  }
}
