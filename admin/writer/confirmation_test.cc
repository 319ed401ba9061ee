#include "admin/writer/confirmation.h"

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

class ConfirmationTest : public testing::Test {
 protected:
  using Step = Confirmation::Step;

  Step Begin() { return machine_.Begin(now_); }
  Step Number(int value) {
    return machine_.OnReply(now_, {.kind = node::ReplyKind::kInteger, .integer = value});
  }
  Step Error(const char* text) {
    return machine_.OnReply(now_, {.kind = node::ReplyKind::kError, .text = text});
  }
  void FindReplica() {
    EXPECT_EQ(Begin(), Step::kCountReplicas);
    EXPECT_EQ(Number(1), Step::kAwaitReplica);
  }
  void StaySilent() {
    now_ += Confirmation::kReplicaPatience - absl::Milliseconds(1);
    EXPECT_EQ(Number(0), Step::kAwaitReplica);
    now_ += absl::Milliseconds(1);
    EXPECT_EQ(Number(0), Step::kCheckOwner);
  }

  absl::Time now_;
  Confirmation machine_;
};

TEST_F(ConfirmationTest, WaitsForEachBatchOnceAReplicaAppears) {
  EXPECT_EQ(Begin(), Step::kCountReplicas);
  EXPECT_EQ(Number(0), Step::kDone);
  FindReplica();
  EXPECT_EQ(Number(1), Step::kDone);
  EXPECT_EQ(Begin(), Step::kAwaitReplica);
}

TEST_F(ConfirmationTest, Safety52ASilentReplicaThatReturnsGetsTheWholePatienceAgain) {
  FindReplica();
  StaySilent();
  EXPECT_EQ(Error("WRONGTYPE the key is a list"), Step::kSwapConnections);
  FindReplica();
  StaySilent();
}

TEST_F(ConfirmationTest, RetriesIfThePrimaryIsCutOff) {
  FindReplica();
  StaySilent();
  EXPECT_EQ(Error("CLUSTERDOWN no majority"), Step::kRetry);
}

TEST_F(ConfirmationTest, RetriesIfThePrimaryStepsDown) {
  Begin();
  EXPECT_EQ(Error("ERR this is a replica"), Step::kCheckOwner);
  EXPECT_EQ(Error("MOVED 1 host:1"), Step::kRetry);
  FindReplica();
  EXPECT_EQ(Error("UNBLOCKED the role has changed"), Step::kRetry);
}

TEST_F(ConfirmationTest, StopsAskingIfWaitIsDenied) {
  Begin();
  EXPECT_EQ(Error("NOPERM wait"), Step::kCheckOwner);
  EXPECT_EQ(Number(0), Step::kDone);
  EXPECT_EQ(Begin(), Step::kDone);
}

}  // namespace
}  // namespace slotmesh::admin
