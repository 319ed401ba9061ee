// Which files a process takes its data from when an earlier one has written more than they hold.
#include "node/persist/data_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "node/commands/strings/strings.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/persist/output_file.h"

namespace slotmesh::node {
namespace {

using testing::Contains;
using testing::HasSubstr;

constexpr const char* kCluster = "cluster-enabled yes\nsave \"\"\n";
constexpr const char* kAlone = "save \"\"\n";

class NoLibraries : public FunctionTexts {
 public:
  std::vector<std::string> Texts() const override { return {}; }
  void Clear() override {}
  absl::Status Load(absl::Span<const std::string>, bool) override { return absl::OkStatus(); }
};

class LogLines : public Log {
 public:
  void Write(Severity, std::string_view line) override { lines.emplace_back(line); }
  std::vector<std::string> lines;
};

std::vector<TestFamily> Families() {
  std::vector<TestFamily> families = SessionFamilies();
  families.push_back({StringCommands()});
  return families;
}

// A server on the files of the working directory. It ends as if it were killed.
class Process {
 public:
  explicit Process(const std::string& config, bool synced = false)
      : engine_({.families = Families(), .config = config}) {
    absl::StatusOr<bool> found = files_.BeginLoading(synced);
    EXPECT_TRUE(found.ok()) << found.status();
    loaded = found.ok() && *found;
    absl::StatusOr<bool> done = !loaded;
    while (done.ok() && !*done) done = files_.StepLoading();
    EXPECT_TRUE(done.ok()) << done.status();
    EXPECT_TRUE(files_.Begin().ok());
  }

  void Run(const std::vector<std::string_view>& words) {
    engine_.dispatcher().Execute(client_, words, RequestOrigin::kClient);
    EXPECT_TRUE(files_.Flush());
  }
  void Set(std::string_view value) { Run({"SET", "balance", value}); }
  std::string Get() {
    client_.output.Clear();
    Run({"GET", "balance"});
    return client_.output.ToString();
  }
  // The data becomes that of a copy with this value, as a replica has it.
  void Copy(std::string_view value) {
    {
      TestEngine primary({.families = Families()});
      Client client{1, nullptr};
      const std::string_view words[] = {"SET", "balance", value};
      primary.dispatcher().Execute(client, words, RequestOrigin::kClient);
      ASSERT_TRUE(
          SaveRdb(primary.engine().keyspace, *CreateOutputFile("copy", "temp", false), {}, {})
              .ok());
    }
    ASSERT_TRUE(files_.BeginReplacing("copy", /*keep=*/true).ok());
    while (!*files_.StepReplacing()) continue;
    ASSERT_TRUE(files_.EndReplacing().ok());
    EXPECT_TRUE(files_.Flush());
  }
  DataFiles& files() { return files_; }
  TestEngine& engine() { return engine_; }

  bool loaded = false;
  LogLines log;

