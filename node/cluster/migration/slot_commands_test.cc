// Commands about whole slots, on a server without slots and on one with them.
#include <gtest/gtest.h>

#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

#include "node/cluster/migration/records.h"
#include "node/cluster/migration/slot_command_runner.h"
#include "node/codec/dump.h"
#include "node/commands/generic/generic.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

class NoLog : public Log {
 public:
  void Write(Severity, std::string_view) override {}
};

// {a} and {b} are of these slots.
const slots::Slot kSlotOfA = slots::HashSlot("a");
const slots::Slot kSlotOfB = slots::HashSlot("b");

class SlotCommandsTest : public testing::TestWithParam<bool> {
 protected:
  SlotCommandsTest()
      : engine_({.families = {{StringCommands()}, {GenericCommands()}}, .cluster = GetParam()}),
        runner_(engine_.engine(), log_, nullptr) {
    for (const char* key : {"{a}1", "{a}2", "{b}1"}) Run({"SET", key, "old"});
  }

  // As files and streams do it.
  void Run(std::initializer_list<std::string_view> words) {
    const std::vector<std::string_view> args(words);
    const absl::StatusOr<bool> taken = runner_.Take(args);
    ASSERT_TRUE(taken.ok()) << taken.status();
    if (!*taken) engine_.dispatcher().Execute(client_, args, RequestOrigin::kAof);
  }
  std::string Keys() {
    runner_.Settle();
    std::vector<std::string> keys;
    engine_.engine().keyspace.database(0).ForEach(
        [&keys](int, const Entry& entry) { keys.emplace_back(entry.key()); });
    std::sort(keys.begin(), keys.end());
    std::string all;
    for (const std::string& key : keys) all += key + " ";
    return all;
  }

  NoLog log_;
  TestEngine engine_;
  SlotCommandRunner runner_;
  Client client_{1, nullptr};
};

INSTANTIATE_TEST_SUITE_P(ClusterMode, SlotCommandsTest, testing::Bool());

TEST_P(SlotCommandsTest, TrimmedSlotsAreGone) {
  Run({"TRIMSLOTS", "RANGES", "1", StrCat(kSlotOfA), StrCat(kSlotOfA)});
  Run({"SET", "{a}3", "new"});
  EXPECT_EQ(Keys(), "{a}3 {b}1 ");
  const std::string_view bad[] = {"TRIMSLOTS", "RANGES", "1", "5", "4"};
  EXPECT_TRUE(absl::IsInvalidArgument(runner_.Take(bad).status()));
}

TEST_P(SlotCommandsTest, KeysOfAMoveThatDidNotEndGo) {
  const std::string name(40, 'n');
  const std::string slot = StrCat(kSlotOfA);
  const std::string other = StrCat(kSlotOfB);
  Run({"CLUSTER", "SYNCSLOTS", "ESTABLISH", "SOURCE", name, "NAME", "first", "SLOTSRANGE", slot,
       slot});
  Run({"CLUSTER", "SYNCSLOTS", "ESTABLISH", "SLOTSRANGE", other, other, "NAME", "second"});
  Run({"SET", "{b}2", "came"});
  Run({"CLUSTER", "SYNCSLOTS", "FINISH", "STATE", "success", "NAME", "second"});
  EXPECT_EQ(Keys(), "{a}1 {a}2 {b}1 {b}2 ");
  runner_.EndMoves();
  EXPECT_EQ(Keys(), "{b}1 {b}2 ");
  slots::SlotSet slots;
  slots.Add(kSlotOfB);
  runner_.NoteImport("third", slots);
  runner_.EndMoves();
  EXPECT_EQ(Keys(), "");
}

class AloneTest : public SlotCommandsTest {
 protected:
  // The record stream of a move of {a}'s slot with one key.
  static std::string Stream() {
    std::string stream;
    AppendTime(&stream, 1);
    AppendEntry(&stream, {.key = "{a}1", .payload = DumpString("new")});
    AppendFinal(&stream);
    return stream;
  }
  void Stage() {
    const std::string version = StrCat(std::string(40, 'e'), ":1:2");
    Run({"CLUSTER", "STAGED", plan_, "BEGIN", version, StrCat(kSlotOfA)});
    Run({"CLUSTER", "STAGED", plan_, "DATA", Stream().substr(0, 9)});
    Run({"CLUSTER", "STAGED", plan_, "DATA", Stream().substr(9)});
  }
  std::string Get(std::string_view key) {
    client_.output.Clear();
    Run({"GET", key});
    return client_.output.ToString();
  }

  const std::string plan_ = std::string(40, 'f');
};

INSTANTIATE_TEST_SUITE_P(Alone, AloneTest, testing::Values(false));

TEST_P(AloneTest, SlotsThatLeftAndCameAsAWhole) {
  Run({"CLUSTER", "FLUSHSLOT", StrCat(kSlotOfA)});
  Run({"CLUSTER", "FLUSHSLOT", StrCat(kSlotOfB)});
  EXPECT_EQ(Keys(), "");
  Stage();
  EXPECT_EQ(Keys(), "");
  engine_.journal().Clear();
  Run({"CLUSTER", "STAGED", plan_, "ADOPT"});
  EXPECT_EQ(Keys(), "{a}1 ");
  EXPECT_EQ(Get("{a}1"), "$3\r\nnew\r\n");
  Run({"SET", "{a}1", "newer"});
  runner_.EndMoves();
  EXPECT_EQ(Get("{a}1"), "$5\r\nnewer\r\n");
}

TEST_P(AloneTest, WhatHadAllComeWhenTheFileEndsIsTakenOnce) {
  Stage();
  runner_.EndMoves();
  EXPECT_EQ(Get("{a}1"), "$3\r\nnew\r\n");
  Run({"SET", "{a}1", "newer"});
  runner_.EndMoves();
  EXPECT_EQ(Get("{a}1"), "$5\r\nnewer\r\n");
  // Half of it is of no use.
  Run({"CLUSTER", "STAGED", plan_, "BEGIN", StrCat(std::string(40, 'e'), ":1:2"),
       StrCat(kSlotOfA)});
  Run({"CLUSTER", "STAGED", plan_, "DATA", Stream().substr(0, 20)});
  runner_.EndMoves();
  EXPECT_EQ(Get("{a}1"), "$5\r\nnewer\r\n");
}

}  // namespace
}  // namespace slotmesh::node
