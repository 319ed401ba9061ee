// Reads the search indexes of a server, and creates them on another.
//
// An index holds no data of its own, so a failure does not stop the copy of the keys. The tool
// reports it at the end, and exits with an error. Calls block.
#ifndef SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "admin/import/copy_side.h"
#include "admin/writer/writer.h"
#include "node/persist/index_notes.h"

namespace slotmesh::admin {

struct IndexReport {
  std::set<std::string> created;      // Such as `the search index "shop" of database 1`.
  std::vector<std::string> warnings;  // Sentences.
  std::vector<std::string> failures;  // A sentence for each index that the destination lacks.
};

// Returns the indexes that FT._LIST and FT.INFO show, which omit aliases. Once the source has
// listed them, the report's failures are those that built-in search cannot have.
std::vector<node::StoredIndex> ReadIndexes(const CopySide& source, IndexReport* report);

// These two serve estimates, so they leave out what the server does not tell. The first returns the
// definitions in one database. The second returns their bytes on all shards of a slotmesh server.
std::vector<node::IndexRecord> ReadIndexesOf(const OpenConnection& open, const HostPort& server,
                                             int database);
uint64_t ReadIndexBytes(const OpenConnection& open, const HostPort& server, int database);

struct IndexCopyOptions {
  bool replace = false;  // Drops a different index of the same name, but not its documents.
  bool dry_run = false;
  bool may_keep = false;  // Without `replace`, a different index is a warning and no failure.
};

// Creates the index and its aliases, unless the destination has them. False if that fails. The copy
// of a temporary index is permanent.
bool CopyIndex(const node::StoredIndex& original, const ClusterWriter::Environment& destination,
               IndexCopyOptions options, IndexReport* report);
// Only warns with the commands that create the index.
void AdviseIndex(const node::StoredIndex& index, IndexReport* report);
// As in IndexReport::created.
std::string DescribeIndex(const node::StoredIndex& index,
                          const ClusterWriter::Environment& destination);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_