 private:
  TestEngine engine_;
  Snapshots snapshots_{engine_.engine().keyspace, engine_.engine().journal};
  DiskRefusal refusal_{engine_.engine()};
  NoLibraries libraries_;
  RdbFiles rdb_{{.engine = engine_.engine(),
                 .snapshots = snapshots_,
                 .refusal = refusal_,
                 .functions = libraries_,
                 .log = log,
                 .create = [](const std::string& path) {
                   return CreateOutputFile(path, "temp.rdb", false);
                 }}};
  AofFiles aof_{{.engine = engine_.engine(),
                 .dispatcher = engine_.dispatcher(),
                 .snapshots = snapshots_,
                 .refusal = refusal_,
                 .functions = libraries_,
                 .log = log}};
  DataFiles files_{rdb_, aof_, engine_.engine(), log};
  Client client_{1, nullptr};
};

class DataFilesTest : public testing::Test {
 protected:
  DataFilesTest() {
    const std::string folder = testing::TempDir() + "/data_files_test";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    EXPECT_EQ(chdir(folder.c_str()), 0);
  }
};

constexpr const char* kOld = "$3\r\n100\r\n";
constexpr const char* kNew = "$1\r\n5\r\n";

TEST_F(DataFilesTest, ACopyIsDataUntilSomethingComesAfterIt) {
  {
    Process replica(kCluster);
    replica.Copy("100");
  }
  {
    Process primary(kCluster);
    EXPECT_EQ(primary.Get(), kOld);
    primary.Set("5");
  }
  Process again(kCluster);
  EXPECT_FALSE(again.loaded);
  EXPECT_THAT(again.log.lines, Contains(HasSubstr("dump.rdb is older than this node's last")));
  // The next copy is another file.
  again.Copy("100");
  EXPECT_EQ(Process(kCluster).Get(), kOld);
  // A server alone does as Redis does.
  again.Set("5");
  EXPECT_EQ(Process(kAlone).Get(), kOld);
}

TEST_F(DataFilesTest, AFileFromBeforeSavePointsWereTurnedOffDoesNotComeBack) {
  {
    Process saves("cluster-enabled yes\n");
    saves.Set("100");
    ASSERT_TRUE(saves.files().Save().ok());
    saves.Set("7");  // To be saved in a while: the file counts.
  }
  EXPECT_EQ(Process("cluster-enabled yes\n").Get(), kOld);
  {
    Process memory_only(kCluster);
    EXPECT_EQ(memory_only.Get(), kOld);
    memory_only.Set("5");
  }
  EXPECT_FALSE(Process(kCluster).loaded);
}

TEST_F(DataFilesTest, WhatSaveWroteCountsUnlessTheShardIsSynced) {
  {
    Process process(kCluster);
    process.Set("100");
    ASSERT_TRUE(process.files().Save().ok());
    process.Set("5");
  }
  EXPECT_FALSE(Process(kCluster, /*synced=*/true).loaded);
  {
    Process process(kCluster);
    EXPECT_EQ(process.Get(), kOld);
    EXPECT_THAT(process.log.lines, Contains(HasSubstr("SAVE or BGSAVE made it")));
    process.Set("6");
  }
  EXPECT_EQ(Process(kCluster).Get(), kOld) << "it is the same file";
}

TEST_F(DataFilesTest, AnAppendOnlyFileThatWasTurnedOffGivesWayToALaterRdbFile) {
  const std::string config = "appendonly yes\n";
  {
    Process process(config);
    process.Set("100");
    ASSERT_TRUE(process.files().SwitchAof(false).ok());
    process.Set("6");
  }
  EXPECT_EQ(Process(config).Get(), kOld) << "there is nothing newer";
  {
    Process process(config);
    ASSERT_TRUE(process.files().SwitchAof(false).ok());
    process.Set("5");
    ASSERT_TRUE(process.files().Save().ok());
  }
  {
    Process process(config);
    EXPECT_EQ(process.Get(), kNew);
    process.Set("100");
  }
  EXPECT_EQ(Process(config).Get(), kOld) << "it is on again";
}

TEST_F(DataFilesTest, InAClusterAnAppendOnlyFileThatWritesLeftBehindStaysAside) {
  const std::string config = std::string(kCluster) + "appendonly yes\n";
  {
    Process process(config);
    process.Set("100");
    ASSERT_TRUE(process.files().SwitchAof(false).ok());
    process.Set("5");
  }
  {
    Process process(config);
    EXPECT_FALSE(process.loaded);
    process.Set("6");
  }
  EXPECT_EQ(Process(config).Get(), "$1\r\n6\r\n");
  std::filesystem::rename("appendonlydir/appendonly.aof.manifest.old",
                          "appendonlydir/appendonly.aof.manifest");
  EXPECT_EQ(Process(config).Get(), kOld);
}

}  // namespace
}  // namespace slotmesh::node
