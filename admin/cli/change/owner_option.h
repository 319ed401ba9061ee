// The options --owner and --user of `slotmesh database`.
//
// Everywhere else, --user is the login. Here it also is the released spelling of --owner.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_OWNER_OPTION_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_OWNER_OPTION_H_

#include <string>

#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

// Adds both options, and stores the owner in *owner before the action runs. Beside --owner, --user
// is the login. Alone, it is the owner, unless the password is that user's and not the login's: the
// subcommand then fails.
Subcommand WithOwner(Subcommand command, std::string* owner);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_OWNER_OPTION_H_
