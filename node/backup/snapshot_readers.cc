#include "node/backup/snapshot_readers.h"

#include <algorithm>

#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

backup::NodePosition SnapshotReaders::Position(const BackupSource& source) const {
  const Engine& engine = snapshots_.save.engine;
  return {.history = replication_.replicas().history().id,
          .offset = engine.journal.offset(),
          .ms = engine.clock.WallMicros() / kMicrosPerMilli,
          .state = source.Describe(),
          .changes = source.slot_changes()};
}

absl::Status SnapshotReaders::Start(const Client& client, const Options& options,
                                    const BackupSource& source) {
  // The snapshots of closed connections must not count towards kReadersMax.
  Tick();
  const Engine& engine = snapshots_.save.engine;
  if (options.slots.has_value() && !engine.keyspace.cluster()) {
    return absl::InvalidArgumentError("a server outside cluster mode has no slots");
  }
  readers_.erase(client.id());
  if (readers_.size() >= kReadersMax) {
    return absl::ResourceExhaustedError(
        StrCat(kReadersMax, " other backups are reading from this node"));
  }
  Reader& reader = readers_[client.id()];
  const auto may_begin = [this, &engine, options] {
    return options.history.empty() || (replication_.MirrorsStream() &&
                                       replication_.replicas().history().id == options.history &&
                                       engine.journal.offset() >= options.offset);
  };
  const auto on_begin = [this, &engine, &reader, &source] {
    reader.cut = Position(source);
    reader.keys_total = engine.keyspace.size();
  };
  reader.snapshot = std::make_unique<LocalSnapshot>(
      snapshots_, LocalSnapshot::Options{options.slots, may_begin, on_begin});
  return Find(client).status();
}

absl::StatusOr<SnapshotReaders::Reader*> SnapshotReaders::Find(const Client& client) {
  const auto found = readers_.find(client.id());
  if (found == readers_.end()) return absl::NotFoundError("this connection has no snapshot");
  RETURN_IF_ERROR(found->second.snapshot->result().value_or(absl::OkStatus()));
  return &found->second;
}

absl::StatusOr<backup::SnapshotProgress> SnapshotReaders::Progress(const Client& client) {
  ASSIGN_OR_RETURN(const Reader* const reader, Find(client));
  LocalSnapshot& snapshot = *reader->snapshot;
  snapshot.Poll();
  return backup::SnapshotProgress{.cut = reader->cut,
                                  .done = snapshot.result().has_value(),
                                  .keys = snapshot.keys(),
                                  .bytes = snapshot.file()->size(),
                                  .keys_total = reader->keys_total};
}

absl::StatusOr<std::string> SnapshotReaders::Read(const Client& client, uint64_t offset,
                                                  size_t bytes) {
  ASSIGN_OR_RETURN(const Reader* const reader, Find(client));
  const LocalSnapshot& snapshot = *reader->snapshot;
  const uint64_t size = snapshot.file()->size();
  const uint64_t left = size - std::min(size, offset);
  // The tool pipelines its reads at fixed offsets, so only the last one may be short.
  if (left == 0 || (left < bytes && !snapshot.result().has_value())) return "";
  return snapshot.file()->Read(offset, std::min<uint64_t>(left, bytes));
}

uint64_t SnapshotReaders::buffer_bytes() const {
  uint64_t bytes = 0;
  for (const auto& [id, reader] : readers_) {
    if (const Client* client = clients_.Find(id)) bytes += client->output.memory_bytes();
  }
  return bytes;
}

void SnapshotReaders::Tick() {
  std::erase_if(readers_, [this](const auto& one) { return clients_.Find(one.first) == nullptr; });
  for (const auto& [id, reader] : readers_) reader.snapshot->Poll();
}

}  // namespace slotmesh::node
