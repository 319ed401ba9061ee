#include "node/member/holdings.h"

#include <filesystem>
#include <fstream>

#include "admin/view/stand_in.h"
#include "admin/view/testing/test_view.h"
#include "gtest/gtest.h"
#include "node/cluster/policy/count_keys.h"
#include "node/member/testing/member_world.h"
#include "node/persist/outdated_mark.h"

namespace slotmesh::node {
namespace {

// The keys "b" and "a" are in the hash slots 3300 and 15495. The member owns only the first.
class HoldingsTest : public testing::Test, protected MemberWorld {
 protected:
  admin::Holdings Gather() const { return GatherHoldings(member_.engine, member_.state.map()); }

  TestMember& member_ = AddPrimary(1, slots::SlotSet::Of(0, 9999));
};

TEST(OwnCopy, Safety61AReplicaThatBelievesItIsInSyncStandsInOnlyWithItsOffset) {
  admin::TestView test(/*replicas=*/true);
  test.view.myself = admin::TestNode(4);
  test.view.synced_shards = {admin::TestShard(1)};
  test.map.shards[0].in_sync = {admin::TestNode(1), admin::TestNode(4)};
  test.node(4).replication_offset = 100;
  const admin::Holdings answer{.copy = OwnCopyIn(test.Build(), /*serves_as_primary=*/false)};
  EXPECT_TRUE(admin::CanStandIn(answer, {.shard = admin::TestShard(1), .leaving_offset = 100}));
  EXPECT_FALSE(admin::CanStandIn(answer, {.shard = admin::TestShard(1), .leaving_offset = 101}));
}

TEST_F(HoldingsTest, KeysAreCountedBySlotOverAllDatabases) {
  constexpr slots::Slot kWhole = slots::kSlotCount;
  member_.Store("a");
  member_.Store("b");
  member_.Store("b", /*database=*/7);
  member_.Store("b", kWhole);
  const Keyspace& keyspace = member_.engine.keyspace;
  EXPECT_EQ(CountKeys(keyspace, slots::SlotSet::Of(3300, 3300)), 2U);
  EXPECT_EQ(CountKeys(keyspace, slots::SlotSet::All()), 3U);
  EXPECT_EQ(CountKeys(keyspace, slots::SlotSet::Of(kWhole, kWhole + 1)), 1U);
}

TEST_F(HoldingsTest, OnlySlotsWithKeysAndWithoutAnOwnerAreUnowned) {
  member_.Store("a");
  member_.Store("b");
  EXPECT_EQ(Gather().keys, 2U);
  EXPECT_EQ(Gather().unowned_slots, slots::SlotSet::Of(15495, 15495));
  AddPrimary(2, slots::SlotSet::Of(10000, 16383));
  EXPECT_TRUE(Gather().unowned_slots.empty());
}

TEST_F(HoldingsTest, KeysAreLostOnRestartWithoutPersistenceUnlessACurrentFileHasThem) {
  member_.Configure("save", "\"\"");
  EXPECT_FALSE(Gather().lost_on_restart);
  member_.Store("b");
  EXPECT_TRUE(Gather().lost_on_restart);
  std::ofstream("dump.rdb") << "data";
  EXPECT_FALSE(Gather().lost_on_restart);
  ASSERT_TRUE(MarkOutdated("dump.rdb", {}).ok());
  EXPECT_TRUE(Gather().lost_on_restart);
  member_.Configure("appendonly", "yes");
  EXPECT_FALSE(Gather().lost_on_restart);
}

TEST_F(HoldingsTest, Safety14ANodeWithACurrentAofKeepsFilesWhateverItsConfigurationSays) {
  Config config;
  EXPECT_FALSE(KeepsNoFiles(config));
  config.save.clear();
  EXPECT_TRUE(KeepsNoFiles(config));
  const char* const manifest = "appendonlydir/appendonly.aof.manifest";
  std::filesystem::create_directory("appendonlydir");
  std::ofstream(manifest) << "data";
  EXPECT_FALSE(KeepsNoFiles(config));
  ASSERT_TRUE(MarkOutdated(manifest, {}).ok());
  EXPECT_TRUE(KeepsNoFiles(config));
}

}  // namespace
}  // namespace slotmesh::node
