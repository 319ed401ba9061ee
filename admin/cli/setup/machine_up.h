// `slotmesh machine up`: installs a bundle, starts this machine's nodes, and lets new ones join.
//
// Every check precedes the first change. A repeated call completes an interrupted one. Blocks.
#ifndef SLOTMESH_ADMIN_CLI_SETUP_MACHINE_UP_H_
#define SLOTMESH_ADMIN_CLI_SETUP_MACHINE_UP_H_

#include <string>

#include "admin/cli/invocation.h"

namespace slotmesh::admin {

struct MachineUpArguments {
  std::string bundle;  // A path, "-" for standard input, or empty.
  int nodes = 0;       // 0 if it is not given.
  int port = 0;        // The same.
  std::string memory;
  bool no_join = false;
  std::string directory;
  std::string server_binary;
};

// Returns the exit code.
int MachineUp(const Invocation& cli, const MachineUpArguments& args);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SETUP_MACHINE_UP_H_
