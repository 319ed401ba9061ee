// Does all work on the target besides the log, on a thread of its own: it uploads bases and the
// cluster's users and settings, looks for the bases of replicas, and prunes. Thread-safe.
#ifndef SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_
#define SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/shard_log.h"
#include "node/backup/target_worker.h"
#include "node/persist/local_file.h"
#include "node/snapshot/buffer_account.h"

namespace slotmesh::node {

class Housekeeper {
 public:
  struct BaseUpload {
    backup::Base base;  // Its manifest has no pieces yet.
    std::shared_ptr<LocalFile> file;
  };
  struct Pruning {
    std::string shard;
    int64_t horizon_ms = 0;
    // If not empty, also prunes what belongs to none of these shards.
    std::vector<std::string> all_shards = {};
  };
  struct News {
    std::optional<backup::BaseName> stored;  // By this node.
    std::optional<int64_t> listed_ms;  // A look has found no later base than this. 0: none at all.
  };

  Housekeeper(Clock& clock, BufferAccount buffers)
      : clock_(clock), buffers_(std::move(buffers)), worker_(clock, [this] { return Step(); }) {}

  TargetWorker& worker() { return worker_; }
  const TargetWorker& worker() const { return worker_; }

  // Each of these replaces an earlier request of its kind that is not done. Null cancels a base.
  void StoreBase(std::shared_ptr<BaseUpload> upload);
  void StoreRecord(int64_t ms, std::string json);
  void LookForBases(std::string shard);
  void Prune(Pruning pruning);

  void set_rate_limit(uint64_t bytes_per_second);
  bool has_base() const;
  News TakeNews();

 private:
  absl::StatusOr<bool> Step();
  absl::Status StepBase(backup::Repository& repository, const std::shared_ptr<BaseUpload>& upload);
  absl::Status Look(backup::Repository& repository, const std::string& shard);
  absl::Status FindExpired(backup::Repository& repository, const Pruning& pruning);

  Clock& clock_;
  const BufferAccount buffers_;
  std::deque<std::string> expired_;  // Only the worker's thread uses it.

  mutable std::mutex mutex_;          // Guards the members below.
  std::shared_ptr<BaseUpload> base_;  // Only the worker's thread uses what it points to.
  std::optional<std::pair<int64_t, std::string>> record_;
  std::optional<std::string> look_;
  std::optional<Pruning> pruning_;
  uint64_t rate_limit_ = 0;
  News news_;
  TargetWorker worker_;  // Last, because its thread uses the other members.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_HOUSEKEEPER_H_
