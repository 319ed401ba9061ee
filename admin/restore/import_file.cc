#include "admin/restore/import_file.h"

#include <set>

#include "absl/time/time.h"
#include "admin/import/destination_room.h"
#include "admin/import/evictions.h"
#include "admin/import/library_copy.h"
#include "admin/import/side_checks.h"
#include "admin/restore/key_batches.h"
#include "admin/restore/rdb_source.h"
#include "admin/session/advice.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {

absl::StatusOr<ImportedFile> ImportFile(const std::string& path,
                                        const ClusterWriter::Environment& cluster,
                                        const ImportOptions& options,
                                        absl::FunctionRef<bool(const ImportProgress&)> go_on) {
  const absl::StatusOr<RdbSource> file = RdbSource::Open(path);
  if (absl::IsNotFound(file.status())) {
    return WithAdvice(absl::InvalidArgumentError(file.status().message()),
                      "Name an RDB file, or a running server as HOST:PORT.");
  }
  if (!file.ok()) return file.status();
  const int64_t now_ms = absl::ToUnixMillis(cluster.now());
  ClusterWriter writer(cluster);
  ImportedFile counts;
  std::set<int> databases;
  DestinationRoom room(cluster);
  KeyBatches lookups(writer, WriteAction::kLookUp, 0, go_on);
  const bool forecasts = options.dry_run || !options.accepted.Has(Loss::kEvictions);
  const absl::StatusOr<RdbNotes> notes = file->Read([&](int database, const node::Entry& entry) {
    const bool expired = entry.IsExpired(now_ms);
    ++(expired ? counts.expired : counts.copied);
    if (expired) return absl::OkStatus();
    databases.insert(database);
    RETURN_IF_ERROR(CheckValueSize(writer, database, entry));
    const slots::Slot slot = slots::HashSlot(entry.key());
    Arrival* const arrival = forecasts ? room.ArrivalAt(database, slot) : nullptr;
    if (arrival == nullptr) return absl::OkStatus();
    arrival->Add(PoolOfEntry(entry));
    return options.replace ? lookups.LookUp(database, entry, slot, arrival) : absl::OkStatus();
  });
  if (!notes.ok()) return notes.status();

  RETURN_IF_ERROR(writer.CheckRoom(databases, options.replace));
  if (options.replace && room.MayEvict(databases)) RETURN_IF_ERROR(lookups.Flush());
  counts.eviction_forecast = room.Forecast();
  if (!options.accepted.Has(Loss::kEvictions))
    RETURN_IF_ERROR(RefuseEvictions(counts.eviction_forecast));
  LibraryCopy libraries(cluster, options.replace);
  absl::Status done =
      options.dry_run ? libraries.Check(notes->libraries) : libraries.Sync(notes->libraries);
  if (!done.ok()) return done;
  if (!options.without_indexes) {
    counts.indexes.warnings = notes->index_warnings;
    for (const node::StoredIndex& index : notes->indexes)
      CopyIndex(index, cluster, {options.replace, options.dry_run}, &counts.indexes);
  }
  if (options.dry_run) return counts;
  absl::StatusOr<CopySide> destination = CopySide::Open(cluster.member, cluster.open);
  if (!destination.ok()) return destination.status();
  EvictionWatch evictions;
  evictions.Poll(*destination, databases);
  KeyBatches batches(writer, WriteAction::kReplace, counts.copied, go_on);
  const auto copy = [&](int database, const node::Entry& entry) {
    return entry.IsExpired(now_ms) ? absl::OkStatus() : batches.Add(database, entry);
  };
  done = file->Read(copy).status();
  if (done.ok()) done = batches.Flush();
  if (!done.ok()) return done;
  counts.evicted = evictions.Poll(*destination, databases);
  if (!options.accepted.Has(Loss::kEvictions))
    RETURN_IF_ERROR(room.CheckOutcome(counts.copied, counts.evicted));
  destination->Refresh(/*probes=*/false).IgnoreError();
  counts.replica_warnings = AwaitReplicas(*destination, databases, {cluster.now, cluster.sleep});
  return counts;
}

}  // namespace slotmesh::admin
