// `slotmesh machine stop`: stops this machine's nodes while the cluster goes on serving.
//
// It claims all of them together (stop_claim.h), hands each primary's shard to another machine, and
// stops the ledger's leader last. A machine that has all members stops at once. Blocks.
#ifndef SLOTMESH_ADMIN_CLI_SETUP_MACHINE_STOP_H_
#define SLOTMESH_ADMIN_CLI_SETUP_MACHINE_STOP_H_

#include <string>

#include "absl/time/time.h"
#include "admin/cli/invocation.h"

namespace slotmesh::admin {

struct MachineStopArguments {
  bool force = false;
  absl::Duration wait = absl::Seconds(10);  // Until the cluster can spare the machine.
  std::string directory;
};

// Returns the exit code.
int MachineStop(const Invocation& cli, const MachineStopArguments& args);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SETUP_MACHINE_STOP_H_
