// Decides an operator's request that a primary serve its slots without their data (SAFETY 14).
//
// If such a primary serves, its replicas discard their keys. Unless the operator accepts that loss,
// a replica that has keys therefore gets the shard instead. Pure functions.
#ifndef SLOTMESH_NODE_MEMBER_ACCEPT_EMPTY_H_
#define SLOTMESH_NODE_MEMBER_ACCEPT_EMPTY_H_

#include <cstdint>
#include <optional>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/cluster/link/control_link.h"
#include "slots/ids.h"
#include "slots/ledger/entry.h"

namespace slotmesh::node {

// False while a restarted node lacks the current map, or does not know what a replica holds.
bool KnowsItsReplicas(const ClusterPicture& picture, const ledger::NodeBoot& self);

struct AcceptEmptyRequest {
  slots::NodeId self;
  bool loading = false;  // This node is loading its files.
  bool accept_data_loss = false;
  // Returns the number of keys in a member's health report, if one has arrived.
  absl::FunctionRef<std::optional<uint64_t>(const slots::NodeId&)> reported_keys;
};

// With neither, the node leaves its shard to a replica that the ledger's leader promotes.
struct AcceptEmptyDecision {
  bool accepts_data = false;                        // The caller calls ControlLink::AcceptData.
  std::optional<ledger::PrimaryChanged> promotion;  // The caller proposes it.
};

// FAILED_PRECONDITION if a replica that cannot take over now may hold keys, unless the request
// accepts their loss.
absl::StatusOr<AcceptEmptyDecision> DecideAcceptEmpty(const ClusterPicture& picture,
                                                      const AcceptEmptyRequest& request);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_ACCEPT_EMPTY_H_
