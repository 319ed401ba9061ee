// Finds the beginnings and ends of the outages of nodes, of shards and of the majority.
//
// An outage begins when this member sees its subject fail. It ends when the history has no end for
// it and the subject works, so a restarted member also ends what it has not seen begin. Members
// number the outages of each process alike, and therefore need no message to agree on an event.
//
// A step machine without a clock. While nothing changes, a step costs one pass over the peers.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_OUTAGE_FINDER_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_OUTAGE_FINDER_H_

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "admin/load/events.h"
#include "node/cluster/link/control_link.h"

namespace slotmesh::node {

class OutageFinder {
 public:
  // A restarted process answers before the ledger knows that it is new. So an outage ends only when
  // the ledger names another process, or when the subject has worked for this time.
  static constexpr absl::Duration kSettleTime = absl::Seconds(3);
  // A member that was paused misses the majority for a moment, and one that starts for longer.
  static constexpr absl::Duration kMinorityTime = absl::Milliseconds(500);
  static constexpr absl::Duration kStartTime = absl::Seconds(5);

  // Call after each change of the history, which includes the results of Step().
  void Follow(const admin::EventHistory& history);
  // Call with each picture, and several times a second. REQUIRES: all are of one log.
  std::vector<admin::ClusterEvent> Step(const ClusterPicture& picture, const slots::NodeId& self,
                                        absl::Time now);
  // When the current outage of the node began. Zero stands for the majority.
  std::optional<absl::Time> DownSince(const slots::NodeId& node) const;

 private:
  using Subject = std::pair<admin::EventKind, std::string>;
  struct Outage {
    admin::ClusterEvent begin;
    std::optional<admin::ClusterEvent> unsettled_end;
  };
  using Outages = std::map<std::pair<Subject, slots::BootId>, Outage>;
  class Witness;

  void FindBeginnings(const Witness& witness, std::vector<admin::ClusterEvent>* found);
  void FindEnds(const Witness& witness, std::vector<admin::ClusterEvent>* found);

  Outages open_;
  std::map<Outages::key_type, uint64_t> ended_;  // The number of outages of each other process.
  std::set<Subject> down_;                       // As FindBeginnings() has last seen it.
  // The inputs of that call.
  std::shared_ptr<const slots::SlotMap> map_ = slots::SlotMap::Empty();
  std::vector<slots::NodeId> failed_;
  bool had_majority_ = false;
  std::optional<absl::Time> minority_since_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_OUTAGE_FINDER_H_
