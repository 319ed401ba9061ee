// The keys of a cluster change servers during an import, through failovers and slot moves.
// ShardCopies runs one ShardCopy for each part of the source, each on its own thread, and reassigns
// the slots among them when the source's layout changes. It also leads the cut-over.
//
// One thread calls the public methods, except that FollowLayout() and databases() may run beside
// Report(). They block.
#ifndef SLOTMESH_ADMIN_IMPORT_SHARD_COPIES_H_
#define SLOTMESH_ADMIN_IMPORT_SHARD_COPIES_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "admin/import/copy_side.h"
#include "admin/import/import.h"
#include "admin/import/shard_copy.h"

namespace slotmesh::admin {

class ShardCopies {
 public:
  // Borrows all three, and refreshes `source`.
  ShardCopies(const ImportOptions& options, CopySide& source, ReadRate& rate);
  ~ShardCopies() { Stop(); }

  // Starts tracking, and returns the number of keys. `databases` are copied even if they are empty.
  absl::StatusOr<uint64_t> Begin(const CopySide& destination, const std::set<int>& databases,
                                 CopyRules rules);
  // Starts copying.
  void Run();
  // Reads the source's layout. True if some slots have a new owner, or a whole database is new.
  absl::StatusOr<bool> FollowLayout();
  // The cut-over: copies the changes until now, and the slots that move meanwhile. Calls `report`
  // regularly.
  absl::Status Finish(absl::FunctionRef<void()> report);
  void Stop();

  // Updates the counts of *progress, and returns the backlog of the slowest copies.
  CopyBacklog Report(ImportProgress* progress);
  // The first error of a copy.
  absl::Status failure();
  std::set<int> databases();
  // Some of the names that the source has reported during Finish(). Call after Stop().
  std::vector<std::string> late_keys();
  // Calls ShardCopy::FollowEvictions() of each copy. After an error, the evicted keys remain at the
  // destination and count as differences. Call after Stop().
  void FollowEvictions(KeyHashSet* evicted);
  // False if a server has refused tracking.
  bool tracks() const { return tracks_; }
  const CopyContext& context() const { return context_; }

 private:
  struct Worker {
    std::unique_ptr<ShardCopy> copy;
    slots::SlotSet slots;      // The server owns these.
    slots::SlotSet importing;  // As in CopySide::Part.
    std::thread thread;
  };

  absl::StatusOr<std::unique_ptr<Source>> OpenSource(const HostPort& server,
                                                     std::optional<int> whole_database);
  // False once the import ends, or the server has lost all its slots.
  bool IsNeeded(const HostPort& server);
  // True if the database is new.
  bool AddDatabase(int database);
  // Without `source`, the copy connects by itself.
  Worker& Add(const CopySide::Part& part, std::unique_ptr<Source> source)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  slots::SlotSet SlotsOf(const ShardCopy& copy) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Starts a copy if the server has none that runs.
  Worker& WorkerFor(const HostPort& server) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // The body of a worker's thread.
  void Drive(ShardCopy& copy);
  void ForwardKeys(const HostPort& server, std::vector<std::string> keys);
  // Gives the slots of `shard` to its server's copy. True if any of them is new there.
  bool AssignSlots(const CopySide::Part& shard) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  bool AllFinished(int round);

  const ImportOptions& options_;
  CopySide& source_;
  CopyContext context_;
  // Source::clock_ahead() of the destination's primaries.
  std::vector<std::optional<absl::Duration>> destination_clocks_;
  std::vector<std::pair<CopySide::Part, std::unique_ptr<Source>>> connected_;  // Until Run().
  std::optional<absl::Time> layout_unknown_since_;  // No server has answered since then.
  std::atomic<bool> tracks_ = true;

  absl::Mutex mutex_;
  // A worker stays after its copy has ended, because other copies may point to that copy.
  std::vector<std::unique_ptr<Worker>> workers_ ABSL_GUARDED_BY(mutex_);
  uint64_t forwards_ ABSL_GUARDED_BY(mutex_) = 0;  // The number of calls of ForwardKeys().
  absl::Status failure_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SHARD_COPIES_H_
