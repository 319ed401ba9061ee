// A source that restarts without its data looks as if clients had deleted every key, and a copy
// would repeat those deletions at the destination. RestartGuard notices that another process serves
// the keys, and stops the copy if most of them are gone.
//
// Thread-compatible. It has no connection of its own, and calls the CopySource that it is given.
#ifndef SLOTMESH_ADMIN_IMPORT_RESTART_GUARD_H_
#define SLOTMESH_ADMIN_IMPORT_RESTART_GUARD_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/import/copy_side.h"
#include "admin/import/copy_source.h"

namespace slotmesh::admin {

// The DATA_LOSS error of a copy that stops to protect its destination. `event` is a predicate, such
// as "has restarted".
absl::Status SourceLostKeys(const HostPort& server, const std::string& event);

// Each method that returns a status fails with SourceLostKeys(), or with an error of `source`.
class RestartGuard {
 public:
  RestartGuard(HostPort address, CopySide::Kind kind, std::optional<int> whole_database)
      : address_(std::move(address)), kind_(kind), whole_database_(whole_database) {}

  // Call when a new connection replaces a broken one.
  absl::Status OnReconnected(const std::string& old_run_id, const std::string& new_run_id);
  // Call when tracking reports that any key of a whole database may have changed.
  absl::Status OnWholeDatabaseChanged(CopySource& source, absl::Time now);
  // Call regularly, so that the guard knows how many keys the server had before a restart.
  absl::Status Tick(CopySource& source, absl::Time now);
  // Call between reading a batch and writing it. `has_keys` is false if the server has redirected
  // the whole batch.
  absl::Status CheckBatch(CopySource& source, absl::Time now, bool has_keys);

 private:
  absl::Status Recount(CopySource& source, absl::Time now);
  // Clears restarted_ if the new process has enough keys.
  absl::Status CheckRestart(CopySource& source);
  // Clients may have written to a restarted server, so an empty server is too narrow a test.
  bool LacksMostKeys(uint64_t count) const { return count * 2 < key_count_; }

  const HostPort address_;
  const CopySide::Kind kind_;
  const std::optional<int> whole_database_;
  bool restarted_ = false;  // Another process may serve the keys, and has not been checked yet.
  uint64_t key_count_ = 0;  // While restarted_ is set, this is the count of the old process.
  absl::Time counted_at_ = absl::InfinitePast();
  std::optional<OwnerProcess> owner_;  // Of a whole database.
  absl::Time owner_read_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_RESTART_GUARD_H_
