// What always holds of a database, as the header lists it.
#include "node/keyspace/database.h"
#include "node/types/expiry_note.h"
#include "slots/base/check.h"

namespace slotmesh::node {

void Database::CheckInvariants() const {
  index_of_slots_.CheckInvariants();
  index_of_expiring_.CheckInvariants();
  uint64_t size = 0;
  uint64_t expiring = 0;
  uint64_t with_parts = 0;
  size_t table_bytes = 0;
  for (int position = 0; position < static_cast<int>(tables_.size()); ++position) {
    const SlotTable* table = TableAt(position);
    CHECK_EQ(index_of_slots_.Count(position), table == nullptr ? 0 : table->size());
    if (table == nullptr) continue;
    CHECK_EQ(PositionOf(*table), position);
    table->CheckInvariants();
    uint64_t here = 0;
    uint64_t with_parts_here = 0;
    for (uint32_t i = 0; i < table->bucket_count(); ++i) {
      table->VisitBucket(i, [&](EntryTable::Position at) {
        const Entry& entry = *EntryTable::At(at);
        entry.CheckInvariants();
        const Kinds kinds = KindsOf(entry);
        CHECK_EQ(kinds.expires || kinds.has_expiring_parts,
                 EntryTable::NoteAt(at) != kNoExpiryNote);
        here += kinds.expires;
        with_parts_here += kinds.has_expiring_parts;
      });
    }
    CHECK_EQ(here, uint64_t{table->expiring});
    CHECK_EQ(here, index_of_expiring_.Count(position));
    CHECK_EQ(with_parts_here, uint64_t{table->with_expiring_parts});
    size += table->size();
    expiring += here;
    with_parts += with_parts_here;
    table_bytes += table->CountedBytes();
  }
  CHECK_EQ(size, this->size());
  CHECK_EQ(expiring, this->expiring());
  CHECK_EQ(with_parts, with_expiring_parts_);
  CHECK_EQ(table_bytes, table_bytes_);
}

}  // namespace slotmesh::node
