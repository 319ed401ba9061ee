// The one interface between the engine and the cluster: this node's role in its shard.
//
// StandaloneRole implements it for a server alone, and MemberRole (node/member/member_role.h) for a
// member of a cluster. Engine::role always points to one of them. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_SHARD_ROLE_H_
#define SLOTMESH_NODE_ENGINE_SHARD_ROLE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "node/clients/client.h"
#include "node/engine/refusal.h"
#include "node/registry/command_spec.h"
#include "node/registry/registry.h"
#include "slots/ids.h"
#include "slots/router.h"

namespace slotmesh::node {

// For EXEC, `flags` and `keys` cover all queued commands.
struct SlotRequest {
  const Command& command;
  Args args;
  Flag flags;
  slots::KeySlots keys;  // The slots of the keys or shard channels.
  RequestOrigin origin = RequestOrigin::kClient;
  int64_t now_ms = 0;
};

// How a replica identifies itself to its primary.
struct ReplicaAddress {
  std::string host;
  uint16_t port = 0;
  slots::NodeId node;  // Zero outside a cluster, and for a replica that does not send its id.
};

class ShardRole {
 public:
  ShardRole(const ShardRole&) = delete;
  ShardRole& operator=(const ShardRole&) = delete;
  virtual ~ShardRole() = default;

  // For the commands whose meaning differs in cluster mode. It is not virtual, because the
  // dispatcher asks for every request.
  bool in_cluster() const { return in_cluster_; }

  // --- Requests and replies. ---

  // Decides whether a request that names, reads or writes keys may run on this node now.
  virtual Verdict Admit(const SlotRequest& request, const Client& client) = 0;
  // Refuses a write of an extension type while a member's protocol version is below the type's.
  virtual Verdict AdmitExtensionWrite(uint32_t protocol) const = 0;
  // True while replies to writes may be sent (SAFETY 7). Otherwise the caller closes the connection
  // (SAFETY 16).
  virtual bool MayAcknowledge() = 0;
  // The monotonic time from which MayAcknowledge() is false unless the lease is renewed. The thread
  // that sends a reply compares it with the clock.
  virtual int64_t LeaseEndNanos() const = 0;
  // True if keys of the slot may be removed now outside a request.
  virtual bool MayChange(slots::Slot slot) = 0;

  // --- write-safety synced (SAFETY 11 to 16). Offsets are those of Journal::data_offset(). ---

  // True if a reply that depends on `offset` must wait until IsSafe(offset). In that case it also
  // asks the replicas for acknowledgements.
  virtual bool HoldsReply(uint64_t offset) = 0;
  virtual bool IsSafe(uint64_t offset) = 0;
  // True if at least min-in-sync copies are in sync.
  virtual bool EnoughInSync() = 0;
  // True if an in-sync replica has not yet acknowledged what a reply depends on.
  virtual bool AwaitsReplicas() const = 0;
  // Number of in-sync copies, this node included. 0 unless this node is a primary in a cluster.
  virtual int64_t InSyncCopies() const = 0;
  // True if the ledger records that this shard acknowledges writes in synced mode.
  virtual bool PromisesSyncedWrites() const = 0;

  // --- Replication. ---

  // False for a restarted primary, whose older data would overwrite its replicas' (SAFETY 14).
  virtual bool GivesCopies() const = 0;
  // "node id:boot id", which a replica sends to its primary. Empty outside a cluster.
  virtual std::string ProcessName() const = 0;
  // True if the replica may be promoted. In a synced shard it must be in sync (SAFETY 13).
  virtual bool MayTakeOver(const ReplicaAddress& replica) const = 0;
  // Starts to promote the replica, and later passes to `done` whether it became the primary.
  // Returns false without calling `done` if the caller must switch the roles over the replication
  // link. REQUIRES: writes are paused and the replica has all data.
  virtual bool HandOver(const ReplicaAddress& replica, std::function<void(bool)> done) = 0;

  // --- Slot moves. ---

  // True while the slot moves key by key, so that another node may have some of its keys.
  virtual bool IsOpen(slots::Slot slot) const = 0;
  // True while this node holds staged data of a slot move. No RDB file contains that data.
  virtual bool StagesMoves() const = 0;
  // Discards the staged data, because a full copy replaces this node's data.
  virtual void DropStaged() = 0;

  // --- Events. ---

  // Records that the client has run a command with Flag::kAudited. If the command waits, a second
  // call with empty `args` follows once its reply is written.
  virtual void Audit(Client& /*client*/, const Command& /*command*/, Args /*args*/) {}

  // --- Health. ---

  // True if this node is the primary of at least one slot.
  virtual bool ServesSlots() const = 0;
  // Why cluster_state is not ok. Empty if it is ok. Valid until the next turn of the event loop.
  virtual std::string_view DownReason() const = 0;
  // Reports that the engine thread is alive. Long scripts and module commands call it.
  virtual void EngineTurned() = 0;

 protected:
  explicit ShardRole(bool in_cluster) : in_cluster_(in_cluster) {}

 private:
  const bool in_cluster_;
};

// A server outside cluster mode serves every key and waits for nobody.
class StandaloneRole : public ShardRole {
 public:
  StandaloneRole() : ShardRole(/*in_cluster=*/false) {}

  Verdict Admit(const SlotRequest&, const Client&) override { return std::nullopt; }
  Verdict AdmitExtensionWrite(uint32_t) const override { return std::nullopt; }
  bool MayAcknowledge() override { return true; }
  int64_t LeaseEndNanos() const override { return INT64_MAX; }
  bool MayChange(slots::Slot) override { return true; }
  bool HoldsReply(uint64_t) override { return false; }
  bool IsSafe(uint64_t) override { return true; }
  bool EnoughInSync() override { return true; }
  bool AwaitsReplicas() const override { return false; }
  int64_t InSyncCopies() const override { return 0; }
  bool PromisesSyncedWrites() const override { return false; }
  bool GivesCopies() const override { return true; }
  std::string ProcessName() const override { return {}; }
  bool MayTakeOver(const ReplicaAddress&) const override { return true; }
  bool HandOver(const ReplicaAddress&, std::function<void(bool)>) override { return false; }
  bool IsOpen(slots::Slot) const override { return false; }
  bool StagesMoves() const override { return false; }
  void DropStaged() override {}
  bool ServesSlots() const override { return false; }
  std::string_view DownReason() const override { return {}; }
  void EngineTurned() override {}

 protected:
  // For test doubles that add routing.
  explicit StandaloneRole(bool in_cluster) : ShardRole(in_cluster) {}
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_SHARD_ROLE_H_
