// The ShardRole of a cluster member. It answers the engine from the current picture of the cluster,
// and makes replication follow the primary that the slot map names.
//
// Engine thread only. Borrows all its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_MEMBER_ROLE_H_
#define SLOTMESH_NODE_MEMBER_MEMBER_ROLE_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/time/time.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/cluster/serving/synced_writes.h"
#include "node/engine/shard_role.h"
#include "node/member/events/client_audit.h"
#include "node/replication/replication.h"

namespace slotmesh::node {

class MemberRole final : public ShardRole {
 public:
  struct Dependencies {
    Engine& engine;
    ClusterState& state;
    SyncedWrites& synced_writes;
    StagedMoves& staged;
    Replication& replication;
    // The view that this node's files held when the process started. Null if they held none.
    const ledger::View* stored_view = nullptr;
    // True while this node is the target of a slot move.
    std::function<bool()> imports_running;
    // See Server::ApproveReplies.
    std::function<void()> approve_replies;
    // See ControlDriver::EngineTurned.
    std::function<void(absl::Duration again_within)> engine_turned;
  };
  // Is Engine::role from construction to destruction.
  explicit MemberRole(const Dependencies& dependencies);
  ~MemberRole() override;

  // Call once, after the node's files are loaded. Until then FollowMap() does nothing.
  void OnLoaded();
  void set_audit(ClientAudit* audit) { audit_ = audit; }
  bool loaded() const { return loaded_; }
  // Makes this node a primary or a replica, as the current slot map says.
  void FollowMap();
  // Call several times a second.
  void Tick();
  // The replication offset by which the cluster ranks this node in a failover. 0 if the node must
  // not be promoted.
  uint64_t OfferedOffset() const;
  // The keys of its shard's slots on a replica that offers no offset. Absent on every other node,
  // and while data is loaded or received.
  std::optional<uint64_t> KeysWithoutOffset() const;
  // The offset up to which the data is current, even if the node does not offer it for a failover.
  uint64_t KeptOffset() const { return deps_.replication.kept_offset(); }
  // HandOver() for a replica of `shard`, which is this node's shard in `view`.
  void HandOverTo(const ledger::View& view, const slots::ShardInfo& shard,
                  const ledger::NodeBoot& replica, std::function<void(bool)> done);

  Verdict Admit(const SlotRequest& request, const Client& client) override {
    return state_.Admit(request, client);
  }
  Verdict AdmitExtensionWrite(uint32_t protocol) const override;
  bool MayAcknowledge() override { return state_.MayAcknowledge(); }
  int64_t LeaseEndNanos() const override { return state_.LeaseEndNanos(); }
  bool MayChange(slots::Slot slot) override { return state_.MayChange(slot); }
  bool HoldsReply(uint64_t offset) override;
  bool IsSafe(uint64_t offset) override { return deps_.synced_writes.IsSafe(offset); }
  bool EnoughInSync() override { return deps_.synced_writes.EnoughInSync(); }
  bool AwaitsReplicas() const override { return deps_.synced_writes.in_sync().open(); }
  int64_t InSyncCopies() const override;
  bool PromisesSyncedWrites() const override;
  bool GivesCopies() const override;
  std::string ProcessName() const override;
  bool MayTakeOver(const ReplicaAddress& replica) const override;
  bool HandOver(const ReplicaAddress& replica, std::function<void(bool)> done) override;
  bool IsOpen(slots::Slot slot) const override { return state_.open_slots().Find(slot) != nullptr; }
  bool StagesMoves() const override;
  void DropStaged() override { deps_.staged.Clear(); }
  void Audit(Client& client, const Command& command, Args args) override {
    if (audit_ != nullptr) audit_->OnCommand(client, command, args);
  }
  bool ServesSlots() const override;
  std::string_view DownReason() const override { return state_.down_reason(); }
  void EngineTurned() override;

 private:
  // Null if this node is in no shard.
  const ledger::InSyncSet* OwnInSyncSet() const;
  std::optional<ledger::NodeBoot> FindReplica(const ReplicaAddress& replica) const;

  const Dependencies deps_;
  ClusterState& state_;
  ClientAudit* audit_ = nullptr;
  bool loaded_ = false;
  uint64_t loaded_offset_ = 0;  // The replication offset right after the files were loaded.
  int64_t last_tick_ms_ = 0;
  int64_t majority_ms_ = 0;  // For how long this node has had a majority.
  // The part of the link's downtime in which the primary was seen able to write.
  int64_t missed_ms_ = 0;
  int64_t passes_safe_replies_until_ms_ = 0;  // Zero outside a hand-over.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_MEMBER_ROLE_H_
