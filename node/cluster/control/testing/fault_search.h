// One run of the search for faults that stop a cluster or lose its writes. For tests.
//
// The seed chooses the cluster's size and one or two faults. Clients write in synced mode
// throughout. Besides the invariants of ControlSim, the run checks that
//   - every shard serves wherever "What a cluster survives" in docs/concepts/failover.md says so,
//   - no role changes once the cluster has adapted to a fault,
//   - `recover-quorum` refuses on a member with a wrong secret,
//   - all members agree after the faults end, and no acknowledged write is lost.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_FAULT_SEARCH_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_FAULT_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace slotmesh::node {

enum class SearchedFault : uint8_t {
  kLeaderLink,   // Between the ledger's leader and another member, in one direction or both.
  kAnyLink,      // The same between any two members.
  kManyLinks,    // Any set of one-way links.
  kPrimaries,    // The largest minority of the primaries dies.
  kReplicas,     // All replicas die.
  kDuplicate,    // A member's old folder starts on another host.
  kRollback,     // A member restarts on its old folder.
  kWrongSecret,  // A member restarts with another secret, and an operator recovers the quorum
                 // there.
  kStuckEngine,  // A member's engine hangs.
  kSlowDisks,    // Each sync of each member takes up to 2 s.
  kHangingDisk,  // The syncs of the leader or of another member never end.
  kFullDisk,     // Its disk takes no more bytes.
  kStarved,      // The leader, another member or all run a tenth of the time.
  kLast = kStarved,
};

struct FaultSearchOptions {
  uint64_t seed = 1;
  int shards = 0;                     // 0: the seed chooses.
  std::vector<SearchedFault> faults;  // Empty: the seed chooses.
  size_t fixed_voters = 0;            // The directive cluster-voters.
  bool old_protocol = false;          // The members speak protocol 3.
};

struct FaultSearchResult {
  absl::Status status;
  std::string story;  // The faults and the members' logs. Empty if the status is OK.
  uint64_t acknowledged = 0;
};

FaultSearchResult SearchFaults(const FaultSearchOptions& options);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_FAULT_SEARCH_H_
