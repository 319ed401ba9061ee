// Reads the search indexes of a server, and creates them on another.
//
// An index holds no data of its own, so a failure is a warning that says what to do. Calls block.
#ifndef SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_
#define SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_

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
};

// Returns the indexes that FT._LIST and FT.INFO show, and warns of those that built-in search
// cannot have. Neither command shows aliases.
std::vector<node::StoredIndex> ReadIndexes(const CopySide& source, IndexReport* report);

struct IndexCopyOptions {
  bool replace = false;  // Drops a different index of the same name, but not its documents.
  bool dry_run = false;
};

// Creates the index and its aliases, unless the destination has them.
void CopyIndex(const node::StoredIndex& index, const ClusterWriter::Environment& destination,
               IndexCopyOptions options, IndexReport* report);
// Only warns with the commands that create the index.
void AdviseIndex(const node::StoredIndex& index, IndexReport* report);
// As in IndexReport::created.
std::string DescribeIndex(const node::StoredIndex& index,
                          const ClusterWriter::Environment& destination);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_INDEX_COPY_H_
