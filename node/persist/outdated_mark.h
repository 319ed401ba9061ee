// A note beside a data file, `<file>.outdated`: the node's data has changed since the file was
// written, and nothing was going to renew the file. A process that starts there must not take what
// the file holds for the data that the node had last.
//
// The note says which bytes it is about. Another file that takes the name is not meant, whether the
// node saved it or somebody put it there.
//
// Pure functions over the file system. Only SyncOutdatedMark syncs the disk.
#ifndef SLOTMESH_NODE_PERSIST_OUTDATED_MARK_H_
#define SLOTMESH_NODE_PERSIST_OUTDATED_MARK_H_

#include <optional>
#include <string>

#include "absl/status/status.h"

namespace slotmesh::node {

struct OutdatedMark {
  // SAVE or BGSAVE made the file, at a time when nothing else did.
  bool saved_by_command = false;
  // There were no save points when it was marked.
  bool without_save_points = false;
  // StampOf() the RDB file at that time. Meaningful in a mark of the append-only file.
  std::string rdb_file;

  friend bool operator==(const OutdatedMark&, const OutdatedMark&) = default;
};

// Tells files apart by their size, their first and their last bytes; empty if there is none.
std::string StampOf(const std::string& path);

std::string MarkPath(const std::string& path);
// The mark survives a kill of the process once this returns OK. Does nothing if there is no file at
// `path`.
absl::Status MarkOutdated(const std::string& path, const OutdatedMark& mark);
// Makes the mark of `path`, if there is one, survive a power loss too.
absl::Status SyncOutdatedMark(const std::string& path);
// Nothing if the file is not marked, or is another one by now.
std::optional<OutdatedMark> FindOutdatedMark(const std::string& path);
void RemoveOutdatedMark(const std::string& path);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_OUTDATED_MARK_H_
