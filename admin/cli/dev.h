// A cluster on this machine for trying things out: `slotmesh dev up` and `slotmesh dev down`.
//
// Everything lives in one directory: for each node DIR/PORT with its data, node.log and node.pid.
// Running `up` again finds what runs and starts what does not; `down` stops the processes and keeps
// the data.
#ifndef SLOTMESH_ADMIN_CLI_DEV_H_
#define SLOTMESH_ADMIN_CLI_DEV_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/resp/locate.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

inline constexpr absl::Duration kDevStartTimeout = absl::Seconds(30);
inline constexpr absl::Duration kDevStopTimeout = absl::Seconds(20);

struct DevOptions {
  int primaries = 3;
  int replicas = 0;  // Of each primary.
  int port = 7000;
  std::string directory;      // Empty: DefaultDevDirectory().
  std::string server_binary;  // Empty: found.
  bool wipe = false;          // down: removes the data too.
  bool dry_run = false;       // Changes and prints nothing, and returns only the steps.
  std::vector<std::string> server_arguments;
  ClientLogin login;  // For nodes whose arguments set a password.
};

// $XDG_STATE_HOME/slotmesh/dev, or ~/.local/state/slotmesh/dev.
std::string DefaultDevDirectory(const CliEnvironment& environment);

struct DevCluster {
  std::string directory;
  std::vector<std::string> nodes;  // Addresses of the nodes that run (up) or were stopped (down).
  std::vector<std::string> single_ports;  // Their addresses for clients without cluster support.
  std::vector<std::string> steps;         // Of a dry run, as in DryRun.
};

// Both print their result for people.
absl::StatusOr<DevCluster> DevUp(const DevOptions& options, const CliEnvironment& environment);
absl::StatusOr<DevCluster> DevDown(const DevOptions& options, const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_DEV_H_
