// Writes the help from the declarations of the subcommands. Pure functions.
//
// bazel/packaging/manual.py and e2e/promises/surface.py read this text. They expect a list's items
// to be indented by two blanks, and the heading of a list of subcommands to end in "commands:".
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_HELP_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_HELP_H_

#include <string>

#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

// Shows the options' current values as defaults. Long lines are not wrapped.
std::string HelpText(const CommandPath& path);

// Such as "slotmesh dev up".
std::string CommandName(const CommandPath& path);
// The subcommands of `command` below their headings. An empty line precedes each heading.
std::string CommandLists(const Subcommand& command);
// Such as "-f, --follow", "--to MEMBER" or "NODES...".
std::string OptionTerm(const Option& option);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_HELP_H_
