#include "admin/diagnosis/shard_health.h"

#include "admin/view/testing/test_view.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(ShardHealth, ALastReportOfNoKeysDoesNotProveAnEmptyShard) {
  TestView test(/*replicas=*/true);
  const auto keys = [&test] {
    const ClusterView view = test.Build();
    return DescribeKeys(view, *view.map->ShardOf(TestNode(2)));
  };
  test.report(2).keys = 0;
  EXPECT_EQ(keys(), "100 keys");
  test.report(5).keys = 0;
  EXPECT_EQ(keys(), "an unknown number of keys");
}

}  // namespace
}  // namespace slotmesh::admin
