#include "admin/import/copy_source.h"

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

OwnerProcess OwnerWith(const char* saves, const char* saved_at, const char* cpu) {
  return OwnerProcess(
      {{"rdb_saves", saves}, {"rdb_last_save_time", saved_at}, {"used_cpu_user", cpu}});
}

TEST(OwnerProcessTest, ASaveIsNoRestart) {
  EXPECT_TRUE(OwnerWith("1", "200", "1.5").Continues(OwnerWith("0", "100", "1.5")));
}

TEST(OwnerProcessTest, EachFieldRevealsARestart) {
  EXPECT_FALSE(OwnerWith("0", "200", "2.0").Continues(OwnerWith("0", "100", "1.5")));
  EXPECT_FALSE(OwnerWith("1", "200", "2.0").Continues(OwnerWith("2", "100", "1.5")));
  EXPECT_FALSE(OwnerWith("1", "200", "1.2").Continues(OwnerWith("1", "100", "1.5")));
}

}  // namespace
}  // namespace slotmesh::admin
