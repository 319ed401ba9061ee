// Decides which members exchange beats (SAFETY 47).
//
// In a *mesh*, each voter does so with every member. In a *star*, only one member does, the *hub*,
// so that the work of the others does not grow with the cluster. In both, the voters beat each
// other, and so do the members of a shard. A large cluster is a star, unless a member speaks an
// older protocol.
//
// The hub is the ledger's leader. After T without one, the first live voter stands in, so that the
// members still know each other's condition. Nodes may disagree about the hub for a moment, because
// a probe precedes each suspicion.
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_GOSSIP_TOPOLOGY_H_
#define SLOTMESH_GOSSIP_TOPOLOGY_H_

#include <cstddef>
#include <cstdint>

#include "absl/time/time.h"
#include "gossip/members.h"
#include "gossip/message.h"
#include "gossip/options.h"
#include "slots/ids.h"

namespace slotmesh::gossip {

struct Topology {
  bool star = false;
  slots::NodeId hub;  // Zero while none is known, and in a mesh.

  // True if the two are *direct peers*, which beat each other every T/10.
  bool AreDirect(const Member& a, const Member& b) const {
    if (a.shard == b.shard && !a.shard.is_zero()) return true;
    return star ? (a.voter && b.voter) || a.id == hub || b.id == hub : a.voter || b.voter;
  }

  friend bool operator==(const Topology&, const Topology&) = default;
};

// How many other members' beats a hub adds to each of its beats to a voter, or to another member.
size_t ForwardedPerBeat(size_t members, bool to_voter);

class HubWatch {
 public:
  // The first protocol version that knows the star.
  static constexpr uint32_t kSince = 6;

  HubWatch(const Options& options, absl::Time now) : options_(options), led_at_(now) {}

  // `term` is that in which this node leads the ledger, or 0.
  void OnOwnTerm(absl::Time now, uint64_t term);
  // Call once in a round. `first_voter`: this node votes, and hears no voter with a lower id.
  void OnRound(absl::Time now, bool first_voter);
  // Returns true if the message shows that its hub leads the ledger.
  bool OnMessage(absl::Time now, const Message& message);
  // This process could not have heard a leader until now.
  void OnPause(absl::Time now) { led_at_ = now; }

  // A node passes on only what it has heard itself, so that no rumour outlives its cause.
  HubNews News(absl::Time now) const;
  Topology TopologyOf(absl::Time now, size_t members) const;
  // When another node last said itself that it leads.
  absl::Time leader_heard() const { return leader_heard_; }

 private:
  bool is_hub() const { return hub_ == options_.self; }
  bool leads() const { return is_hub() && term_ != 0; }
  bool IsRecent(absl::Time now, absl::Time then) const {
    return now - then < 3 * options_.beat_interval();
  }
  void SetHub(const slots::NodeId& hub, uint64_t term);

  const Options options_;
  slots::NodeId hub_;  // It may have died.
  uint64_t term_ = 0;  // As in HubNews.
  absl::Time hub_heard_ = absl::InfinitePast();
  absl::Time hub_named_ = absl::InfinitePast();  // By any member.
  absl::Time leader_heard_ = absl::InfinitePast();
  absl::Time led_at_;  // The last time at which the ledger may have had a leader.
  absl::Time older_member_heard_ = absl::InfinitePast();
  absl::Time mesh_until_ = absl::InfinitePast();
};

}  // namespace slotmesh::gossip

#endif  // SLOTMESH_GOSSIP_TOPOLOGY_H_
