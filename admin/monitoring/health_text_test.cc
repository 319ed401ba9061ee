#include "admin/monitoring/health_text.h"

#include "admin/diagnosis/check.h"
#include "admin/view/testing/test_view.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(HealthText, ShortFormsNameOnlyTheStates) {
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

}  // namespace
}  // namespace slotmesh::admin
