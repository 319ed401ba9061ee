// ByteAccount: the bytes that the entries of one table hold, as Entry::MemoryUsage reports them.
//
// Commands change values in place, so the account cannot see a change. Open measures a key before
// the change. The account measures it again when somebody asks for the total, or after several
// other keys were opened, and adds the difference. Strings, lists, hashes, sets, sorted sets and
// arrays count their bytes exactly. The other types estimate theirs from samples.
//
// The size of a module's value or of a stream can also change while its key is not open. The
// account remembers the size that it last added for those, so that errors do not accumulate.
//
// Engine thread only. Borrows the table. A write costs one more look-up and a copy of the key.
#ifndef SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_
#define SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "node/keyspace/hashed_key.h"
#include "node/keyspace/slot_table.h"

namespace slotmesh::node {

class ByteAccount {
 public:
  // A key stays open until at least this many other keys were opened. A command may therefore find
  // several keys for writing before it changes the first.
  static constexpr size_t kKeptOpen = 8;

  explicit ByteAccount(const SlotTable& table) : table_(table) {}

  // Call before the key is created, changed or removed. `entry` is null if the key is absent.
  // Not inlined, so that writes to a database without an account stay short.
  [[gnu::noinline]] void Open(const HashedKey& key, const Entry* entry);
  // Closes all keys. REQUIRES: no change of an open key is still to come.
  uint64_t Total();

 private:
  struct OpenKey {
    std::string name;
    uint64_t hash;
    uint64_t counted;  // The key's share of `total_`.
  };

  uint64_t Measure(const Entry& entry) const;
  uint64_t CountedFor(uint64_t hash, const Entry& entry);
  void CloseOldest(size_t count);

  const SlotTable& table_;
  std::vector<OpenKey> open_;  // Oldest first. At most 2 * kKeptOpen.
  // The shares of closed keys with modules' values and streams, by the key's hash. A tree never
  // pauses the engine to rehash.
  absl::btree_map<uint64_t, uint64_t> remembered_;
  int64_t total_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_BYTE_ACCOUNT_H_
