#include "node/cluster/link/decision_status.h"

#include "gtest/gtest.h"
#include "node/resp/errors.h"

namespace slotmesh::node {
namespace {

TEST(DecisionStatus, NoMajorityIsPlainForPeopleAndClusterDownForClients) {
  const absl::Status status = NoMajorityError("No voter answers");
  EXPECT_TRUE(absl::IsUnavailable(status));
  EXPECT_EQ(status.message(), "No voter answers");
  EXPECT_EQ(WireText(status), "CLUSTERDOWN No voter answers");
}

TEST(DecisionStatus, AnotherStatusCodeKeepsTheReply) {
  const absl::Status down = WithStatusCode(absl::StatusCode::kInternal, NoMajorityError("Late"));
  EXPECT_TRUE(absl::IsInternal(down));
  EXPECT_EQ(WireText(down), "CLUSTERDOWN Late");
  EXPECT_EQ(WireText(WithStatusCode(absl::StatusCode::kInternal, absl::AbortedError("Sealed"))),
            "ERR Sealed");
}

}  // namespace
}  // namespace slotmesh::node
