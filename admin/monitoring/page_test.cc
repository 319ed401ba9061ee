#include "admin/monitoring/page.h"

#include "admin/diagnosis/check.h"
#include "admin/view/testing/fake_control.h"
#include "admin/view/testing/test_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(Page, ShowsEveryNodeAndTheState) {
  FakeControl control(TestMapData({"0-5460", "5461-10921", "10922-16383"}));
  control.health_[TestNode(3)] = NodeHealth::kFailed;
  const std::string page = RenderPage(*control.View());
  EXPECT_THAT(page, HasSubstr("127.0.0.1:7000 (this node)"));
  EXPECT_THAT(page, HasSubstr("<td>5461-10921</td>"));
  EXPECT_THAT(page, HasSubstr("The cluster is <b class=bad>degraded</b>"));
  EXPECT_THAT(page, HasSubstr("error shard-down</b>: 127.0.0.1:7002 has failed"));
  EXPECT_THAT(page, HasSubstr("<code>slotmesh remove-node 127.0.0.1:7002 --accept-data-loss"));
}

TEST(Page, ShowsWhoseReplicaANodeIsWithItsLinkAndLag) {
  TestView test(/*replicas=*/true);
  test.node(1).replication_offset = 500;
  test.node(4).replication_offset = 380;
  const std::string page = RenderPage(test.Build());
  EXPECT_THAT(page, HasSubstr("The cluster is <b class=ok>ok</b>"));
  EXPECT_THAT(page, HasSubstr("replica of 127.0.0.1:7000"));
  EXPECT_THAT(page, HasSubstr("link up, 120 bytes behind"));
}

TEST(Page, ShowsDatabasesByNameAndNotAsSlots) {
  FakeControl control(TestMapData({"0-16383"}));
  ASSERT_TRUE(control.CreateDatabase({"<b>", 5}, {}, TestShard(1), {}).ok());
  EXPECT_THAT(RenderPage(*control.View()),
              HasSubstr(">16384</td><td>0-16383 and database 5 of user '&lt;b&gt;'</td>"));
}

TEST(Page, ShortFormsNameOnlyTheStates) {
  TestView test(/*replicas=*/true);
  EXPECT_EQ(RenderHealth("", Check(test.Build())), "ok\n");
  EXPECT_EQ(RenderInfoFields(Check(test.Build())), "cluster_health:ok\r\ncluster_findings:\r\n");
  test.report(4).Set(Symptom::kLinkDown);
  EXPECT_EQ(RenderHealth("", Check(test.Build())), "ok\nreplica-link-down\n");
  test.report(2).Set(Symptom::kSaveFailed);
  test.report(3).Set(Symptom::kSaveFailed);
  const std::vector<Finding> findings = Check(test.Build());
  EXPECT_EQ(RenderHealth("", findings), "degraded\nsave-failing,replica-link-down\n");
  EXPECT_EQ(RenderHealth("loading", findings), "loading\nsave-failing,replica-link-down\n");
  EXPECT_EQ(RenderInfoFields(findings),
            "cluster_health:error\r\ncluster_findings:save-failing,replica-link-down\r\n");
}

TEST(Page, TextsOfNodesAreEscaped) {
  slots::SlotMapData data = TestMapData({"0-16383"});
  data.nodes[0].ip = "<script>alert(\"&\")</script>";
  FakeControl control(data);
  ClusterView view = *control.View();
  view.ok = false;
  view.reason = "<b>";
  const std::string page = RenderPage(view);
  EXPECT_THAT(page, Not(HasSubstr("<script>")));
  EXPECT_THAT(page, HasSubstr("&lt;script&gt;alert(&quot;&amp;&quot;)"));
  EXPECT_THAT(page, HasSubstr(": &lt;b&gt;."));
}

}  // namespace
}  // namespace slotmesh::admin
