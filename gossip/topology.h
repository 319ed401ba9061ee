// Decides which members exchange beats (SAFETY 47).
//
// In a *mesh*, each voter does so with every member. In a *star*, only the ledger's leader does, so
// that the work of the other members does not grow with the cluster. In both, the voters beat each
// other, and so do the members of a shard.
//
// Each node decides for itself. It takes the star in a large cluster, unless a member speaks an
// older protocol or no leader was named for 2 T. Nodes may disagree for a moment, because a probe
// precedes each suspicion.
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
  slots::NodeId hub;  // The centre of the star. Zero while no leader is known, and in a mesh.

  // True if the two are *direct peers*, which beat each other every T/10.
  bool AreDirect(const Member& a, const Member& b) const {
    if (a.shard == b.shard && !a.shard.is_zero()) return true;
    return star ? (a.voter && b.voter) || a.id == hub || b.id == hub : a.voter || b.voter;
  }

  friend bool operator==(const Topology&, const Topology&) = default;
};

class LeaderWatch {
 public:
  // The first protocol version whose messages name the leader, and that knows the star.
  static constexpr uint32_t kSince = 6;

  LeaderWatch(const Options& options, absl::Time now) : options_(options), waits_since_(now) {}

  void OnOwnRole(absl::Time now, bool is_leader, uint64_t term);
  // Returns true if the message shows that leader() leads.
  bool OnMessage(absl::Time now, const Message& message);
  // Starts the 2 T again, because this process could not have heard a leader until now.
  void RestartWait(absl::Time now) { waits_since_ = now; }

  // A node passes on only what it has heard itself, so that no rumour outlives its cause.
  LeaderNews News(absl::Time now) const;
  Topology TopologyOf(absl::Time now, size_t members) const;

  // Zero if none is known. It may have died.
  const slots::NodeId& leader() const { return leader_; }
  // When another node last said itself that it leads.
  absl::Time leader_heard() const { return heard_; }

 private:
  bool leads() const { return leader_ == options_.self; }
  bool IsRecent(absl::Time now, absl::Time then) const {
    return now - then < 3 * options_.beat_interval();
  }

  const Options options_;
  slots::NodeId leader_;
  uint64_t term_ = 0;
  absl::Time heard_ = absl::InfinitePast();
  bool heard_is_leader_ = false;             // heard_ concerns leader_.
  absl::Time named_ = absl::InfinitePast();  // When any member last named leader_.
  absl::Time waits_since_;
  absl::Time older_member_heard_ = absl::InfinitePast();
  absl::Time mesh_until_ = absl::InfinitePast();
};

}  // namespace slotmesh::gossip

#endif  // SLOTMESH_GOSSIP_TOPOLOGY_H_
