// Decides which lease the engine may use for writes, and whether the ledger has a majority.
//
// The ledger requests the lease and knows its end (slots/ledger/lease.h). This machine numbers the
// leases with a tenure. The engine writes only if its picture names the current tenure, so a lease
// for a new map never admits a write that was routed by an old map.
//
// Inputs: ControlFacts, LeaseInput, and the engine's proposals with their outcomes.
// Outputs: ControlOutput::lease, tenure() and has_majority().
//
// Rules (docs/internals/safety.md), with T the node timeout:
//   5       The engine's lease ends exactly when the ledger's lease ends.
//   7, 8    A new tenure starts when the lease is shortened, or when this node loses slots or its
//           shard. Pictures of an earlier tenure admit no more writes.
//   9       The node reports no majority once T has passed since it last saw one.
//   20, 22  Slots that this process gave away behind its own fence start no new tenure. The fence
//           stays until the engine has the new map, so the other slots stay writable.
//   32      The deletion of a whole database starts no new tenure, because no other shard gets its
//           slot before this one has dropped the keys.
//   43      A lease that has ended resumes only once the node has the users and settings that its
//           view has decided. If these have changed, a new tenure starts.
//
// Thread-compatible. No I/O, no clock and no randomness.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_LEASE_MACHINE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_LEASE_MACHINE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

struct LeaseInput {
  // The map and view of the next picture. Not null. While the node switches logs, they are older
  // than those in ControlFacts.
  std::shared_ptr<const slots::SlotMap> map;
  std::shared_ptr<const ledger::View> view;
  absl::Time lease_deadline = absl::InfinitePast();  // InfinitePast if there is no lease.
  bool is_voter = false;                             // This node's replica of the log has a vote.
  // When a majority last answered this node. Used only while this node leads the ledger.
  absl::Time majority_round = absl::InfinitePast();
  absl::Time leader_heard = absl::InfinitePast();  // See gossip::View::LeaderHeard.
  ledger::ConfigDigest config;                     // Of the users and settings in the next picture.
  bool config_behind = false;                      // The view has decided later ones.
};

class LeaseMachine {
 public:
  explicit LeaseMachine(const ControlOptions& options)
      : boot_(options.boot), node_timeout_(options.node_timeout) {}

  // Call before the engine's change is proposed. The engine has fenced any slots that the change
  // takes from this node's shard.
  void OnProposed(const ControlFacts& facts, const ProposeChange& proposal);
  // Call when the outcome for that ticket is reported to the engine.
  void OnDecided(uint64_t ticket);
  // Sets out->lease if the lease has changed. Returns true if tenure() or has_majority() has
  // changed. The caller must then publish a picture at once.
  [[nodiscard]] bool Step(const ControlFacts& facts, const LeaseInput& input, ControlOutput* out);
  // The time at which has_majority() expires unless the node sees a majority again.
  absl::Time NextDeadline() const;

  uint64_t tenure() const { return tenure_; }
  // True if this node has seen within the last T that the ledger can commit.
  bool has_majority() const { return has_majority_; }

 private:
  bool UpdateLease(const ControlFacts& facts, const LeaseInput& input, ControlOutput* out);
  bool LostSlots(const slots::NodeId& self, const LeaseInput& input) const;
  bool UpdateMajority(const ControlFacts& facts, const LeaseInput& input);

  const slots::BootId boot_;
  const absl::Duration node_timeout_;

  uint64_t tenure_ = 0;
  absl::Time until_ = absl::InfinitePast();
  ledger::ConfigDigest config_;                // When the engine last got a lease.
  std::shared_ptr<const slots::SlotMap> map_;  // From the last Step.
  std::shared_ptr<const ledger::View> view_;   // From the last Step.
  std::map<uint64_t, slots::SlotSet> offers_;  // Slots that the engine gives away, by ticket.
  std::vector<uint64_t> decided_offers_;       // Tickets that were decided since the last Step.
  absl::Time majority_seen_ = absl::InfinitePast();
  bool has_majority_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_LEASE_MACHINE_H_
