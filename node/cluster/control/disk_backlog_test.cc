#include "node/cluster/control/disk_backlog.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace slotmesh::node {
namespace {

class DiskBacklogTest : public testing::Test {
 protected:
  void Add(DiskContent content, const std::string& name,
           DiskWrite::Kind kind = DiskWrite::Kind::kAppend) {
    backlog_.Add({{.kind = kind, .name = name, .content = content}});
  }
  // Returns the names of the writes that ran. Those of `failing` find the disk full.
  std::string RunAll(const std::string& failing = "") {
    std::string names;
    backlog_.Retry();
    while (const DiskWrite* write = backlog_.Next()) {
      names += write->name;
      backlog_.Finish(
          *write, write->name == failing ? absl::ResourceExhaustedError("full") : absl::OkStatus());
    }
    return names;
  }

  DiskBacklog backlog_;
};

TEST_F(DiskBacklogTest, AFailedWriteHoldsUpOnlyItsOwnContentUntilARetry) {
  Add(DiskContent::kLedger, "a");
  Add(DiskContent::kShared, "b");
  Add(DiskContent::kShared, "c");
  Add(DiskContent::kLedger, "d");
  EXPECT_EQ(RunAll("b"), "abd");
  EXPECT_EQ(backlog_.written().ledger, 4U);
  EXPECT_EQ(backlog_.written().shared, 1U);
  EXPECT_FALSE(backlog_.error().ok());
  EXPECT_EQ(RunAll(), "bc");
  EXPECT_EQ(backlog_.written().shared, 4U);
  EXPECT_TRUE(backlog_.error().ok());
}

TEST_F(DiskBacklogTest, Safety46NothingFollowsAFailedSync) {
  Add(DiskContent::kLedger, "a", DiskWrite::Kind::kFsync);
  EXPECT_EQ(RunAll("a"), "a");
  Add(DiskContent::kLedger, "b");
  EXPECT_EQ(RunAll(), "");
  EXPECT_TRUE(backlog_.broken());
  EXPECT_EQ(backlog_.written().ledger, 0U);
}

TEST_F(DiskBacklogTest, IsBounded) {
  std::vector<DiskWrite> writes(1);
  writes[0].argument.resize(DiskBacklog::kBytesMax);
  backlog_.Add(std::move(writes));
  EXPECT_TRUE(backlog_.broken());
  EXPECT_FALSE(backlog_.written().ledger_error.ok());
}

}  // namespace
}  // namespace slotmesh::node
