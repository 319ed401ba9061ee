// The snapshots that `slotmesh backup now` reads from this node. Each belongs to one connection,
// and ends with it. Engine thread only.
#ifndef SLOTMESH_NODE_BACKUP_SNAPSHOT_READERS_H_
#define SLOTMESH_NODE_BACKUP_SNAPSHOT_READERS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "node/backup/backup_source.h"
#include "node/backup/local_snapshot.h"
#include "node/clients/client_table.h"
#include "node/replication/replication.h"

namespace slotmesh::node {

class SnapshotReaders {
 public:
  static constexpr size_t kReadersMax = 4;  // Each may hold a copy of the data on the disk.

  struct Options {
    std::optional<slots::SlotSet> slots;
    // If not empty, the snapshot waits until this node has that history up to `offset`.
    std::string history;
    uint64_t offset = 0;
  };

  // Borrows all.
  SnapshotReaders(const LocalSnapshot::Environment& snapshots, const Replication& replication,
                  const ClientTable& clients)
      : snapshots_(snapshots), replication_(replication), clients_(clients) {}

  backup::NodePosition Position(const BackupSource& source) const;

  // Replaces the client's earlier snapshot. `source` outlives the snapshot.
  absl::Status Start(const Client& client, const Options& options, const BackupSource& source);
  absl::StatusOr<backup::SnapshotProgress> Progress(const Client& client);
  // Returns nothing until all `bytes` are written, or the snapshot is done.
  absl::StatusOr<std::string> Read(const Client& client, uint64_t offset, size_t bytes);

  // The memory of the pieces that are on their way to the readers.
  uint64_t buffer_bytes() const;

  // Call from a timer.
  void Tick();
  void Clear() { readers_.clear(); }

 private:
  struct Reader {
    std::optional<backup::NodePosition> cut;
    uint64_t keys_total = 0;
    std::unique_ptr<LocalSnapshot> snapshot;
  };

  // Fails if the client has no snapshot, or if that has failed.
  absl::StatusOr<Reader*> Find(const Client& client);

  const LocalSnapshot::Environment& snapshots_;
  const Replication& replication_;
  const ClientTable& clients_;
  std::map<uint64_t, Reader> readers_;  // By the client's id.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_SNAPSHOT_READERS_H_
