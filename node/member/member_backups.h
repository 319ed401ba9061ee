// The BackupSource of a cluster member. It answers from the current picture of the cluster.
//
// Engine thread only. Borrows all its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_BACKUPS_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_BACKUPS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "node/backup/backup_source.h"
#include "node/backup/backups.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/member/cluster_observer.h"

namespace slotmesh::node {

class MemberBackups final : public BackupSource {
 public:
  // Is the source of `backups` from now on, and notifies it of new maps.
  MemberBackups(const Engine& engine, ClusterState& state, const StagedMoves& staged,
                ClusterObserver& observer, Backups& backups);

  // Call several times a second. Exchanges the backup's health with the other members.
  void Tick();

  std::optional<backup::ShardState> Describe() const override;
  uint64_t slot_changes() const override { return slot_changes_; }
  bool IsSurelyPrimary() const override;
  BaseTaker WhoTakesBases() const override;
  bool AllShardsAreCurrent() const override;
  backup::Layout LayoutFor(const Client& client) const override;
  backup::ClusterRecord Record() const override;
  std::optional<std::string> RecordVersion() const override;

 private:
  void AfterMap();
  void MeasureSkew();

  const Engine& engine_;
  ClusterState& state_;
  const StagedMoves& staged_;
  ClusterObserver& observer_;
  Backups& backups_;
  slots::SlotSet closed_slots_;  // This shard's slots that do not move key by key.
  uint64_t slot_changes_ = 0;
  int64_t skew_ms_ = 0;
  int64_t next_measure_ns_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_BACKUPS_H_
