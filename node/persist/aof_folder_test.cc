// What a folder of append-only files means at the start when it is not whole.
#include "node/persist/aof_folder.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "node/config/config.h"

namespace slotmesh::node {
namespace {

class AofFolderTest : public testing::Test {
 protected:
  AofFolderTest() {
    const std::string folder = testing::TempDir() + "/aof_folder_test";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    EXPECT_EQ(chdir(folder.c_str()), 0);
    EXPECT_TRUE(folder_.Make().ok());
  }
  void Put(const std::string& name, const std::string& bytes = "bytes") {
    std::ofstream(folder_.Path(name)) << bytes;
  }
  bool Has(const std::string& name) { return std::filesystem::exists(folder_.Path(name)); }

  Config config_;
  AofFolder folder_{config_};
};

TEST_F(AofFolderTest, DataFilesWithoutTheirManifestAreNamed) {
  EXPECT_TRUE(folder_.CheckNothingIsThere().ok());
  Put("appendonly.aof.1.incr.aof", "");
  Put("other.aof.1.incr.aof");
  Put("appendonly.aof.1.incr.aof.bak");
  EXPECT_TRUE(folder_.CheckNothingIsThere().ok()) << "empty, or not its own";
  Put("appendonly.aof.2.incr.aof");
  const absl::Status status = folder_.CheckNothingIsThere();
  EXPECT_TRUE(absl::IsFailedPrecondition(status));
  EXPECT_NE(status.message().find("appendonlydir/appendonly.aof.2.incr.aof is there"),
            std::string::npos)
      << status;
  // As earlier versions leave it that were killed while they turned the append-only file on.
  Put("temp-rewrite.rdb");
  EXPECT_TRUE(folder_.CheckNothingIsThere().ok());
  for (const char* base : {"appendonly.aof", "appendonly.aof.1.base.rdb"}) {
    Put(base);
    EXPECT_FALSE(folder_.CheckNothingIsThere().ok()) << base;
    std::filesystem::remove(folder_.Path(base));
  }
}

TEST_F(AofFolderTest, NamesOfFilesWithBytesAreNotGivenAgain) {
  EXPECT_EQ(folder_.NextIncrement({}).name, "appendonly.aof.1.incr.aof");
  Put("appendonly.aof.1.incr.aof", "");
  EXPECT_EQ(folder_.NextIncrement({}).name, "appendonly.aof.1.incr.aof");
  Put("appendonly.aof.1.incr.aof");
  Put("appendonly.aof.3.incr.aof");
  Put("appendonly.aof.1.base.rdb");
  AofManifest manifest;
  EXPECT_EQ(folder_.NextIncrement(manifest), (AofFile{"appendonly.aof.2.incr.aof", 2}));
  manifest.increments.push_back(folder_.NextIncrement(manifest));
  EXPECT_EQ(folder_.NextIncrement(manifest), (AofFile{"appendonly.aof.4.incr.aof", 4}));
  EXPECT_EQ(folder_.NextBase(manifest), (AofFile{"appendonly.aof.2.base.rdb", 2}));
}

TEST_F(AofFolderTest, OnlyAnnouncedFilesThatNoManifestNamesGo) {
  AofManifest manifest;
  manifest.base = folder_.NextBase(manifest);
  manifest.increments.push_back(folder_.NextIncrement(manifest));
  ASSERT_TRUE(folder_.Announce({*manifest.base, manifest.increments[0]}).ok());
  Put(manifest.base->name);
  Put(manifest.increments[0].name);
  ASSERT_TRUE(folder_.Write(manifest).ok());
  Put("appendonly.aof.7.incr.aof");
  const AofFile left = folder_.NextBase(manifest);
  folder_.EndAttempt();
  EXPECT_TRUE(Has(manifest.base->name));
  EXPECT_TRUE(Has(manifest.increments[0].name));

  ASSERT_TRUE(folder_.Announce({left, manifest.increments[0]}).ok());
  Put(left.name);
  Put("temp-appendonly.aof.base");
  // Who knows what a manifest names that cannot be read?
  Put("appendonly.aof.manifest", "neither");
  folder_.EndAttempt();
  EXPECT_TRUE(Has(left.name));
  ASSERT_TRUE(folder_.Write(manifest).ok());
  folder_.EndAttempt();
  EXPECT_FALSE(Has(left.name));
  EXPECT_FALSE(Has("temp-appendonly.aof.base"));
  EXPECT_TRUE(Has(manifest.increments[0].name));
  EXPECT_TRUE(Has("appendonly.aof.7.incr.aof"));
}

TEST_F(AofFolderTest, TheSingleFileOfOldIsMovedOnce) {
  EXPECT_TRUE(absl::IsNotFound(folder_.AdoptSingleFile().status()));
  std::ofstream(config_.appendfilename) << "old";
  EXPECT_TRUE(*folder_.AdoptSingleFile());
  EXPECT_EQ(folder_.Read()->base, (AofFile{"appendonly.aof", 1}));
  EXPECT_TRUE(Has("appendonly.aof"));
  // One that comes later is not this one's.
  std::ofstream(config_.appendfilename) << "newer";
  EXPECT_FALSE(*folder_.AdoptSingleFile());
  std::stringstream bytes;
  bytes << std::ifstream(folder_.Path("appendonly.aof")).rdbuf();
  EXPECT_EQ(bytes.str(), "old");
}

}  // namespace
}  // namespace slotmesh::node
