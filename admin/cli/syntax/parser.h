// Reads the program's arguments into the values that the declared options point to.
//
// CLI11 assigns the words to subcommands and options. The checks and messages are our own, so that
// they are the same with every version of CLI11. The results point into the declarations.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_PARSER_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_PARSER_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

struct ParsedArguments {
  enum class Request : uint8_t { kRun, kHelp, kVersion };

  absl::Status status;  // INVALID_ARGUMENT with advice, if the arguments are wrong.
  Request request = Request::kRun;
  CommandPath path;             // With kRun and no error, the last command has an action.
  std::set<std::string> given;  // The long names of the given options.
  bool json = false;            // The user wants JSON. It is known after an error too.
};

// `arguments` lack the program's name. With --help, all options but flags keep their defaults.
ParsedArguments ParseArguments(const Subcommand& tool, const std::vector<std::string>& arguments);

// Finds the subcommand that `names` lead to, such as {"dev", "up"}.
absl::StatusOr<CommandPath> FindCommand(const Subcommand& tool,
                                        const std::vector<std::string>& names);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_PARSER_H_
