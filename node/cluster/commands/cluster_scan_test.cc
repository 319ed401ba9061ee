// CLUSTERSCAN as a client sees it that follows redirects, while slots move. The first node owns all
// slots at first.
#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"
#include "slots/slot_tag.h"

namespace slotmesh::node {
namespace {

class ClusterScanTest : public testing::Test {
 protected:
  std::string Run(uint64_t node, std::string_view words, bool asking = false) {
    std::unique_ptr<MoveClient> client = world.node(node).Connect();
    if (asking) client->Run("ASKING");
    const std::string reply = client->Run(words);
    if (!client->waits()) return reply;
    EXPECT_TRUE(world.RunUntil([&] { return !client->waits(); }));
    return client->TakeReply();
  }
  void SetKeys(std::string_view prefix, int count) {
    for (int i = 0; i < count; ++i) {
      keys.insert(StrCat(prefix, i));
      EXPECT_EQ(Run(1, StrCat("SET ", prefix, i, " v")), "+OK\r\n");
    }
  }

  // One call of a scan, wherever nodes send it. Gives the next cursor, and notes the keys.
  std::string Scan(std::string_view cursor, std::string_view options = "") {
    const std::string words = StrCat("CLUSTERSCAN ", cursor, " COUNT 5", options);
    uint64_t node = 1;
    bool asking = false;
    for (int hops = 0; hops < 5; ++hops) {
      const std::string reply = Run(node, words, asking);
      const std::vector<std::string> lines = absl::StrSplit(reply, "\r\n");
      if (reply[0] == '*') {
        for (size_t i = 5; i < lines.size(); i += 2) seen.insert(lines[i]);
        return lines[2];
      }
      asking = reply.starts_with("-ASK ");
      if (!asking && !reply.starts_with("-MOVED ")) return reply;
      node = lines[0].back() - '0';  // The last digit of its port.
    }
    return "too many redirects";
  }
  void ScanToEnd(std::string cursor, std::string_view options = "") {
    for (int calls = 0; calls < 10000 && cursor != "0"; ++calls) {
      cursor = Scan(cursor, options);
      ASSERT_NE(cursor[0], '-') << cursor;
    }
    EXPECT_EQ(cursor, "0");
  }
  std::set<std::string> Seen() const { return {seen.begin(), seen.end()}; }

  void Move(const slots::SlotSet& slots, uint64_t from, uint64_t to) {
    const slots::PlanId plan = world.Plan(slots, from, to);
    ASSERT_TRUE(world.RunUntil([&] { return world.FindFinished(plan) != nullptr; }));
    world.Settle();
  }

