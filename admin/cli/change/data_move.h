// The course that reshard, rebalance, drain and remove-node share: show the plan, ask, and run it.
#ifndef SLOTMESH_ADMIN_CLI_CHANGE_DATA_MOVE_H_
#define SLOTMESH_ADMIN_CLI_CHANGE_DATA_MOVE_H_

#include <string>

#include "admin/cli/invocation.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

struct DataMove {
  const AdminClient::Message& request;
  // The same request with its own field `dry_run`, for a member of an older release. May be null.
  const AdminClient::Message* plan_request = nullptr;
  bool asks = false;
  std::string question = {};  // Empty: whether to move what the plan moves.
  bool by_cpu = false;
  std::string newer_option = {};  // The option that a member of an older release does not know.
};

// True if a person would see a question, and could answer it.
bool IsInteractive(const Invocation& cli);

// Honours --dry-run. Blocks, and returns the exit code.
int RunDataMove(const Invocation& cli, const ClusterClient& cluster, const DataMove& move);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CHANGE_DATA_MOVE_H_
