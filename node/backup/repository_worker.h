// A thread that works on the backup's repository, so that a slow repository never holds up the
// engine.
//
// It repeats its owner's step until that has nothing to do, and retries after an error. It reopens
// the repository now and then, which takes up new credentials. Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_REPOSITORY_WORKER_H_
#define SLOTMESH_NODE_BACKUP_REPOSITORY_WORKER_H_

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "admin/repository/repository.h"
#include "node/threads/lazy_thread.h"
#include "slots/base/clock.h"

namespace slotmesh::node {

struct RepositoryAccess {
  backup::RepositoryOptions repository;
  std::string source;  // See ShardState. Empty while the node does not know it.
  // Only one node creates the repository. The others then notice a folder that they do not share.
  bool creates_repository = false;

  friend bool operator==(const RepositoryAccess&, const RepositoryAccess&) = default;
};

class RepositoryWorker {
 public:
  // Runs on the worker's thread. Returns true if there is more to do.
  using Step = std::function<absl::StatusOr<bool>()>;
  struct State {
    bool connected = false;  // It has opened the repository with the current access.
    std::string error;       // Of the last step.
  };

  RepositoryWorker(Clock& clock, Step step) : clock_(clock), step_(std::move(step)) {}
  // Waits for the running step, which Stop() cuts short unless a system call hangs.
  ~RepositoryWorker() { Stop(); }

  // The thread starts with the first call.
  void Configure(const RepositoryAccess& access);
  void Wake();
  void Stop();
  bool stopped() const;
  State state() const;

  // --- For the step. ---
  // The result is valid until the step returns.
  absl::StatusOr<backup::Repository*> Connect();
  // Returns early after Stop().
  void Pause(absl::Duration time);

 private:
  void Run();
  absl::Status Open(const RepositoryAccess& access);

  Clock& clock_;
  const Step step_;
  // Only the worker's thread uses these members.
  std::optional<backup::Repository> repository_;
  int64_t reopen_ns_ = 0;

  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  RepositoryAccess access_;
  bool reconfigured_ = false;
  bool woken_ = false;
  bool stopping_ = false;
  bool running_ = false;
  State state_;
  LazyThread thread_{[this] { Run(); }};  // Last, because it uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_REPOSITORY_WORKER_H_
