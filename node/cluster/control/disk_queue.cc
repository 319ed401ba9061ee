#include "node/cluster/control/disk_queue.h"

#include <algorithm>
#include <string_view>

#include "slots/base/check.h"

namespace slotmesh::node {

absl::Status DiskWrite::Run() const {
  switch (kind) {
    case Kind::kAppend:
      return folder->Append(name, argument);
    case Kind::kRename:
      return folder->Rename(name, argument);
    case Kind::kFsync:
      return folder->Fsync(name);
    case Kind::kSyncDir:
      return folder->SyncDir();
    case Kind::kRemove:
      break;
  }
  const absl::Status removed = folder->Remove(name);
  return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
}

// After a failed fsync, Linux drops the unwritten pages, and the next fsync succeeds without them.
bool DiskWrite::MayRetry(const absl::Status& error) const {
  if (kind == Kind::kSyncDir) return absl::IsResourceExhausted(error);
  return kind != Kind::kFsync && !absl::IsDataLoss(error);
}

class DiskQueue::Folder final : public ledger::LogDisk {
 public:
  Folder(DiskQueue& queue, ledger::LogDisk& real, DiskContent content)
      : queue_(queue), real_(real), content_(content) {}

  std::string name() const override { return real_.name(); }
  absl::StatusOr<std::vector<std::string>> List() override { return AtStart().List(); }
  absl::StatusOr<std::string> Read(const std::string& name) override {
    return AtStart().Read(name);
  }
  absl::Status Truncate(const std::string& name, uint64_t size) override {
    return AtStart().Truncate(name, size);
  }
  absl::Status Append(const std::string& name, std::string_view bytes) override {
    return Add(Kind::kAppend, name, bytes);
  }
  absl::Status Rename(const std::string& from, const std::string& to) override {
    return Add(Kind::kRename, from, to);
  }
  absl::Status Remove(const std::string& name) override { return Add(Kind::kRemove, name); }
  absl::Status Fsync(const std::string& name) override { return Add(Kind::kFsync, name); }
  absl::Status SyncDir() override { return Add(Kind::kSyncDir, ""); }

 private:
  using Kind = DiskWrite::Kind;

  ledger::LogDisk& AtStart() {
    CHECK(!queue_.started_);
    return real_;
  }
  absl::Status Add(Kind kind, const std::string& name, std::string_view argument = {}) {
    return queue_.Add({&real_, kind, name, std::string(argument), content_});
  }

  DiskQueue& queue_;
  ledger::LogDisk& real_;
  const DiskContent content_;
};

ledger::LogDisk& DiskQueue::Wrap(ledger::LogDisk& folder, DiskContent content) {
  return *folders_.emplace_back(std::make_unique<Folder>(*this, folder, content));
}

absl::Status DiskQueue::Add(DiskWrite write) {
  if (!started_) return write.Run();
  uint64_t& end = write.content == DiskContent::kShared ? shared_end_ : ledger_end_;
  end = std::max(ledger_end_, shared_end_) + 1;
  writes_.push_back(std::move(write));
  return absl::OkStatus();
}

bool DiskQueue::OnWritten(absl::Time now, const Written& written) {
  const bool progress = written.shared > written_.shared && !shared().durable;
  if (progress) shared_progress_ = now;
  written_ = written;
  return progress && shared().durable;
}

}  // namespace slotmesh::node
