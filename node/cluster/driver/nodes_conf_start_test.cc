#include "node/cluster/driver/nodes_conf_start.h"

#include <string>

#include "gossip/sim/disk.h"
#include "gtest/gtest.h"
#include "node/cluster/control/node_record.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {
namespace {

constexpr const char* kConf = "nodes.conf";
constexpr const char* kRecord = "nodes.conf.record";

std::string Record(char log) {
  return EncodeNodeRecord({.id = slots::NodeId::FromBytes(std::string(20, 'n')),
                           .log = slots::LogId::FromBytes(std::string(20, log))});
}
std::string Text() {
  return "1111111111111111111111111111111111111111 10.0.0.1:7000@17000 myself,master\n";
}

struct Folder {
  explicit Folder(uint64_t seed = 1) : disk(sim::Random(seed)) {}
  void Put(const std::string& name, const std::string& bytes) {
    EXPECT_TRUE(ReplaceDiskFile(files, name, bytes).ok());
  }
  std::string Get(const std::string& name) { return files.Read(name).value_or("missing"); }
  absl::StatusOr<NodesConfAtStart> Prepare(bool has_ledger) {
    return PrepareNodesConf(files, kConf, has_ledger);
  }
  // Loses power after so many disk operations of a start.
  void CrashInPrepare(uint64_t operations, bool has_ledger) {
    ledger::SimLogDisk dying(disk);
    dying.StopAfter(operations);
    PrepareNodesConf(dying, kConf, has_ledger).IgnoreError();
    disk.Crash();
  }
  void ExpectRefusal(bool has_ledger, const char* words) {
    const std::string before = Get(kConf) + Get(kRecord);
    const absl::Status status = Prepare(has_ledger).status();
    EXPECT_NE(status.message().find(words), absl::string_view::npos) << status;
    EXPECT_EQ(Get(kConf) + Get(kRecord), before);
  }

  sim::SimDisk disk;
  ledger::SimLogDisk files{disk};
};

TEST(NodesConfStartTest, TextGivesHintsAndWarnings) {
  Folder folder;
  folder.Put(kRecord, Record('a'));
  folder.Put(kConf, Text() + "oops\n");
  const absl::StatusOr<NodesConfAtStart> start = folder.Prepare(/*has_ledger=*/true);
  ASSERT_TRUE(start.ok()) << start.status();
  EXPECT_EQ(start->nodes.size(), 1U);
  ASSERT_EQ(start->warnings.size(), 1U);
  EXPECT_TRUE(start->warnings[0].starts_with("nodes.conf, line 2: "));
}

// After a rollback the older release has updated nodes.conf, so an existing record is stale.
TEST(NodesConfStartTest, ABinaryFileBecomesTheRecordWhereverACrashFalls) {
  for (uint64_t seed = 0; seed < 240; ++seed) {
    Folder folder(seed);
    if (seed / 12 % 2 == 0) folder.Put(kRecord, Record('a'));
    folder.Put(kConf, Record('b'));
    folder.CrashInPrepare(seed % 12, /*has_ledger=*/true);
    ASSERT_TRUE(folder.Prepare(/*has_ledger=*/true).ok()) << seed;
    EXPECT_EQ(folder.Get(kRecord), Record('b')) << seed;
    EXPECT_EQ(folder.Get(kConf), "") << seed;
  }
}

TEST(NodesConfStartTest, RemovingTheFileAndTheLedgerResetsTheNodeWhereverACrashFalls) {
  for (uint64_t seed = 0; seed < 160; ++seed) {
    Folder folder(seed);
    folder.Put(kRecord, Record('a'));
    folder.CrashInPrepare(seed % 8, /*has_ledger=*/false);
    ASSERT_TRUE(folder.Prepare(/*has_ledger=*/false).ok()) << seed;
    EXPECT_EQ(folder.Get(kRecord), "missing") << seed;
    EXPECT_EQ(folder.Get(kConf), "") << seed;
  }
}

TEST(NodesConfStartTest, RemovingOnlyTheFileIsRefusedUntilAnEmptyOneExists) {
  Folder folder;
  folder.Put(kRecord, Record('a'));
  folder.ExpectRefusal(/*has_ledger=*/true, "create an empty nodes.conf");
  folder.Put(kConf, "");
  EXPECT_TRUE(folder.Prepare(/*has_ledger=*/true).ok());
  EXPECT_EQ(folder.Get(kRecord), Record('a'));
}

TEST(NodesConfStartTest, FilesWithoutARecordAreNeverOverwritten) {
  Folder folder;
  folder.ExpectRefusal(/*has_ledger=*/true, "nodes.conf.record is missing");
  folder.Put(kConf, Text());
  folder.ExpectRefusal(/*has_ledger=*/false, "Redis or Valkey");
  folder.ExpectRefusal(/*has_ledger=*/true, "nodes.conf.record is missing");
  folder.Put(kConf, "\nport 6379\n");
  folder.ExpectRefusal(/*has_ledger=*/false, "line 2");
  folder.Put(kConf, Record('a').substr(0, 30));
  folder.ExpectRefusal(/*has_ledger=*/true, "not text");
}

}  // namespace
}  // namespace slotmesh::node
