#include "node/backup/housekeeper.h"

#include <algorithm>

#include "admin/repository/retention.h"
#include "admin/repository/stored_file.h"
#include "slots/strings.h"

namespace slotmesh::node {

void Housekeeper::StoreBase(std::shared_ptr<BaseUpload> upload) {
  const std::lock_guard lock(mutex_);
  base_ = std::move(upload);
  news_ = {};
  worker_.Wake();
}

void Housekeeper::StoreRecord(int64_t ms, std::string json) {
  const std::lock_guard lock(mutex_);
  record_.emplace(ms, std::move(json));
  worker_.Wake();
}

void Housekeeper::LookForBases(std::string shard) {
  const std::lock_guard lock(mutex_);
  look_ = std::move(shard);
  worker_.Wake();
}

void Housekeeper::Prune(Pruning pruning) {
  const std::lock_guard lock(mutex_);
  pruning_ = std::move(pruning);
  worker_.Wake();
}

void Housekeeper::set_rate_limit(uint64_t bytes_per_second) {
  const std::lock_guard lock(mutex_);
  rate_limit_ = bytes_per_second;
}

bool Housekeeper::has_base() const {
  const std::lock_guard lock(mutex_);
  return base_ != nullptr || news_.stored.has_value();
}

Housekeeper::News Housekeeper::TakeNews() {
  const std::lock_guard lock(mutex_);
  return std::exchange(news_, {});
}

// A request stays until it has succeeded, so its error stays visible. The order is that of urgency.
absl::StatusOr<bool> Housekeeper::Step() {
  std::unique_lock lock(mutex_);
  const auto record = record_;
  const std::shared_ptr<BaseUpload> base = base_;
  const std::optional<std::string> look = look_;
  const std::optional<Pruning> pruning = pruning_;
  lock.unlock();
  if (!record && base == nullptr && !look && !pruning && expired_.empty()) return false;
  const absl::StatusOr<backup::Repository*> connected = worker_.Connect();
  if (!connected.ok()) return connected.status();
  backup::Repository& repository = **connected;
  absl::Status status;
  if (record.has_value()) {
    status = repository.Put(StrCat(backup::kConfigFolder, "/", record->first), record->second);
    lock.lock();
    if (status.ok() && record_ == record) record_.reset();
  } else if (base != nullptr) {
    status = StepBase(repository, base);
  } else if (look.has_value()) {
    status = Look(repository, *look);
  } else if (!expired_.empty()) {
    status = repository.Delete(expired_.front());
    if (status.ok()) expired_.pop_front();
  } else if (pruning.has_value()) {
    status = FindExpired(repository, *pruning);
  }
  if (!status.ok()) return status;
  return true;
}

absl::Status Housekeeper::StepBase(backup::Repository& repository,
                                   const std::shared_ptr<BaseUpload>& upload) {
  backup::Base& base = upload->base;
  backup::StoredFile& stored = base.manifest.file;
  std::unique_lock lock(mutex_);
  const uint64_t rate = rate_limit_;
  lock.unlock();
  const uint64_t left = upload->file->size() - stored.bytes;
  if (left == 0) {
    const backup::ShardFolders folders(base.manifest.state.shard);
    absl::Status status =
        repository.Put(StrCat(folders.bases, "/", base.name.Name()), backup::ToJson(base.manifest));
    lock.lock();
    if (!status.ok() || base_ != upload) return status;
    base_.reset();
    news_.stored = base.name;
    return status;
  }
  const int64_t begin_ns = clock_.MonotonicNanos();
  const uint64_t bytes = std::min<uint64_t>(left, backup::PieceBytesFor(rate));
  const BufferCharge piece_and_object(buffers_, 2 * MemoryOfString(bytes));
  const auto piece = upload->file->Read(stored.bytes, bytes);
  absl::Status status =
      piece.ok() ? backup::AppendPiece(repository, *piece, &stored) : piece.status();
  if (!status.ok() || rate == 0) return status;
  worker_.Pause(absl::Seconds(static_cast<double>(piece->size()) / static_cast<double>(rate)) -
                absl::Nanoseconds(clock_.MonotonicNanos() - begin_ns));
  return status;
}

absl::Status Housekeeper::Look(backup::Repository& repository, const std::string& shard) {
  const auto names = repository.List(backup::ShardFolders(shard).bases);
  if (!names.ok()) return names.status();
  int64_t newest_ms = 0;
  for (const std::string& name : *names) {
    newest_ms = std::max(newest_ms, backup::BaseName::Parse(name).value_or(backup::BaseName()).ms);
  }
  const std::lock_guard lock(mutex_);
  look_.reset();
  news_.listed_ms = newest_ms;
  return absl::OkStatus();
}

absl::Status Housekeeper::FindExpired(backup::Repository& repository, const Pruning& pruning) {
  auto names =
      backup::ExpiredOfShard(repository, pruning.shard, pruning.horizon_ms, /*gone=*/false);
  if (!names.ok()) return names.status();
  expired_.insert(expired_.end(), names->begin(), names->end());
  if (!pruning.all_shards.empty()) {
    names = backup::ExpiredOfCluster(repository, pruning.all_shards, pruning.horizon_ms);
    if (!names.ok()) return names.status();
    expired_.insert(expired_.end(), names->begin(), names->end());
  }
  const std::lock_guard lock(mutex_);
  pruning_.reset();
  return absl::OkStatus();
}

}  // namespace slotmesh::node
