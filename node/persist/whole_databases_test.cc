#include "node/persist/whole_databases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "node/persist/rdb_load.h"
#include "node/persist/rdb_save.h"
#include "node/persist/testing/load_rdb.h"
#include "node/persist/testing/memory_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;

constexpr slots::Slot kSlot = slots::kSlotCount + 3;

slots::WholeDatabase Record() { return {kSlot, {"a,b", 7}, {1 << 20, "allkeys-lfu"}}; }

// A cluster node's file with one key in the whole database.
std::string File() {
  Keyspace keyspace({.cluster = true});
  keyspace.database(kSlot).set_record(Record());
  keyspace.database(kSlot).SetString(keyspace.Hash("key"), "v", {}, 0);
  RdbNotes notes;
  AppendRecordNotes(keyspace, &notes.aux);
  std::string bytes;
  EXPECT_TRUE(SaveRdb(keyspace, std::make_unique<MemoryFile>(&bytes), notes, {}).ok());
  return bytes;
}

absl::Status LoadWhole(Keyspace& keyspace) {
  const TypeSettings settings;
  return LoadRdb(File(), keyspace, {.type_settings = settings}).status();
}

TEST(WholeDatabases, TheTextOfARecordIsStable) {
  EXPECT_EQ(RecordText(Record()), "16387,7,1048576,allkeys-lfu,a,b");
  EXPECT_EQ(ParseRecord("16387,7,1048576,allkeys-lfu,a,b"), Record());
  EXPECT_EQ(ParseRecord("16387,0,0,,"), slots::WholeDatabase{.slot = kSlot});
}

TEST(WholeDatabases, MalformedRecordsAreRefused) {
  for (const std::string_view text : {"", "16387,0,0,", "16383,0,0,,", "17408,0,0,,", "81923,0,0,,",
                                      "16387,-1,0,,", "16387,0,1gb,,"}) {
    EXPECT_EQ(ParseRecord(text), std::nullopt) << text;
  }
}

TEST(WholeDatabases, AClusterNodeLoadsKeysAndRecord) {
  Keyspace keyspace({.cluster = true});
  ASSERT_TRUE(LoadWhole(keyspace).ok());
  EXPECT_EQ(keyspace.database(kSlot).slot_size(kSlot), 1);
  EXPECT_EQ(keyspace.database(kSlot).record(), Record());
  keyspace.CheckInvariants();
}

TEST(WholeDatabases, AFileDoesNotReplaceTheLedgersRecord) {
  Keyspace keyspace({.cluster = true});
  slots::WholeDatabase newer = Record();
  newer.limit = {};
  keyspace.database(kSlot).set_record(newer);
  ASSERT_TRUE(LoadWhole(keyspace).ok());
  EXPECT_EQ(keyspace.database(kSlot).record(), newer);
}

TEST(WholeDatabases, AServerAloneLoadsTheFileOnlyWithEnoughDatabases) {
  Keyspace few({});
  EXPECT_THAT(ToStd(LoadWhole(few).message()), HasSubstr("'databases 17408' and SELECT 16387"));
  Keyspace enough({.databases = slots::kAllSlotCount});
  ASSERT_TRUE(LoadWhole(enough).ok());
  EXPECT_EQ(enough.database(kSlot).size(), 1);
}

TEST(WholeDatabases, NoFileReachesTheAbsentDatabase) {
  const Keyspace keyspace({.cluster = true});
  EXPECT_TRUE(CheckDatabase(keyspace, kAbsentDatabase - 1).ok());
  EXPECT_FALSE(CheckDatabase(keyspace, kAbsentDatabase).ok());
}

}  // namespace
}  // namespace slotmesh::node
