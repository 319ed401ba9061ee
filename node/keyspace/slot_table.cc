#include "node/keyspace/slot_table.h"

#include "node/keyspace/whole_table.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {

void SlotTable::operator delete(SlotTable* table, std::destroying_delete_t) {
  if (slots::IsWholeSlot(table->slot)) {
    ::delete &WholeTable::Of(*table);
  } else {
    ::delete table;
  }
}

}  // namespace slotmesh::node
