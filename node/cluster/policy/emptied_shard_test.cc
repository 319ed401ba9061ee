#include "node/cluster/policy/emptied_shard.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "node/cluster/testing/ids.h"

namespace slotmesh::node {
namespace {

using Reassignment = std::optional<ledger::ReplicaAssigned>;

using test_ids::Node;
using test_ids::Process;
using test_ids::Shard;

// Shard 1: primary a, replica b, one slot. Shard 2: primary c, all others.
class EmptiedShardTest : public ::testing::Test {
 protected:
  EmptiedShardTest() {
    slots::SlotMapData& map = view_.map;
    for (const char letter : std::string("abc")) {
      slots::NodeInfo info;
      info.id = Node(letter);
      info.shard = Shard(letter < 'c' ? '1' : '2');
      info.ip = "127.0.0.1";
      info.port = 7000;
      map.nodes.push_back(info);
      view_.members.push_back(Process(letter));
    }
    map.shards.resize(2);
    map.shards[0].id = Shard('1');
    map.shards[0].epoch = 4;
    map.shards[0].primary = Node('a');
    map.shards[0].replicas = {Node('b')};
    map.shards[0].in_sync = {Node('a')};
    map.shards[1].id = Shard('2');
    map.shards[1].epoch = 5;
    map.shards[1].primary = Node('c');
    map.shards[1].in_sync = {Node('c')};
    map.current_epoch = 5;
    SetSlots(slots::SlotSet::Of(0, 0), slots::SlotSet::Of(1, 16383));
  }

  void SetSlots(const slots::SlotSet& first, const slots::SlotSet& second) {
    view_.map.shards[0].slots = first;
    view_.map.shards[1].slots = second;
    ++view_.map.version.sequence;
  }
  void LoseLastSlot() { SetSlots({}, slots::SlotSet::All()); }

  EmptiedShard::Output Step(EmptiedShard& machine, char letter, bool allowed = true) {
    now_ms_ += 100;
    const auto map = slots::SlotMap::Build(view_.map);
    EXPECT_TRUE(map.ok()) << map.status();
    return machine.Step(**map, view_, Process(letter), allowed, now_ms_);
  }
  Reassignment MoveOf(EmptiedShard& machine, char letter, bool allowed = true) {
    return Step(machine, letter, allowed).move;
  }
  static ledger::ReplicaAssigned ToTaker(char letter) { return {Process(letter), Shard('2'), 5}; }

  ledger::View view_;
  int64_t now_ms_ = 0;
};

TEST_F(EmptiedShardTest, ReplicaAndPrimaryFollowTheLastSlot) {
  EmptiedShard primary, replica;
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment());
  EXPECT_EQ(MoveOf(replica, 'b'), Reassignment());
  LoseLastSlot();
  EXPECT_EQ(MoveOf(replica, 'b'), ToTaker('b'));
  view_.map.nodes[1].shard = Shard('2');
  view_.map.shards[0].replicas = {};
  view_.map.shards[1].replicas = {Node('b')};
  EXPECT_EQ(MoveOf(primary, 'a'), ToTaker('a'));
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment()) << "it has just been proposed";
  now_ms_ += EmptiedShard::kRetryMillis;
  EXPECT_EQ(MoveOf(primary, 'a'), ToTaker('a'));
}

TEST_F(EmptiedShardTest, AShardStaysForAWholeDatabaseAndDoesNotFollowIt) {
  const slots::SlotSet database = slots::SlotSet::Of(slots::kSlotCount, slots::kSlotCount);
  EmptiedShard replica;
  MoveOf(replica, 'b');
  SetSlots(database, slots::SlotSet::All());
  EXPECT_EQ(MoveOf(replica, 'b'), Reassignment());
  SetSlots({}, slots::SlotSet::All() | database);
  EXPECT_EQ(MoveOf(replica, 'b'), Reassignment());
}

TEST_F(EmptiedShardTest, APrimaryTakesAlongWhoWouldStay) {
  EmptiedShard primary, replica;
  MoveOf(primary, 'a');
  MoveOf(replica, 'b', /*allowed=*/false);
  LoseLastSlot();
  EXPECT_EQ(MoveOf(replica, 'b', /*allowed=*/false), Reassignment());
  EXPECT_EQ(MoveOf(primary, 'a'), ToTaker('b'));
  view_.map.nodes[1].shard = Shard('2');
  view_.map.shards[0].replicas = {};
  view_.map.shards[1].replicas = {Node('b')};
  EXPECT_NE(Step(replica, 'b', /*allowed=*/false).note.find("sub-replica"), std::string::npos);
}

TEST_F(EmptiedShardTest, WhereItIsNotAllowedThePrimaryStaysAndSaysSoOnce) {
  EmptiedShard primary;
  MoveOf(primary, 'a', /*allowed=*/false);
  LoseLastSlot();
  const EmptiedShard::Output out = Step(primary, 'a', /*allowed=*/false);
  EXPECT_EQ(out.move, Reassignment());
  EXPECT_NE(out.note.find("empty primary"), std::string::npos);
  EXPECT_EQ(Step(primary, 'a', /*allowed=*/false).note, "");
}

TEST_F(EmptiedShardTest, WhoNeverHadSlotsWaitsForItsFirst) {
  LoseLastSlot();
  EmptiedShard primary;
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment());
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment());
}

TEST_F(EmptiedShardTest, SlotsThatWereGivenUpAreNotFollowed) {
  EmptiedShard primary;
  MoveOf(primary, 'a');
  SetSlots({}, slots::SlotSet::Of(1, 16383));
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment());
  LoseLastSlot();
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment()) << "somebody took what was nobody's";
}

TEST_F(EmptiedShardTest, WhoIsToGetSlotsStays) {
  EmptiedShard primary;
  MoveOf(primary, 'a');
  LoseLastSlot();
  view_.moves.push_back({.source = {.shard = Shard('2')}, .target = {.shard = Shard('1')}});
  EXPECT_EQ(MoveOf(primary, 'a'), Reassignment());
  view_.moves.clear();
  EXPECT_EQ(MoveOf(primary, 'a'), ToTaker('b'));
}

}  // namespace
}  // namespace slotmesh::node
