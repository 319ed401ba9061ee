#include "admin/cli/load/event_feed.h"

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

EventHistory CountedRequest(uint64_t serial, uint64_t repeats) {
  return {.events = {{.kind = EventKind::kRequest, .serial = serial, .repeats = repeats}}};
}

TEST(EventFeed, GivesEachRequestOnceWhicheverMemberAnswers) {
  EventFeed feed(CountedRequest(1, 5));
  EXPECT_TRUE(feed.Poll(CountedRequest(1, 8)).empty());
  EXPECT_EQ(feed.Poll({}), CountedRequest(1, 3).events);
  for (const uint64_t repeats : {5, 8, 8})
    EXPECT_TRUE(feed.Poll(CountedRequest(1, repeats)).empty());
}

TEST(EventFeed, SteadyNewsDelayItOnlyForAWhile) {
  EventFeed feed{EventHistory()};
  for (int i = 0; i < EventFeed::kDelayedPollsMax; ++i)
    EXPECT_TRUE(feed.Poll(CountedRequest(i, 0)).empty());
  EXPECT_EQ(feed.Poll(CountedRequest(99, 0)).size(), EventFeed::kDelayedPollsMax + 1);
}

}  // namespace
}  // namespace slotmesh::admin
