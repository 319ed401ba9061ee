#include "admin/repository/contents.h"

#include <string>

#include "admin/repository/testing/memory_store.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(ContentsTest, AFolderWithoutObjectsIsNoBackupButOneWithoutAManifestIs) {
  MemoryStore store;
  Repository repository = store.Open(std::string(kRepositoryIdBytes, 'r')).value();
  store.objects["full/1000-1/"];
  store.objects["full/2000-1/1-0"] = "a piece";
  ASSERT_THAT(repository.List(kFullFolder).value(), testing::ElementsAre("1000-1", "2000-1"));
  EXPECT_THAT(ReadContents(repository).value().fulls,
              testing::ElementsAre(testing::Field(&FullBackup::folder, "full/2000-1")));
}

}  // namespace
}  // namespace slotmesh::backup
