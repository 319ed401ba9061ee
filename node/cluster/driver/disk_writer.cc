#include "node/cluster/driver/disk_writer.h"

#include <optional>
#include <utility>

namespace slotmesh::node {

DiskWriter::DiskWriter(const std::string& folder, Clock& clock, std::function<void(Written)> report)
    : clock_(clock), report_(std::move(report)), reserve_(folder) {}

DiskWriter::~DiskWriter() {
  {
    const absl::MutexLock lock(&mutex_);
    stopping_ = true;
  }
  thread_.join();
}

void DiskWriter::Add(std::vector<DiskWrite> writes) {
  if (writes.empty()) return;
  const absl::MutexLock lock(&mutex_);
  backlog_.Add(std::move(writes));
}

DiskCondition DiskWriter::condition() const {
  const absl::MutexLock lock(&mutex_);
  DiskCondition condition = health_.At(Now());
  condition.error = backlog_.error();
  condition.broken = backlog_.broken();
  return condition;
}

void DiskWriter::Run() {
  const auto has_work = [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return stopping_ || backlog_.Next() != nullptr;
  };
  const absl::MutexLock lock(&mutex_);
  absl::Duration inspect_at = Now();
  while (!stopping_ || backlog_.Next() != nullptr) {
    if (!stopping_ && Now() >= inspect_at) {
      Inspect();
      inspect_at = Now() + kPause;
      backlog_.Retry();
      if (backlog_.broken()) report_(backlog_.written());
    }
    if (const DiskWrite* write = backlog_.Next()) {
      Write(*write);
    } else {
      mutex_.AwaitWithTimeout(absl::Condition(&has_work), kPause);
    }
  }
}

void DiskWriter::Write(const DiskWrite& write) {
  // Half of the reserve is for failovers alone.
  const uint64_t kept_bytes = write.content == DiskContent::kShared ? DiskReserve::kBytes / 2 : 0;
  health_.Begin(Now());
  mutex_.Unlock();
  absl::Status status = write.Run();
  while (absl::IsResourceExhausted(status) && write.MayRetry(status) &&
         reserve_.Release(write.argument.size(), kept_bytes)) {
    status = write.Run();
  }
  mutex_.Lock();
  health_.End(Now(), write.is_sync());
  if (backlog_.Finish(write, status)) report_(backlog_.written());
}

void DiskWriter::Inspect() {
  mutex_.Unlock();
  const std::optional<DiskSpace> space = reserve_.Refill();
  mutex_.Lock();
  health_.set_space(space);
  if (health_.needs_probe() && backlog_.Next() == nullptr && !std::exchange(probing_, true))
    probing_ = prober_.Start();
}

void DiskWriter::Probe() {
  const absl::Duration begin = Now();
  reserve_.Probe();
  const absl::MutexLock lock(&mutex_);
  health_.NoteSync(Now() - begin);
  probing_ = false;
}

}  // namespace slotmesh::node
