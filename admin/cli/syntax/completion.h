// Writes the completion script for a shell from the declarations of the subcommands.
//
// The script completes subcommands, options, fixed values and file names by itself. For other names
// it runs `slotmesh completion --list` with the connection options typed so far. Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_COMPLETION_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_COMPLETION_H_

#include <string>
#include <vector>

#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

// `shell` is "bash" or "zsh" (which runs the bash script through bashcompinit).
std::string CompletionScript(const std::vector<Option>& global_options,
                             const std::vector<Subcommand>& commands, const std::string& shell);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_COMPLETION_H_
