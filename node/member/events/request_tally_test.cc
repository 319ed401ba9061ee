#include "node/member/events/request_tally.h"

#include <algorithm>
#include <string>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// Sends a request each millisecond. Returns the number of events and updates of events.
size_t TallyFlood(int requests, int commands, int users) {
  RequestTally tally;
  size_t taken = 0;
  std::map<uint64_t, uint64_t> counts;
  for (int i = 0; i <= requests; ++i) {
    const absl::Time now = i < requests ? absl::FromUnixMillis(i) : absl::InfiniteFuture();
    if (i < requests)
      tally.Add({std::to_string(i % commands), "", {std::to_string(i % users)}}, now);
    for (const admin::ClusterEvent& event : tally.Take(now)) {
      counts[event.serial] = std::max<uint64_t>(event.repeats, 1);
      ++taken;
    }
  }
  uint64_t sum = 0;
  for (const auto& [serial, count] : counts) sum += count;
  EXPECT_EQ(sum, requests);
  return taken;
}

TEST(RequestTally, CountsAFloodExactlyInFewEvents) {
  constexpr size_t kListed = RequestTally::kListedMax;
  EXPECT_EQ(TallyFlood(120'000, 1, 1), 2 * (kListed + 12));
  EXPECT_EQ(TallyFlood(1000, 1000, 1), RequestTally::kCommandsMax + kListed + 1);
  EXPECT_EQ(TallyFlood(1000, 1, 1000), RequestTally::kUsersMax + kListed + 1);
}

TEST(RequestTally, AFloodHidesNoOtherUserOrCommand) {
  RequestTally tally;
  for (int i = 0; i < 100; ++i) tally.Add({"FLUSHDB", "", {"tests"}}, {});
  EXPECT_FALSE(tally.Add({"FLUSHDB", "", {"tests"}}, {}));
  EXPECT_TRUE(tally.Add({"FLUSHDB", "", {"ann"}}, {}));
  EXPECT_TRUE(tally.Add({"ACL SETUSER", "", {"tests"}}, {}));
}

}  // namespace
}  // namespace slotmesh::node
