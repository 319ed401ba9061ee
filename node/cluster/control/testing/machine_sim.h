// A small world for the simulations of one step machine: the real ledger::State without consensus,
// and peer reports that the test sets directly. For tests only.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_MACHINE_SIM_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_MACHINE_SIM_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "slots/ledger/state.h"

namespace slotmesh::node::machine_sim {

inline constexpr absl::Duration kNodeTimeout = absl::Seconds(3);
inline constexpr absl::Time kStart = absl::FromUnixSeconds(1'700'000'000);

// A nonzero id. Ids sort like their numbers. REQUIRES: 0 <= number < 255.
template <typename Id>
Id IdOf(int number) {
  return Id::FromBytes(std::string(20, static_cast<char>(number + 1)));
}
inline slots::NodeId NodeOf(int number) { return IdOf<slots::NodeId>(number); }
inline slots::ShardId ShardOf(int number) { return IdOf<slots::ShardId>(number); }
slots::NodeInfo InfoOf(int number);

class Peers final : public PeerReports {
 public:
  // Records a beat. The sender counts as alive from `now` on.
  void Hear(absl::Time now, const gossip::Beat& beat);
  // REQUIRES: the node has been heard.
  void DeclareDead(absl::Time now, const slots::NodeId& node);
  // Others report a new process as alive, and none of its beats has arrived. REQUIRES: as above.
  void HearOfRestart(absl::Time now, const slots::NodeId& node);
  void set_isolated(bool isolated) { isolated_ = isolated; }

  size_t size() const override { return peers_.size(); }
  gossip::MemberView At(uint32_t index) const override;
  std::optional<gossip::MemberView> Find(const slots::NodeId& node) const override;
  absl::Time LastHeard(const slots::NodeId& node) const override;
  bool isolated() const override { return isolated_; }

 private:
  struct Peer {
    gossip::Member member;
    gossip::State state = gossip::State::kAlive;
    slots::BootId boot = 0;
    absl::Time since;
    gossip::Heard heard;
  };
  static gossip::MemberView ViewOf(const Peer& peer);

  std::map<slots::NodeId, Peer> peers_;
  bool isolated_ = false;
};

// A log that commits each entry at once.
class Log {
 public:
  explicit Log(const slots::LogId& id = IdOf<slots::LogId>(0), absl::Time created = kStart);

  ledger::ApplyResult Apply(const ledger::Change& change);
  // Aborts the process if the log refuses the change.
  void MustApply(const ledger::Change& change);
  // Adds node `node` with boot id 1 as the primary of the new shard `shard`.
  void AddPrimary(int node, int shard, const slots::SlotSet& slots);
  // Adds node `node` with boot id 1 as an in-sync replica.
  void AddReplica(int node, int shard);
  void SetSynced(int shard, bool synced);
  // Registers the node's next process and returns its boot id.
  slots::BootId Restart(int node);

  const ledger::State& state() const { return state_; }
  const ledger::View& view() const { return state_.view(); }
  const slots::ShardInfo& shard(int shard) const { return *view().FindShard(ShardOf(shard)); }
  // The facts of a node that leads this log and has a majority.
  ControlFacts Facts(absl::Time now, const slots::NodeId& self, const Peers& peers,
                     const LocalState& local) const;

 private:
  ledger::State state_;
};

}  // namespace slotmesh::node::machine_sim

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_TESTING_MACHINE_SIM_H_
