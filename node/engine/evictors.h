// Evictors: the node's Evictor, and one for each whole database that has a limit or a policy.
//
// Each follows the policy that applies to its databases. Scores of different policies cannot be
// compared, so under the node's maxmemory each evictor is chosen in proportion to the keys that it
// may evict. A database with the policy noeviction is therefore never chosen.
//
// Engine thread only. Borrows the keyspace and the configuration. Holds at most one evictor for
// each whole slot.
#ifndef SLOTMESH_NODE_ENGINE_EVICTORS_H_
#define SLOTMESH_NODE_ENGINE_EVICTORS_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "node/config/config.h"
#include "node/keyspace/evictor.h"
#include "node/keyspace/keyspace.h"

namespace slotmesh::node {

// The policy in the database's record if there is one, else the node's. A name that this version
// does not know counts as noeviction.
MaxmemoryPolicy EvictionPolicyOf(const Database& database, const Config& config);

class Evictors {
 public:
  Evictors(Keyspace& keyspace, const Config& config);

  // Call when the node's eviction settings have changed.
  void Configure(const Config& config);

  // The evictor for this database alone. REQUIRES: it is whole.
  Evictor& Of(const Database& database);
  // Calls `evict` with a chosen evictor, and with the others for as long as it returns kNothing.
  Evictor::Outcome ForNode(absl::BitGenRef random,
                           absl::FunctionRef<Evictor::Outcome(Evictor&)> evict);
  // The number of keys that the policies allow to evict, in all databases.
  uint64_t EvictableKeys();

 private:
  struct Own {
    Own(Keyspace& keyspace, int database) : evictor(keyspace, database) {}

    Evictor evictor;
    std::string policy;  // The record's policy, which the evictor's settings follow.
  };

  // Visits evictors that together serve each database once.
  void ForEach(absl::FunctionRef<void(Evictor&)> visit);

  Keyspace& keyspace_;
  const Config& config_;
  Evictor shared_;
  std::map<int, Own> own_;  // By the database's index.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_EVICTORS_H_
