// CopyVerifier proves that a running copy ends with equal keys on both sides.
//
// It tracks both sides on connections of its own, so the proof does not rely on the copy.
// Invariant: each key was equal when it was last compared and has not changed since, or it is a
// suspect, or it is in the unknown scope. The end therefore compares only the last two kinds.
//
// It works on a thread of its own from construction on. Its methods are thread-safe.
#ifndef SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_
#define SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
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
#include "admin/import/key_names.h"
#include "admin/import/side_watch.h"
#include "admin/import/suspects.h"

namespace slotmesh::admin {

class CopyVerifier {
 public:
  // How long the end listens for writers of the source.
  static constexpr absl::Duration kListenTime = absl::Seconds(1);

  struct Progress {
    uint64_t compared = 0;  // In the current or last walk.
    bool complete = false;  // Each key is equal, differs, or has changed a moment ago.
    Suspects::Summary suspects;
    absl::Time caught_up_at = absl::InfiniteFuture();  // The last round has heard both sides then.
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

  // `repairs`: the copy is walking some slots again, so comparing them would be wasted.
  void OnCopyProgress(const CopiedUntil& copied, bool repairs);
  // Starts the last comparison. REQUIRES: the copy writes no more.
  void OnCopyEnded() { copy_ended_ = true; }

  Progress progress() const;
  // Present after the last comparison, or after an error.
  std::optional<absl::StatusOr<Result>> result() const;

 private:
  KeyComparer::Options Cancellable(KeyComparer::Options options);
  absl::StatusOr<Result> Run();
  // Repeats `step` for kSidePatience while it fails for a passing reason.
  absl::Status Retry(absl::FunctionRef<absl::Status()> step);
  absl::Status FollowOnce();
  absl::Status Conclude(Result* result);
  absl::Status CatchUp();
  void TakeChanges();
  absl::Status CompareUnknown();
  // Adds the unequal keys to *result, if that is given.
  absl::Status CompareSuspects(absl::Span<const std::string> names, Result* result);
  void OnCompared(absl::Span<const ComparedKey> keys, bool were_due);

  std::atomic<bool> cancelled_ = false;
  std::atomic<bool> copy_ended_ = false;
  const KeyComparer::Options options_;
  const ReadEnvironment& env_ = options_.environment;

  // Only the verifier's thread and its comparer's sink use these.
  KeyScope unknown_;
  SideWatch source_;
  SideWatch destination_;
  KeyComparer comparer_;
  std::set<int> databases_;
  Suspects suspects_;
  size_t backlog_ = 0;  // The number of suspects, while it shrinks after a walk.
  KeyNames by_type_only_;
  // The names that the source has reported after the copy. Absent until then.
  std::optional<absl::flat_hash_set<std::string>> late_;

  mutable absl::Mutex mutex_;
  CopiedUntil copied_ ABSL_GUARDED_BY(mutex_);
  bool copy_repairs_ ABSL_GUARDED_BY(mutex_) = false;
  Progress progress_ ABSL_GUARDED_BY(mutex_);
  std::optional<absl::StatusOr<Result>> result_ ABSL_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COPY_VERIFIER_H_