  MoveWorld world{11, 3};
  const slots::Slot slot = slots::HashSlot("{t}");
  std::set<std::string> keys;
  std::multiset<std::string> seen;
};

TEST_F(ClusterScanTest, MeetsTheKeysOfAllNodesOnce) {
  SetKeys("key", 300);
  slots::SlotSet second;
  slots::SlotSet third;
  for (int i = 0; i < slots::kSlotCount; ++i) {
    if (i % 4000 > 3000) second.Add(static_cast<slots::Slot>(i));
    if (i % 4000 < 500) third.Add(static_cast<slots::Slot>(i));
  }
  Move(second, 1, 2);
  Move(third, 1, 3);
  ScanToEnd(Scan("0"));
  EXPECT_EQ(Seen(), keys);
  EXPECT_EQ(seen.size(), keys.size());
}

TEST_F(ClusterScanTest, StaysInASlotThatIsNamed) {
  SetKeys("{t}", 30);
  Run(1, "SET other v");
  const std::string option = StrCat(" SLOT ", slot);
  ScanToEnd(Scan("0", option), option);
  EXPECT_EQ(Seen(), keys);
}

TEST_F(ClusterScanTest, APatternWithAHashTagVisitsOnlyItsSlot) {
  for (int i = 0; i < 300; ++i) Run(1, StrCat("SET other", i, " v"));
  SetKeys("{t}", 3);
  const std::string first = Scan("0", " MATCH {t}*");
  EXPECT_EQ(slots::HashSlot(first), slot);
  EXPECT_EQ(Scan(first, " MATCH {t}*"), "0");
  EXPECT_EQ(Seen(), keys);
  EXPECT_EQ(Scan("0", StrCat(" MATCH {t}* SLOT ", slot + 1)), "0");
}

TEST_F(ClusterScanTest, APatternWithAWildcardInOrBeforeItsTagVisitsAllSlots) {
  SetKeys("{}{t}", 20);  // An empty tag counts as none.
  for (const std::string_view pattern : {"{}{t}*", "*{t}*", "{*}*", "?}{t}*", "[{]}{t}*"}) {
    seen.clear();
    const std::string option = StrCat(" MATCH ", pattern);
    ScanToEnd(Scan("0", option), option);
    EXPECT_EQ(Seen(), keys) << pattern;
  }
}

TEST_F(ClusterScanTest, ASlotThatHasMovedBeginsAgain) {
  SetKeys("{t}", 60);
  const std::string option = StrCat(" SLOT ", slot);
  const std::string cursor = Scan(Scan("0", option), option);
  EXPECT_LT(seen.size(), 30u);
  slots::SlotSet moved;
  moved.Add(slot);
  Move(moved, 1, 2);
  ScanToEnd(cursor, option);
  EXPECT_EQ(Seen(), keys);
}

class OpenSlotScanTest : public ClusterScanTest, public testing::WithParamInterface<int> {
 protected:
  std::string SetSlot(uint64_t node, std::string_view what, uint64_t other) {
    return Run(node, StrCat("CLUSTER SETSLOT ", slot, " ", what, " ",
                            FakeControl::NodeIdOf(other).ToHex()));
  }
  void MoveKey(const std::string& key) {
    ASSERT_EQ(Run(2, StrCat("SET ", key, " v"), /*asking=*/true), "+OK\r\n");
    ASSERT_EQ(Run(1, StrCat("DEL ", key)), ":1\r\n");
  }
};

// CLUSTER SETSLOT: keys go one by one, some before they are met and some after. In some rounds the
// slot changes hands before the end of the scan.
TEST_P(OpenSlotScanTest, NoKeyIsMissed) {
  std::mt19937 random(GetParam());
  SetKeys("{t}", 60);
  ASSERT_EQ(SetSlot(2, "IMPORTING", 1), "+OK\r\n");
  ASSERT_EQ(SetSlot(1, "MIGRATING", 2), "+OK\r\n");
  std::vector<std::string> to_move(keys.begin(), keys.end());
  std::shuffle(to_move.begin(), to_move.end(), random);
  bool open = true;
  const std::string option = StrCat(" SLOT ", slot);
  std::string cursor = Scan("0", option);
  while (cursor != "0") {
    for (uint32_t count = random() % 12; count > 0 && !to_move.empty(); --count) {
      MoveKey(to_move.back());
      to_move.pop_back();
    }
    if (to_move.empty() && open) {
      ASSERT_EQ(SetSlot(2, "NODE", 2), "+OK\r\n");
      open = false;
    }
    cursor = Scan(cursor, option);
    ASSERT_NE(cursor[0], '-') << cursor;
  }
  EXPECT_EQ(Seen(), keys);
}
INSTANTIATE_TEST_SUITE_P(Seeds, OpenSlotScanTest, testing::Range(0, 40));

TEST_F(ClusterScanTest, OnlyWhatCanBeACursorIsTaken) {
  const std::string tag = slots::SlotTag(slot);
  const std::string invalid = "-ERR Invalid cursor\r\n";
  EXPECT_EQ(Run(1, "CLUSTERSCAN 1"), invalid);
  EXPECT_EQ(Run(1, StrCat("CLUSTERSCAN 0-{", tag, "}")), invalid);
  EXPECT_EQ(Run(1, StrCat("CLUSTERSCAN 0-{", tag, "}-x")), invalid);
  EXPECT_EQ(Run(1, StrCat("CLUSTERSCAN 0-{", tag, "}-0 SLOT ", slot + 1)),
            "-ERR Cursor slot mismatch with SLOT argument\r\n");
  EXPECT_EQ(Run(1, "CLUSTERSCAN 0 SLOT 16384"), "-ERR Invalid or out of range slot\r\n");
  EXPECT_EQ(Run(1, "CLUSTERSCAN 0 SLOT 1 SLOT 1"),
            "-ERR SLOT option can only be specified once\r\n");
  EXPECT_EQ(Run(1, "CLUSTERSCAN 0 COUNT 0"), "-ERR syntax error\r\n");
  // Any place in any table is safe.
  SetKeys("{t}", 3);
  ScanToEnd(StrCat("0-{", tag, "}-18446744073709551615"));
  EXPECT_EQ(Seen(), keys);
}

}  // namespace
}  // namespace slotmesh::node
