#include "node/cluster/driver/node_folders.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>

#include "node/cluster/control/node_record.h"
#include "slots/ledger/log_disk.h"
#include "slots/ledger/storage.h"

namespace slotmesh::node {
namespace {

const NodeFolders kDefaults{"ledger", "functions"};

class NodeFoldersTest : public testing::Test {
 protected:
  NodeFoldersTest() {
    const std::string folder = testing::TempDir() + "/node_folders_test";
    std::filesystem::remove_all(folder);
    std::filesystem::create_directories(folder);
    EXPECT_EQ(chdir(folder.c_str()), 0);
  }

  static slots::LogId Log(int number) {
    return *slots::LogId::FromHex(std::string(39, '0') + std::to_string(number));
  }
  static void PutRecord(const std::string& file, int log) {
    const NodeRecord record{.id = *slots::NodeId::FromHex(std::string(40, '1')), .log = Log(log)};
    EXPECT_TRUE((*OpenNodeFile(file))->Save(record).ok());
  }
  static void PutLedger(const std::string& folder, int log) {
    const std::unique_ptr<ledger::LogDisk> disk = *ledger::OpenLogDisk(folder);
    ledger::FileStorage storage(*disk);
    EXPECT_TRUE(storage.Load().ok());
    EXPECT_TRUE(storage.Initialize(7, Log(log)).ok());
  }
};

TEST_F(NodeFoldersTest, EachFileHasItsOwn) {
  EXPECT_EQ(FindNodeFolders("nodes.conf"), kDefaults);
  const NodeFolders own{"nodes-7001.conf.ledger", "nodes-7001.conf.functions"};
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), own);
  PutRecord("nodes.conf", 1);
  PutLedger("ledger", 1);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), own) << "a second node joins the directory";
  PutRecord("nodes-7001.conf", 2);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), own) << "its ledger was lost: no other will do";
  PutLedger(own.ledger, 2);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), own);
}

TEST_F(NodeFoldersTest, ANodeOfAnEarlierVersionGoesOnWithItsFolders) {
  PutRecord("nodes-7001.conf", 1);
  PutLedger("ledger", 1);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), kDefaults);
  const NodeFolders second{"nodes-7002.conf.ledger", "nodes-7002.conf.functions"};
  EXPECT_EQ(FindNodeFolders("nodes-7002.conf"), second);
}

TEST_F(NodeFoldersTest, TheFoldersStayTheSameAfterTheRecordHasMovedToItsOwnFile) {
  PutRecord("nodes-7001.conf.record", 1);
  PutLedger("ledger", 1);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), kDefaults);
  const NodeFolders second{"nodes-7002.conf.ledger", "nodes-7002.conf.functions"};
  EXPECT_EQ(FindNodeFolders("nodes-7002.conf"), second);
}

TEST_F(NodeFoldersTest, ALedgerWithoutAnyFileIsTakenForTheNodesOwn) {
  PutLedger("ledger", 1);
  EXPECT_EQ(FindNodeFolders("nodes-7001.conf"), kDefaults);
}

}  // namespace
}  // namespace slotmesh::node
