// The slots of whole databases, which follow the 16384 hash slots.
//
// A whole database keeps all its keys in one slot of its own. Shards own and move these slots as
// they do hash slots, but no key hashes to one, and cluster clients never see them. The slot is
// also the database's index in the keyspace, in files and in the replication stream.
#ifndef SLOTMESH_SLOTS_WHOLE_SLOTS_H_
#define SLOTMESH_SLOTS_WHOLE_SLOTS_H_

#include <cstdint>
#include <string>

#include "slots/ids.h"

namespace slotmesh::slots {

// The most whole databases that a cluster can have.
inline constexpr int kWholeSlotCount = 1024;
inline constexpr int kAllSlotCount = kSlotCount + kWholeSlotCount;

constexpr bool IsWholeSlot(int slot) { return slot >= kSlotCount && slot < kAllSlotCount; }

// The name by which clients of the single port reach a whole database.
struct DatabaseName {
  std::string user;  // Empty for a database of all users that have none of their own.
  uint32_t number = 0;

  friend bool operator==(const DatabaseName&, const DatabaseName&) = default;
};

struct DatabaseLimit {
  uint64_t maxmemory = 0;  // Bytes. 0 means that only the node's maxmemory applies.
  std::string policy;      // A value of maxmemory-policy. Empty means that of the node.

  friend bool operator==(const DatabaseLimit&, const DatabaseLimit&) = default;
};

// The record of a user that keeps its own set of databases even while that set is empty.
struct UserNamespace {
  std::string user;
  // The user is a tenant: it also has its own channels, scripts, libraries and tracking.
  bool isolated = false;
  DatabaseLimit limit;  // For a database that a write creates while the user has no other.

  friend bool operator==(const UserNamespace&, const UserNamespace&) = default;
};

struct WholeDatabase {
  Slot slot = 0;
  DatabaseName name;
  DatabaseLimit limit;

  friend bool operator==(const WholeDatabase&, const WholeDatabase&) = default;
};

}  // namespace slotmesh::slots

#endif  // SLOTMESH_SLOTS_WHOLE_SLOTS_H_
