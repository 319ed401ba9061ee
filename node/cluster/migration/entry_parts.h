// An entry of a big value on its way into the stream of a move, in parts of bounded size: neither
// who reads it here nor who applies it there stands still for all of it.
//
// Engine thread only. Owns no more than one part.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_ENTRY_PARTS_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_ENTRY_PARTS_H_

#include <cstddef>
#include <optional>
#include <string>

#include "node/cluster/migration/records.h"
#include "node/keyspace/entry.h"
#include "node/snapshot/snapshots.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// A value of at least this weight (WeightOf) comes in parts of about so many bytes, and so does a
// string of at least so many bytes. Modules' values are cut by EncodeModuleValues.
struct PartSizes {
  size_t big_weight = kBigWeight;
  size_t big_string_bytes = 1 << 20;
  size_t part_bytes = 4096;
};

class EntryParts {
 public:
  explicit EntryParts(const PartSizes& sizes) : sizes_(sizes) {}

  bool Takes(const Entry& entry) const;
  // True between the first and the last part of an entry.
  bool begun() const { return place_.has_value(); }
  // Appends the records of the next part, from the first one on; true if it is the last. The entry
  // must not change between the parts. REQUIRES: Takes(entry).
  bool Append(int database, const Entry& entry, std::string* stream);

 private:
  // Puts the next part into part_; true if it is the last.
  bool NextPart(int database, const Entry& entry);
  bool NextOfString(const Entry& entry);

  struct Place {
    explicit Place(RdbType form) : checksum(form) {}

    SerialPlace serial;
    size_t string_at = 0;  // Of a string: so many bytes have gone.
    ValueChecksum checksum;
  };

  const PartSizes sizes_;
  std::optional<Place> place_;  // Of the entry that has been begun.
  std::string part_;
};

// Sends the records of a walk's module values. Call in the walk's child. `in_parts` is false for
// targets older than kModuleValuesProtocol.
void EncodeModuleValues(const SnapshotWalk& walk, bool in_parts, ChildEncoder::Send send);

// Appends one Entry record.
void AppendWholeEntry(int database, const Entry& entry, std::string* stream);

// What stands before the payload is from the entry.
EntryRecord RecordOf(int database, const Entry& entry, std::string_view payload);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_ENTRY_PARTS_H_
