#include "node/cluster/serving/outage_log.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

class OutageLogTest : public testing::Test {
 protected:
  // The lines of a step that comes `millis` after the last one.
  std::string After(int64_t millis, OutageLog::Input input) {
    input.now_ms = now_ms_ += millis;
    const OutageLog::Output out = log_.Step(input);
    return out.warning + out.notice;
  }

  OutageLog log_;
  int64_t now_ms_ = 0;
};

TEST_F(OutageLogTest, AnOutageHasALineAtItsStartForEachReasonAndAtItsEnd) {
  EXPECT_EQ(After(0, {}), "Cluster state changed: ok");
  EXPECT_EQ(After(100, {}), "");
  EXPECT_EQ(After(100, {"a"}), "Cluster state changed: fail, because a");
  EXPECT_EQ(After(100, {"b"}), "");
  EXPECT_EQ(After(OutageLog::kNextReasonMillis, {"b"}), "Cluster state is still fail, because b");
  EXPECT_EQ(After(OutageLog::kNextReasonMillis, {.down_reason = "b", .lacks_lease = true}), "");
  EXPECT_EQ(After(100, {}), "Cluster state changed: ok, after 10200 ms");
}

TEST_F(OutageLogTest, AStartIsAnOutageOnlyIfItLastsAfterTheLoad) {
  EXPECT_EQ(After(0, {.preparing = true}), "");
  EXPECT_EQ(After(60'000, {.down_reason = "a", .preparing = true}), "");
  EXPECT_EQ(After(100, {"a"}), "");
  EXPECT_EQ(After(OutageLog::kStartMillis, {"a"}), "Cluster state changed: fail, because a");
}

TEST_F(OutageLogTest, APrimaryThatStaysWithoutALeaseSaysSoOnce) {
  After(0, {});
  EXPECT_EQ(After(100, {.lacks_lease = true}), "");
  EXPECT_EQ(After(100, {}), "");
  EXPECT_EQ(After(100, {.lacks_lease = true}), "");
  EXPECT_THAT(After(OutageLog::kLeaseMillis, {.lacks_lease = true}),
              testing::HasSubstr("no lease"));
  EXPECT_EQ(After(100, {.lacks_lease = true}), "");
  EXPECT_THAT(After(100, {}), testing::EndsWith("after 1200 ms"));
}

}  // namespace
}  // namespace slotmesh::node
