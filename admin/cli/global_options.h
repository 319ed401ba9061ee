// The options that every `slotmesh` subcommand takes.
#ifndef SLOTMESH_ADMIN_CLI_GLOBAL_OPTIONS_H_
#define SLOTMESH_ADMIN_CLI_GLOBAL_OPTIONS_H_

#include <string>
#include <vector>

#include "admin/cli/syntax/subcommand.h"
#include "admin/session/session.h"

namespace slotmesh::admin {

struct GlobalArguments {
  ConnectOptions connect;
  absl::Duration timeout = connect.timeout();
  std::string profile;
  std::string output = "table";
};

// The options point into `args`.
std::vector<Option> GlobalOptions(GlobalArguments* args);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_GLOBAL_OPTIONS_H_
