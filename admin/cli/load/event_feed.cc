#include "admin/cli/load/event_feed.h"

#include <algorithm>

namespace slotmesh::admin {

std::vector<ClusterEvent> EventFeed::Poll(const EventHistory& history) {
  if (history.log != known_.log) known_ = printed_ = {.log = history.log};
  if (known_.Merge(history) && delayed_polls_++ < kDelayedPollsMax) return {};
  delayed_polls_ = 0;
  if (known_ == printed_) return {};
  EventHistory news;
  for (const ClusterEvent& event : known_.events) {
    const auto old = std::ranges::find_if(
        printed_.events, [&](const ClusterEvent& one) { return one.IsSameAs(event); });
    if (old == printed_.events.end() || event.kind == EventKind::kStop) {
      news.events.push_back(event);
    } else if (event.repeats > old->repeats) {
      news.events.emplace_back(event).repeats -= old->repeats;
    }
  }
  printed_ = known_;
  return news.Condensed();
}

}  // namespace slotmesh::admin
