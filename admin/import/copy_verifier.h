// Comparing all keys after the cut-over would keep the source's clients waiting for too long.
// CopyVerifier compares them while the copy runs, and afterwards only those that change.
//
// It tracks both sides on connections of its own, so the result does not rely on the copy.
// Invariant: each key was equal when it was last compared and has not changed since, or it is in
// UnverifiedKeys, or it is in the scope that must be scanned again. The final comparison therefore
// covers only the last two kinds.
//
// It works on a thread of its own from construction on. Its methods are thread-safe.
#ifndef SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_
#define SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "absl/time/time.h"
#include "admin/import/key_comparer.h"
#include "admin/import/key_hash_set.h"
#include "admin/import/source.h"
#include "admin/import/unverified_keys.h"

namespace slotmesh::admin {

class CopyVerifier {
 public:
  // After the copy has ended, the verifier listens this long for writers of the source.
  static constexpr absl::Duration kListenTime = absl::Seconds(1);

  struct Progress {
    uint64_t compared = 0;  // In the current or last scan.
    bool complete = false;  // Each key is equal, differs, or has changed a moment ago.
    UnverifiedKeys::Summary unverified;
    absl::Time caught_up_at = absl::InfiniteFuture();  // When both sides last answered.
  };
  struct Result {
    std::vector<ComparedKey> unequal;
    absl::flat_hash_set<std::string> late;  // The source has reported these names after the copy.
    uint64_t by_type_only = 0;
  };

  // Borrows `rate`.
  CopyVerifier(const CopySide& source, const CopySide& destination, Source::Tracking tracking,
               ReadRate& rate, KeyComparer::Options options);
  ~CopyVerifier();

  // `rescans`: the copy is scanning some slots again, so comparing them would be wasted.
  void OnCopyProgress(const CopiedUntil& copied, bool rescans);
  // Starts the final comparison. REQUIRES: the copy writes no more.
  void OnCopyEnded() { copy_ended_ = true; }

  Progress progress() const;
  // Present after the final comparison, or after an error.
  std::optional<absl::StatusOr<Result>> result() const;

 private:
  class ChangeTracker;

  KeyComparer::Options Cancellable(KeyComparer::Options options);
  absl::StatusOr<Result> Run();
  // Repeats `step` for kOutageTimeout while it fails for a transient reason.
  absl::Status Retry(absl::FunctionRef<absl::Status()> step);
  absl::Status FollowOnce();
  absl::Status CompareFinally(Result* result);
  absl::Status CatchUp();
  void TakeChanges();
  absl::Status CompareByScan();
  // Adds the unequal keys to *result, if that is given.
  absl::Status CompareUnverified(absl::Span<const std::string> names, Result* result);
  void OnCompared(absl::Span<const ComparedKey> keys, bool were_due);

  std::atomic<bool> cancelled_ = false;
  std::atomic<bool> copy_ended_ = false;
  const KeyComparer::Options options_;
  const ReadEnvironment& env_ = options_.environment;

  // Only the verifier's thread and its comparer's sink use these.
  KeyScope to_rescan_;  // These keys may have changed without a report of their names.
  const std::unique_ptr<ChangeTracker> source_;
  const std::unique_ptr<ChangeTracker> destination_;
  KeyComparer comparer_;
  std::set<int> databases_;
  UnverifiedKeys unverified_;
  size_t backlog_ = 0;  // The number of unverified keys, while it shrinks after a scan.
  KeyHashSet by_type_only_;
  // The names that the source has reported after the copy. Absent until then.
  std::optional<absl::flat_hash_set<std::string>> late_;

  mutable absl::Mutex mutex_;
  CopiedUntil copied_ ABSL_GUARDED_BY(mutex_);
  bool copy_rescans_ ABSL_GUARDED_BY(mutex_) = false;
  Progress progress_ ABSL_GUARDED_BY(mutex_);
  std::optional<absl::StatusOr<Result>> result_ ABSL_GUARDED_BY(mutex_);
  std::thread thread_;  // It is the last member, because it uses the others from its start.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_
