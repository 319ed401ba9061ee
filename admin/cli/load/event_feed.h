// Picks the events that `slotmesh events --follow` has not printed yet.
//
// A cause, or the next step of an operation, arrives a moment after its event. So the feed waits
// for a poll without news, but for at most kDelayedPollsMax polls. A step machine.
#ifndef SLOTMESH_ADMIN_CLI_LOAD_EVENT_FEED_H_
#define SLOTMESH_ADMIN_CLI_LOAD_EVENT_FEED_H_

#include <utility>
#include <vector>

#include "admin/load/events.h"

namespace slotmesh::admin {

class EventFeed {
 public:
  static constexpr int kDelayedPollsMax = 3;

  explicit EventFeed(EventHistory printed) : printed_(printed), known_(std::move(printed)) {}

  // Takes the history of any member. Returns the new events in the form of Condensed().
  std::vector<ClusterEvent> Poll(const EventHistory& history);

 private:
  EventHistory printed_;
  EventHistory known_;
  int delayed_polls_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_LOAD_EVENT_FEED_H_
