// Tests which replica the diagnosis advises for a shard without a primary.
#include "admin/diagnosis/check.h"
#include "admin/view/testing/test_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

Finding GravestOf(TestView& test) { return Check(test.Build()).at(0); }

TEST(CheckShards, OfRestartedReplicasTheOneThatWasInSyncIsAdvisedEvenWithFewerKeys) {
  TestView test(/*replicas=*/true);
  test.AddReplica(7, 2);
  test.map.shards[1].in_sync = {TestNode(2), TestNode(7)};
  test.node(2).health = NodeHealth::kFailed;
  test.node(5).replication_offset = test.node(7).replication_offset = 0;
  test.report(7).keys = 10;
  EXPECT_EQ(GravestOf(test).command,
            "slotmesh failover 127.0.0.1:7006 --force --accept-data-loss=recent-writes --node "
            "127.0.0.1:7000");
  EXPECT_THAT(GravestOf(test).advice, HasSubstr("would replace that of 127.0.0.1:7004"));
}

TEST(CheckShards, OfRestartedReplicasTheOneWhoseFilesAreAheadIsAdvisedEvenWithFewerKeys) {
  TestView test(/*replicas=*/true);
  test.AddReplica(7, 2);
  test.map.shards[1].in_sync = {TestNode(2)};
  test.node(2).health = NodeHealth::kFailed;
  test.node(5).replication_offset = test.node(7).replication_offset = 0;
  test.report(7).keys = 10;
  test.node(7).kept_offset = 9000;
  EXPECT_THAT(GravestOf(test).command, HasSubstr("failover 127.0.0.1:7004"))
      << "an offset is unknown";
  test.node(5).kept_offset = 8000;
  EXPECT_THAT(GravestOf(test).command, HasSubstr("failover 127.0.0.1:7006"));
}

}  // namespace
}  // namespace slotmesh::admin
