#include "node/backup/repository_worker.h"

#include <algorithm>
#include <cstdlib>

#include "admin/repository/names.h"
#include "admin/store/crypto.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr absl::Duration kReopenPeriod = absl::Minutes(1);
constexpr absl::Duration kRetryPauseMin = absl::Milliseconds(100);
constexpr absl::Duration kRetryPauseMax = absl::Seconds(3);

std::optional<std::string> Variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

// Two clusters in one repository would prune each other's objects.
absl::Status CheckOrStoreSource(backup::Repository& repository, const RepositoryAccess& access) {
  const absl::StatusOr<std::string> source = repository.Get(backup::kSourceObject);
  if (absl::IsNotFound(source.status()) && access.creates_repository) {
    return repository.Put(backup::kSourceObject, access.source);
  }
  if (!source.ok() || *source == access.source) return source.status();
  return absl::FailedPreconditionError(
      StrCat(access.repository.store.target,
             " has the continuous backup of another cluster or server. Choose another repository, "
             "also for a cluster that was restored from this one"));
}

}  // namespace

void RepositoryWorker::Configure(const RepositoryAccess& access) {
  const std::lock_guard lock(mutex_);
  // Without its source, the node cannot tell whether the repository is that of its cluster.
  if (access.source.empty() || stopping_) return;
  running_ = running_ || thread_.StartOnce();
  if (access == access_) return;
  // The old state says nothing about another repository, or other credentials.
  if (access.repository != access_.repository) state_ = {};
  access_ = access;
  reconfigured_ = true;
  woken_ = true;
  changed_.notify_one();
}

void RepositoryWorker::Wake() {
  const std::lock_guard lock(mutex_);
  woken_ = true;
  changed_.notify_one();
}

void RepositoryWorker::Stop() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  changed_.notify_one();
}

bool RepositoryWorker::stopped() const {
  const std::lock_guard lock(mutex_);
  return stopping_ && !running_;
}

RepositoryWorker::State RepositoryWorker::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

void RepositoryWorker::Pause(absl::Duration time) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, absl::ToChronoMicroseconds(time),
                    [this] { return stopping_ || reconfigured_; });
}

absl::Status RepositoryWorker::Open(const RepositoryAccess& access) {
  const backup::StoreEnvironment environment{
      .now = [this] { return absl::FromUnixMicros(clock_.WallMicros()); },
      .sleep = [this](absl::Duration time) { Pause(time); },
      .cancelled =
          [this] {
            const std::lock_guard lock(mutex_);
            return stopping_ || reconfigured_;
          },
      .getenv = &Variable};
  // The id follows from the source and is not random. If the repository is emptied and created
  // again, the objects that other nodes store meanwhile still fit it.
  const std::string id = backup::Sha256({access.source}).substr(0, backup::kRepositoryIdBytes);
  auto opened =
      backup::Repository::Open(access.repository, environment, access.creates_repository ? id : "");
  absl::Status status = opened.ok() ? CheckOrStoreSource(*opened, access) : opened.status();
  if (status.ok()) repository_.emplace(*std::move(opened));
  if (!absl::IsNotFound(status)) return status;
  return absl::NotFoundError(StrCat("no other node has set up ", access.repository.store.target,
                                    ". All nodes must see the same folder or bucket"));
}

absl::StatusOr<backup::Repository*> RepositoryWorker::Connect() {
  std::unique_lock lock(mutex_);
  if (std::exchange(reconfigured_, false) || clock_.MonotonicNanos() >= reopen_ns_)
    repository_.reset();
  if (repository_.has_value()) return &*repository_;
  const RepositoryAccess access = access_;
  lock.unlock();
  RETURN_IF_ERROR(Open(access));
  reopen_ns_ = clock_.MonotonicNanos() + absl::ToInt64Nanoseconds(kReopenPeriod);
  lock.lock();
  state_.connected = !reconfigured_;
  return &*repository_;
}

void RepositoryWorker::Run() {
  absl::Duration retry_pause = kRetryPauseMin;
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    woken_ = false;
    lock.unlock();
    const absl::StatusOr<bool> more = step_();
    // The next step opens the repository again, which reads the credentials again.
    if (!more.ok()) repository_.reset();
    lock.lock();
    // Configure() cancels the running step, whose error says nothing about the new access.
    if (more.ok() || !reconfigured_) state_.error = std::string(more.status().message());
    if (!more.ok()) {
      // New work does not end this pause, or each segment would cause a retry.
      changed_.wait_for(lock, absl::ToChronoMicroseconds(retry_pause),
                        [this] { return stopping_ || reconfigured_; });
    } else if (!*more) {
      changed_.wait_for(lock, absl::ToChronoMicroseconds(kReopenPeriod),
                        [this] { return stopping_ || woken_; });
    }
    retry_pause = more.ok() ? kRetryPauseMin : std::min(2 * retry_pause, kRetryPauseMax);
  }
  running_ = false;
}

}  // namespace slotmesh::node
