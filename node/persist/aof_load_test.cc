// What becomes of an append-only file whose end is bad, and of commands that end with an error.
#include "node/persist/aof_load.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "node/commands/lists/lists.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"

namespace slotmesh::node {
namespace {

class NoAofLibraries : public FunctionTexts {
 public:
  std::vector<std::string> Texts() const override { return {}; }
  void Clear() override {}
  absl::Status Load(absl::Span<const std::string>, bool) override { return absl::OkStatus(); }
};

std::vector<TestFamily> AofFamilies() {
  std::vector<TestFamily> families = SessionFamilies();
  families.push_back({StringCommands()});
  families.push_back({ListCommands()});
  return families;
}

class AofLoadTest : public testing::Test {
 protected:
  // How loading files of these contents ends.
  absl::Status Load(const std::vector<std::string>& files) {
    AofManifest manifest;
    for (const std::string& bytes : files) {
      manifest.increments.push_back(manifest.NextIncrement("aof_load_test"));
      std::ofstream(Path(manifest.increments.back())) << bytes;
    }
    last_ = manifest.increments.back();
    engine_.engine().keyspace.Flush();
    AofLoader loader(std::move(manifest), options_, engine_.engine(), engine_.dispatcher(),
                     libraries_);
    EXPECT_TRUE(loader.Open().ok());
    absl::StatusOr<bool> done = false;
    while (done.ok() && !*done) done = loader.Step(SIZE_MAX);
    replication_offset_ = loader.loaded().replication_offset;
    replication_id_ = loader.loaded().replication_id;
    return done.status();
  }
  std::string Path(const AofFile& file) const { return options_.directory + "/" + file.name; }
  // Of the last file, as loading has left it.
  std::string Bytes() const {
    std::stringstream bytes;
    bytes << std::ifstream(Path(last_)).rdbuf();
    return bytes.str();
  }
  uint64_t keys() { return engine_.engine().keyspace.size(); }

  const std::string good_ = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";
  TestEngine engine_{{.families = AofFamilies(), .config = "propagation-error-behavior panic\n"}};
  NoAofLibraries libraries_;
  std::vector<std::string> errors_;
  AofLoadOptions options_{.directory = testing::TempDir(),
                          .on_error = [this](std::string_view command, std::string_view error) {
                            errors_.push_back(std::string(command) + ": " + std::string(error));
                          }};
  AofFile last_;
  uint64_t replication_offset_ = 0;
  std::string replication_id_;
};

TEST_F(AofLoadTest, TheLastValidOffsetNoteOfAllFilesCounts) {
  ASSERT_TRUE(Load({good_}).ok());
  EXPECT_EQ(replication_offset_, 0u);
  const std::string first = good_ + AofOffsetNote(27) + good_ + AofOffsetNote(54);
  for (const std::string last : {"", "#OFFSET:99", "#OFFSET:-1\r\n", "#OFFSET:9x\r\n"}) {
    ASSERT_TRUE(Load({first, last}).ok()) << last;
    EXPECT_EQ(replication_offset_, 54u) << last;
  }
}

TEST_F(AofLoadTest, TheReplicationIdCountsOnlyIfAnOffsetNoteEndsTheFiles) {
  const std::string first = AofReplicationIdNote("id") + good_ + AofOffsetNote(27);
  ASSERT_TRUE(Load({first}).ok());
  EXPECT_EQ(replication_id_, "id");
  for (const std::string& more :
       {good_, AofReplicationIdNote("next"), AofReplicationIdNote("") + AofOffsetNote(54)}) {
    ASSERT_TRUE(Load({first + more}).ok()) << more;
    EXPECT_EQ(replication_id_, "") << more;
  }
}

TEST_F(AofLoadTest, AnEndThatCannotBeReadIsCutOffIfItIsSmallerThanAllowed) {
  const std::string bad = "neither command nor note";
  for (const std::string& tail : {bad, "*1\r\n$5\r\nMULTI\r\n" + good_ + bad}) {
    options_.corrupt_tail_max = tail.size();
    EXPECT_TRUE(absl::IsDataLoss(Load({good_ + tail})));
    EXPECT_EQ(Bytes(), good_ + tail);
    options_.corrupt_tail_max = tail.size() + 1;
    EXPECT_TRUE(Load({good_ + tail}).ok());
    EXPECT_EQ(Bytes(), good_);
    EXPECT_EQ(keys(), 1u);
  }
  EXPECT_TRUE(absl::IsDataLoss(Load({good_ + bad, good_}))) << "not the last file";
}

TEST_F(AofLoadTest, AWholeDatabaseThatTheServerLacksEndsTheLoadEvenIfErrorsAreIgnored) {
  engine_.settings().Assign("propagation-error-behavior", {"ignore"});
  const absl::Status status = Load({"*2\r\n$6\r\nSELECT\r\n$5\r\n16384\r\n" + good_});
  EXPECT_NE(status.message().find("'databases 17408'"), std::string::npos) << status;
  EXPECT_EQ(keys(), 0u);
}

TEST_F(AofLoadTest, ACommandThatEndsWithAnErrorEndsTheLoadWhereThatIsWanted) {
  const std::string wrong = "*3\r\n$5\r\nRPUSH\r\n$1\r\na\r\n$1\r\n1\r\n";
  const std::string more = "*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$1\r\n1\r\n";
  EXPECT_TRUE(absl::IsInvalidArgument(Load({good_ + wrong + more})));
  EXPECT_EQ(keys(), 1u);
  for (const std::string_view passes_over : {"ignore", "panic-on-replicas"}) {
    engine_.settings().Assign("propagation-error-behavior", {std::string(passes_over)});
    EXPECT_TRUE(Load({good_ + wrong + more}).ok());
    EXPECT_EQ(keys(), 2u);
  }
  const std::string error =
      "RPUSH: WRONGTYPE Operation against a key holding the wrong kind of value";
  EXPECT_EQ(errors_, std::vector<std::string>(3, error));
}

}  // namespace
}  // namespace slotmesh::node
