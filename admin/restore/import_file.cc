#include "admin/restore/import_file.h"

#include <set>

#include "absl/time/time.h"
#include "admin/import/evictions.h"
#include "admin/import/library_copy.h"
#include "admin/import/side_checks.h"
#include "admin/restore/key_batches.h"
#include "admin/restore/rdb_source.h"
#include "admin/session/advice.h"

namespace slotmesh::admin {

absl::StatusOr<ImportedFile> ImportFile(const std::string& path,
                                        const ClusterWriter::Environment& cluster, bool replace,
                                        bool dry_run,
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
  const absl::StatusOr<RdbNotes> notes = file->Read([&](int database, const node::Entry& entry) {
    const bool expired = entry.IsExpired(now_ms);
    ++(expired ? counts.expired : counts.copied);
    if (expired) return absl::OkStatus();
    databases.insert(database);
    return CheckValueSize(writer, database, entry);
  });
  if (!notes.ok()) return notes.status();

  absl::Status done = writer.CheckRoom(databases, replace);
  LibraryCopy libraries(cluster, replace);
  if (done.ok())
    done = dry_run ? libraries.Check(notes->libraries) : libraries.Sync(notes->libraries);
  if (!done.ok()) return done;
  if (dry_run) return counts;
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
  destination->Refresh(/*probes=*/false).IgnoreError();
  counts.replica_warnings = AwaitReplicas(*destination, databases, {cluster.now, cluster.sleep});
  return counts;
}

}  // namespace slotmesh::admin
