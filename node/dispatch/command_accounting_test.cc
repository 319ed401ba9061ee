#include "node/dispatch/command_accounting.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"

namespace slotmesh::node {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

void DoNothing(CommandContext&, Args) {}

constexpr CommandSpec AccountedRow(std::string_view name, Flag flags) {
  return {.name = name, .handler = &DoNothing, .arity = Arity::AtLeast(1), .flags = flags};
}

constexpr CommandSpec kAccountedRows[] = {
    AccountedRow("plain", Flag::kNone),
    AccountedRow("unlogged", Flag::kSkipCommandLog),
    AccountedRow("of.module", Flag::kModule),
};

// The slow log takes commands from 10 ms on. FakeClock has 1000 ticks a microsecond.
constexpr int64_t kLoggedMicros = 10'000;
constexpr uint64_t kLoggedTicks = kLoggedMicros * 1000;

class CommandAccountingTest : public testing::Test {
 protected:
  using Words = std::vector<std::string_view>;

  const Command& Row(const Words& words) { return *engine_.registry.Resolve(words); }
  const CommandStats& StatsOf(std::string_view name) { return Row({name}).stats(); }

  // The second word of a request counts as a secret.
  void Run(const Words& words, HandlerRun run, RequestOrigin origin = RequestOrigin::kClient) {
    CommandContext ctx(engine_, client_, Row(words), words, origin);
    ctx.Redact(1);
    accounting_.RecordRun(ctx, words, run);
  }
  void WorkInBackground(const Words& words, int64_t micros) {
    const auto is_redacted = [](size_t word) { return word == 1; };
    accounting_.RecordBackgroundWork(
        {Row(words), words, client_, thread_.reply(), is_redacted, micros});
  }
  std::vector<std::vector<std::string>> SlowCommands() {
    std::vector<std::vector<std::string>> commands;
    for (const auto& entry : engine_.slow_log.entries()) commands.push_back(entry.words);
    return commands;
  }

  TestEngine test_engine_{{.families = {{kAccountedRows}}}};
  Engine& engine_ = test_engine_.engine();
  CommandAccounting accounting_{engine_};
  Client client_{1, nullptr};
  Client thread_{0, nullptr};
};

TEST_F(CommandAccountingTest, ACommandThatWaitsForKeysCountsOnceWithTheTimeOfAllRuns) {
  client_.blocked = 1;
  Run({"plain"}, {.ticks = 30});
  client_.blocked = 0;
  Run({"plain"}, {.ticks = 12, .first = false, .waited_for_keys = true});
  EXPECT_EQ(StatsOf("plain").calls, 1U);
  EXPECT_EQ(StatsOf("plain").ticks, 42U);
  EXPECT_EQ(engine_.stats.commands_processed, 1U);
}

TEST_F(CommandAccountingTest, ACommandFromAFileIsNotCountedAgain) {
  Run({"plain"}, {.ticks = 2 * kLoggedTicks}, RequestOrigin::kAof);
  EXPECT_THAT(SlowCommands(), IsEmpty());
  EXPECT_EQ(engine_.stats.commands_processed, 0U);
  EXPECT_EQ(StatsOf("plain").calls, 0U);
  EXPECT_EQ(StatsOf("plain").ticks, 0U);
}

TEST_F(CommandAccountingTest, AnErrorCountsOnlyForTheCommandThatRepliedIt) {
  client_.reply().Error("ERR no");
  Run({"plain"}, {});
  Run({"plain"}, {});
  EXPECT_EQ(StatsOf("plain").calls, 2U);
  EXPECT_EQ(StatsOf("plain").failed, 1U);
}

TEST_F(CommandAccountingTest, AnAbortedWaitIsARejectionAndAnyOtherErrorAFailure) {
  client_.last_command = &Row({"plain"});
  client_.reply().Error("UNBLOCKED by CLIENT UNBLOCK");
  accounting_.RecordEndOfWait(client_);
  EXPECT_EQ(StatsOf("plain").rejected, 1U);
  EXPECT_EQ(StatsOf("plain").failed, 0U);
  client_.reply().Error("ERR no");
  accounting_.RecordEndOfWait(client_);
  EXPECT_EQ(StatsOf("plain").rejected, 1U);
  EXPECT_EQ(StatsOf("plain").failed, 1U);
}

TEST_F(CommandAccountingTest, OnlyASlowCommandRefreshesTheTime) {
  const int64_t before = engine_.now_ms;
  test_engine_.clock().wall_micros += 7000;
  Run({"plain"}, {.ticks = (CommandAccounting::kSlowCommandMicros - 2) * 1000});
  EXPECT_EQ(engine_.now_ms, before);
  Run({"plain"}, {.ticks = (CommandAccounting::kSlowCommandMicros + 1) * 1000});
  EXPECT_EQ(engine_.now_ms, before + 7);
}

TEST_F(CommandAccountingTest, TheLogHidesSecretsOfHandlersAndOfBackgroundWork) {
  Run({"plain", "secret", "a"}, {.ticks = 2 * kLoggedTicks});
  WorkInBackground({"of.module", "secret", "b"}, kLoggedMicros);
  EXPECT_THAT(SlowCommands(), ElementsAre(ElementsAre("of.module", "(redacted)", "b"),
                                          ElementsAre("plain", "(redacted)", "a")));
}

TEST_F(CommandAccountingTest, TheLogOmitsQuickCommandsAndThoseThatAskForIt) {
  Run({"plain"}, {.ticks = kLoggedTicks / 2});
  WorkInBackground({"of.module"}, kLoggedMicros - 1);
  Run({"unlogged"}, {.ticks = 2 * kLoggedTicks});
  WorkInBackground({"unlogged"}, kLoggedMicros);
  EXPECT_THAT(SlowCommands(), IsEmpty());
}

TEST_F(CommandAccountingTest, ABlockedModuleCommandGetsItsLatencyAndErrorFromItsWork) {
  client_.blocked = 1;
  Run({"of.module"}, {.ticks = 5});
  EXPECT_EQ(StatsOf("of.module").latency, nullptr);
  thread_.reply().Error("ERR no");
  WorkInBackground({"of.module"}, 3);
  EXPECT_NE(StatsOf("of.module").latency, nullptr);
  EXPECT_EQ(StatsOf("of.module").calls, 1U);
  EXPECT_EQ(StatsOf("of.module").failed, 1U);
  EXPECT_EQ(StatsOf("of.module").ticks, 3005U);
}

}  // namespace
}  // namespace slotmesh::node
