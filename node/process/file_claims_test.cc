#include "node/process/file_claims.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <memory>
#include <string>

namespace slotmesh::node {
namespace {

TEST(FileClaimsTest, NoTwoHaveAFileInCommon) {
  ASSERT_EQ(chdir(testing::TempDir().c_str()), 0);
  Config config;
  absl::StatusOr<std::unique_ptr<FileClaims>> first = FileClaims::Make(config);
  ASSERT_TRUE(first.ok()) << first.status();
  const absl::Status same = FileClaims::Make(config).status();
  EXPECT_TRUE(absl::IsFailedPrecondition(same));
  EXPECT_NE(same.message().find("dump.rdb"), std::string::npos) << same;
  config.dbfilename = "dump-2.rdb";
  const absl::Status log = FileClaims::Make(config).status();
  EXPECT_NE(log.message().find("appendfilename"), std::string::npos) << log;
  config.appendfilename = "second.aof";
  EXPECT_TRUE(FileClaims::Make(config).ok());
  first->reset();
  EXPECT_TRUE(FileClaims::Make(Config()).ok()) << "the first one has gone";
}

}  // namespace
}  // namespace slotmesh::node
