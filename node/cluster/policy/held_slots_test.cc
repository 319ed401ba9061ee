#include "node/cluster/policy/held_slots.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "node/cluster/testing/ids.h"

namespace slotmesh::node {
namespace {

using ::testing::HasSubstr;

using test_ids::Node;
using test_ids::Shard;
slots::LogId LogOfDigit(char digit) { return *slots::LogId::FromHex(std::string(40, digit)); }
using test_ids::Process;

// Node a, whose keys are in the slots of `held_`.
class HeldSlotsTest : public ::testing::Test {
 protected:
  HeldSlotsTest() { Be(LogOfDigit('1'), {{'a', ""}}); }

  // The cluster of that log: each letter is a primary with the slots beside it.
  void Be(slots::LogId log, const std::vector<std::pair<char, std::string>>& primaries) {
    view_ = {};
    view_.map.version.log = log;
    view_.map.current_epoch = 3;
    for (const auto& [letter, slots] : primaries) {
      slots::NodeInfo info;
      info.id = Node(letter);
      info.shard = Shard(static_cast<char>(letter - 'a' + '1'));
      view_.map.nodes.push_back(info);
      slots::ShardInfo shard;
      shard.id = info.shard;
      shard.epoch = 3;
      shard.primary = info.id;
      shard.primary_boot = Process(letter).boot;
      shard.in_sync = {info.id};
      shard.slots = *slots::SlotSet::Parse(slots);
      view_.map.shards.push_back(shard);
    }
  }
  // Node a becomes a replica of the other one.
  void CopyOf(char primary) {
    const slots::ShardId shard = Shard(static_cast<char>(primary - 'a' + '1'));
    std::erase_if(view_.map.shards,
                  [](const slots::ShardInfo& one) { return one.primary == Node('a'); });
    view_.map.nodes[0].shard = shard;
    view_.map.shards[0].replicas = {Node('a')};
  }
  HeldSlots::Output Step() {
    now_ms_ += HeldSlots::kRetryMillis;
    const auto map = slots::SlotMap::Build(view_.map);
    EXPECT_TRUE(map.ok()) << map.status();
    return machine_.Step({.map = **map, .decided = view_, .self = Process('a'), .now_ms = now_ms_},
                         [this] {
                           HeldSlots::Held held;
                           held.slots = *slots::SlotSet::Parse(held_);
                           held.keys = 10 * static_cast<uint64_t>(held.slots.count());
                           return held;
                         });
  }

  HeldSlots machine_;
  ledger::View view_;
  std::string held_;
  int64_t now_ms_ = 0;
};

TEST_F(HeldSlotsTest, ClaimsTheSlotsOfLoadedKeysUntilItOwnsThem) {
  held_ = "5-7,16383";
  const HeldSlots::Output first = Step();
  ASSERT_TRUE(first.claim.has_value());
  EXPECT_EQ(first.claim->slots.ToString(), "5-7,16383");
  EXPECT_EQ(first.claim->expected_epoch, 3u);
  EXPECT_THAT(first.note, HasSubstr("4 slots"));
  EXPECT_TRUE(Step().claim.has_value());  // It was not committed.
  Be(LogOfDigit('1'), {{'a', "5-7,16383"}});
  EXPECT_FALSE(Step().claim.has_value());
  EXPECT_EQ(machine_.claimed().ToString(), "5-7,16383");
  // Given up later on: that is the user's wish.
  Be(LogOfDigit('1'), {{'a', ""}});
  EXPECT_FALSE(Step().claim.has_value());
}

TEST_F(HeldSlotsTest, SaysWhichKeysBelongToOthers) {
  held_ = "1-3";
  Be(LogOfDigit('1'), {{'a', "1"}, {'b', "2-3"}});
  const HeldSlots::Output out = Step();
  EXPECT_FALSE(out.claim.has_value());
  EXPECT_FALSE(out.drop_copy);
  EXPECT_THAT(out.note, HasSubstr("2-3"));
  EXPECT_EQ(Step().note, "");
}

TEST_F(HeldSlotsTest, WaitsUntilARestartedPrimaryLeadsItsShard) {
  held_ = "1";
  view_.map.shards[0].primary_boot = 77;
  EXPECT_FALSE(Step().claim.has_value());
  view_.map.shards[0].primary_boot = Process('a').boot;
  EXPECT_TRUE(Step().claim.has_value());
}

TEST_F(HeldSlotsTest, Safety61TheCopyOfARemovedReplicaIsNeitherClaimedNorDropped) {
  held_ = "0-9";
  Be(LogOfDigit('1'), {{'a', ""}, {'b', "0-16383"}});
  CopyOf('b');
  Step();
  Be(LogOfDigit('2'), {{'a', ""}});
  for (int step = 0; step < 2; ++step) {
    const HeldSlots::Output out = Step();
    EXPECT_FALSE(out.drop_copy);
    EXPECT_FALSE(out.claim.has_value());
  }
}

TEST_F(HeldSlotsTest, Safety61ANodeThatWasRemovedWhileItWasDownKeepsItsKeysUntilTheLossIsAccepted) {
  held_ = "0-9";
  Be(LogOfDigit('1'), {{'a', "0-9"}, {'b', "10-16383"}});
  machine_.NoteStartingMap(**slots::SlotMap::Build(view_.map));
  Be(LogOfDigit('2'), {{'a', ""}});
  machine_.AcceptLoss();  // Too early: the node does not know of its removal yet.
  for (int step = 0; step < 2; ++step) {
    const HeldSlots::Output out = Step();
    EXPECT_FALSE(out.drop_copy);
    EXPECT_FALSE(out.claim.has_value());
  }
  machine_.AcceptLoss();
  EXPECT_TRUE(Step().drop_copy);
  EXPECT_FALSE(machine_.has_kept_keys());
}

TEST_F(HeldSlotsTest, JoiningOrLeadingAnotherClusterIsNoRemoval) {
  held_ = "0-9";
  Be(LogOfDigit('1'), {{'a', ""}, {'b', "0-16383"}});
  CopyOf('b');
  Step();
  // Its log became part of another one, of which it is the last member.
  Be(LogOfDigit('2'), {{'a', "0-9"}});
  view_.joined = {LogOfDigit('1')};
  EXPECT_FALSE(Step().drop_copy);
  // It was removed, and has been given slots since.
  view_.joined.clear();
  EXPECT_FALSE(Step().drop_copy);
}

}  // namespace
}  // namespace slotmesh::node
