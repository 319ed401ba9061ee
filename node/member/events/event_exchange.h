// Sends events to the other members, and fetches their histories.
//
// A message has its events twice: in version 1 for older members, which read only the first word,
// and in the current version. A third word asks the receiver to pass them on. A request without
// words asks for the history. Engine thread only. Borrows its dependencies.
#ifndef SLOTMESH_NODE_MEMBER_EVENTS_EVENT_EXCHANGE_H_
#define SLOTMESH_NODE_MEMBER_EVENTS_EVENT_EXCHANGE_H_

#include <cstdint>
#include <functional>
#include <vector>

#include "admin/load/events.h"
#include "node/cluster/serving/cluster_state.h"
#include "node/engine/all_nodes.h"

namespace slotmesh::node {

// True for an outage that a member has seen without a majority, and has not confirmed yet. Other
// members do not get it.
bool IsPresumedOutage(const admin::ClusterEvent& event);

class EventExchange {
 public:
  static constexpr size_t kFetchedMembers = 3;
  // The shortest time between two messages, except for changes of a small cluster's map.
  static constexpr int64_t kPauseNanos = 1'000'000'000;

  using Receiver = std::function<void(const admin::EventHistory&)>;
  struct Dependencies {
    const Engine& engine;
    const ClusterState& state;
    AllNodes& nodes;
    const admin::EventHistory& history;
    Receiver on_events;
  };

  explicit EventExchange(Dependencies dependencies);

  // Queues the events for all members.
  void Publish(std::vector<admin::ClusterEvent> events);
  // Sends the queued events if they are due at this monotonic time.
  void Send(int64_t now_ns);
  // Calls `done` with the merged histories of a few members, perhaps within this call. The history
  // is null if there were members to ask, and none has answered.
  void Fetch(const std::function<void(const admin::EventHistory*)>& done);

 private:
  AllNodes::Answer OnRequest(Args request);
  std::vector<slots::NodeId> NearestMembers() const;

  const Dependencies deps_;
  admin::EventHistory queued_;
  bool sends_directly_ = false;  // No other member is to pass the queued events on.
  int64_t send_at_ns_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_EVENTS_EVENT_EXCHANGE_H_
