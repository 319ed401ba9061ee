// Builds the pictures that the control thread gives the engine, and limits how often it does so.
//
// While a restarted node waits for a majority, the picture has an empty map and shows the stored
// map beside it. The ledger's view may then be as old as its snapshot, so the engine must not serve
// by it (SAFETY 27).
//
// Thread-compatible. No I/O and no clock. A picture costs O(members).
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_PICTURE_PUBLISHER_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_PICTURE_PUBLISHER_H_

#include <map>
#include <memory>

#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/failover_machine.h"
#include "node/cluster/control/stored_map.h"
#include "node/cluster/link/control_link.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

class PicturePublisher {
 public:
  // The shortest time between two pictures, unless a change is urgent.
  static constexpr absl::Duration kInterval = absl::Milliseconds(200);
  // The longest time between two pictures of a small cluster, if only gossip has arrived.
  static constexpr absl::Duration kRoutineInterval = absl::Milliseconds(500);
  // In a large cluster such pictures cost more, so they are rarer.
  static constexpr absl::Duration kRoutinePausePerMember = absl::Milliseconds(9);
  static constexpr absl::Duration kRoutinePauseMax = absl::Seconds(2);

  struct Sources {
    ControlFacts facts;
    const FailoverMachine& failover;
    const StoredMap& stored_map;
    const std::map<slots::NodeId, absl::Time>& linked_since;  // The peers with an open stream.
  };

  explicit PicturePublisher(absl::Duration node_timeout) : node_timeout_(node_timeout) {}

  // The newest map for the engine, and its view. Both are null until the first SetMap.
  const std::shared_ptr<const slots::SlotMap>& map() const { return map_; }
  const std::shared_ptr<const ledger::View>& view() const { return view_; }
  // Also marks the picture as changed.
  void SetMap(std::shared_ptr<const slots::SlotMap> map, std::shared_ptr<const ledger::View> view);
  // Replaces the map and the view with the empty ones that a waiting node shows.
  void ClearMap();

  void MarkChanged() { changed_ = true; }
  // Gossip has newer figures about a peer. They are not worth waking a thread.
  void MarkHeard() { heard_ = true; }
  // Makes the next picture due at once.
  void MarkUrgent();
  bool changed() const { return changed_ || heard_; }
  bool IsDue(absl::Time now) const { return now >= DueAt(); }
  // When the node needs a step to publish the next picture. InfiniteFuture if nothing has changed.
  absl::Time NextDeadline() const;

  // Adds the map, the leader and the peers' health to `picture`, and moves it to out->picture.
  // REQUIRES: SetMap was called.
  void Publish(const Sources& sources, ClusterPicture picture, ControlOutput* out);

 private:
  absl::Time DueAt() const;
  void AddPeers(const Sources& sources, ClusterPicture* picture) const;
  // The engine displays `map`, but does not serve by it.
  void ShowOnly(std::shared_ptr<const slots::SlotMap> map, ClusterPicture* picture) const;
  void ShowStoredMap(const Sources& sources, ClusterPicture* picture) const;

  const absl::Duration node_timeout_;
  std::shared_ptr<const slots::SlotMap> map_;
  std::shared_ptr<const ledger::View> view_;
  // The engine detects a change by comparing pointers, so all pictures share these two objects.
  const std::shared_ptr<const slots::SlotMap> empty_map_ = slots::SlotMap::Empty();
  const std::shared_ptr<const ledger::View> empty_view_ = std::make_shared<ledger::View>();
  bool changed_ = true;
  bool heard_ = false;
  absl::Time published_at_ = absl::InfinitePast();
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_PICTURE_PUBLISHER_H_
