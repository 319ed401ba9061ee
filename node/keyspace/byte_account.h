// ByteAccount: the bytes that the entries of one table hold.
//
// Commands change values in place, so the account cannot see a change. It measures a key before the
// change (Open), measures it again later, and adds the difference.
//
// Engine thread only. Borrows the table.
#ifndef SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_
#define SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "node/keyspace/hashed_key.h"
#include "node/keyspace/slot_table.h"

namespace slotmesh::node {

class ByteAccount {
 public:
  explicit ByteAccount(const SlotTable& table) : table_(table) {}

  // Call before the key is created, changed or removed. `entry` is null if the key is absent.
  void Open(const HashedKey& key, const Entry* entry);
  uint64_t Total();

 private:
  struct OpenKey {
    std::string name;
    uint64_t hash;
    uint64_t bytes;
  };

  void Settle(OpenKey& key);

  const SlotTable& table_;
  std::vector<OpenKey> open_;
  int64_t total_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_
