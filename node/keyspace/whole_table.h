// WholeTable: the one table of a whole database, which also counts the bytes of its entries.
//
// The count belongs to the table, so it follows the keys through SWAPDB, slot moves and full
// copies, and a flush discards it. Internal to node/keyspace. Engine thread only, apart from
// destruction once it is detached.
#ifndef SLOTMESH_NODE_KEYSPACE_WHOLE_TABLE_H_
#define SLOTMESH_NODE_KEYSPACE_WHOLE_TABLE_H_

#include <cstdint>

#include "node/keyspace/byte_account.h"
#include "node/keyspace/slot_table.h"

namespace slotmesh::node {

struct WholeTable : SlotTable {
  explicit WholeTable(uint64_t seed) : SlotTable(seed), account(*this) {}

  // REQUIRES: the table's slot is a whole slot.
  static WholeTable& Of(SlotTable& table) { return static_cast<WholeTable&>(table); }

  ByteAccount account;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_WHOLE_TABLE_H_
