// Decides when a recording node takes a base, records the cluster's users and settings, and prunes.
// A Housekeeper does the work on the target.
//
// The primary takes the first base of a run, so that the run is restorable from its start. A
// replica takes the later ones if there is one. Engine thread only.
#ifndef SLOTMESH_NODE_BACKUP_BASE_KEEPER_H_
#define SLOTMESH_NODE_BACKUP_BASE_KEEPER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "admin/repository/marks.h"
#include "node/backup/backup_source.h"
#include "node/backup/housekeeper.h"
#include "node/backup/local_snapshot.h"
#include "node/stats/log.h"

namespace slotmesh::node {

// True for the one shard that looks after what all shards have in common.
inline bool IsLead(const backup::ShardState& state) {
  return !state.shards.empty() && state.shards.front() == state.shard;
}

class BaseKeeper {
 public:
  struct Cut {
    backup::Position position;
    int64_t ms = 0;
    int database = 0;
    backup::ShardState state;
  };
  struct Environment {
    const LocalSnapshot::Environment& snapshots;
    const BackupSource& source;
    Log& log;
    std::function<Cut()> cut;  // Called when a base's snapshot begins.
    std::function<bool()> may_cut;
  };

  explicit BaseKeeper(Environment environment)
      : env_(std::move(environment)),
        engine_(env_.snapshots.save.engine),
        housekeeper_(engine_.clock, env_.snapshots.save.snapshots.buffers()) {}

  // This node has begun the run of `mark`. Without a base, it cuts one within the call if it can.
  void OnRun(const backup::Mark& mark);
  // Call from a timer. `state` is absent while the node does not record. On a primary, it keeps
  // mark->base_ms current, and returns false if the target has lost the shard's newest base.
  bool Step(bool leads, const std::optional<backup::ShardState>& state, backup::Mark* mark);
  void AbortSnapshot() { snapshot_.reset(); }

  // True if the target has a base for that moment of this node's run.
  bool Covers(int64_t ms) const { return first_base_ms_.has_value() && *first_base_ms_ <= ms; }
  bool busy() const { return snapshot_ != nullptr || housekeeper_.has_base(); }
  std::string error() const {
    return error_.empty() ? housekeeper_.worker().state().error : error_;
  }
  TargetWorker& worker() { return housekeeper_.worker(); }

 private:
  // True at most once in `period_ms`.
  bool IsTime(int64_t period_ms, int64_t* last_ms) const;
  bool IsBaseDue(bool leads, const backup::Mark& mark) const;
  void TakeBase();
  void FinishSnapshot();
  bool TakeNews(backup::Mark* mark);
  void KeepRecord(int64_t ms);
  void KeepHouse(const backup::ShardState& state, const backup::Mark& mark);

  const Environment env_;
  Engine& engine_;
  Cut cut_;  // Of the last snapshot.
  std::unique_ptr<LocalSnapshot> snapshot_;
  std::string error_;  // Of the last snapshot.
  std::optional<int64_t> first_base_ms_;
  std::optional<std::string> record_version_;
  std::optional<backup::ClusterRecord> record_;
  // These times are monotonic.
  int64_t failed_ms_ = 0;
  int64_t recorded_ms_ = 0;
  int64_t looked_ms_ = 0;
  int64_t pruned_ms_ = 0;
  Housekeeper housekeeper_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_BACKUP_BASE_KEEPER_H_
