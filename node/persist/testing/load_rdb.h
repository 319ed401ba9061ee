// Runs an RdbLoader to its end. The server runs it in steps, and serves clients between them.
#ifndef SLOTMESH_NODE_PERSIST_TESTING_LOAD_RDB_H_
#define SLOTMESH_NODE_PERSIST_TESTING_LOAD_RDB_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/keyspace/keyspace.h"
#include "node/persist/mapped_file.h"
#include "node/persist/rdb_load.h"

namespace slotmesh::node {

inline absl::StatusOr<RdbLoaded> LoadRdb(std::string_view bytes, Keyspace& keyspace,
                                         const RdbLoadOptions& options) {
  constexpr size_t kBytesPerStep = 2 << 20;
  RdbLoader loader(bytes, keyspace, options);
  while (true) {
    const absl::StatusOr<bool> done = loader.Step(kBytesPerStep);
    if (!done.ok()) return done.status();
    if (*done) return std::move(loader.loaded());
  }
}

// Also fails if the file has bytes behind its end.
inline absl::StatusOr<RdbLoaded> LoadRdbFile(const std::string& path, Keyspace& keyspace,
                                             const RdbLoadOptions& options) {
  const absl::StatusOr<MappedFile> file = MappedFile::Open(path);
  if (!file.ok()) return file.status();
  absl::StatusOr<RdbLoaded> loaded = LoadRdb(file->bytes(), keyspace, options);
  if (!loaded.ok()) return loaded;
  if (absl::Status whole = CheckWhole(*loaded, file->bytes().size()); !whole.ok()) return whole;
  return loaded;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_TESTING_LOAD_RDB_H_
