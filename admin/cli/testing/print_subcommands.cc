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

#include "admin/cli/cli.h"
#include "admin/cli/commands.h"
#include "admin/cli/global_options.h"

namespace slotmesh::admin {
namespace {

using Json = nlohmann::json;

Json OptionRow(const Option& option) {
  const auto initial = [](const auto* value) { return value == nullptr ? Json() : Json(*value); };
  return {{"names", option.names()},
          {"help", option.help},
          {"value", std::visit(initial, option.value)},
          {"shows_default", option.shows_default},
          {"required", option.required},
          {"range", option.range ? Json{option.range->min, option.range->max} : Json()},
          {"choices", option.choices},
          {"needs", option.needs},
          {"excludes", option.excludes}};
}

Json SubcommandRow(const Subcommand& command) {
  Json row = {{"name", command.name},
              {"summary", command.summary},
              {"options", Json::array()},
              {"runs", command.action != nullptr},
              {"subcommands", Json::array()}};
  for (const Option& option : command.options) row["options"].push_back(OptionRow(option));
  for (const Subcommand& inner : command.subcommands) {
    row["subcommands"].push_back(SubcommandRow(inner));
  }
  return row;
}

int PrintSubcommands() {
  std::string help;
  // The defaults in the text must not name the builder's home folder.
  const auto getenv = [](const char* name) -> std::optional<std::string> {
    return std::string_view(name) == "HOME" ? std::optional("~") : std::nullopt;
  };
  const CliEnvironment environment{.out = [&help](const std::string& text) { help += text; },
                                   .getenv = getenv};
  const int code = RunCli({"--help"}, environment);
  GlobalArguments global;
  Json tool = SubcommandRow({.name = "slotmesh",
                             .options = GlobalOptions(&global),
                             .subcommands = AllCommands(environment)});
  tool["help"] = help;
  std::cout << tool;
  return code;
}

}  // namespace
}  // namespace slotmesh::admin

int main() {
  try {
    return slotmesh::admin::PrintSubcommands();
  } catch (const std::exception& error) {
    std::cerr << error.what() << "\n";
    return 1;
  }
}
