// One refusal, as each origin reports it. The shard role is a double that refuses on demand.
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/test_engine.h"
#include "node/commands/transactions/transactions.h"
#include "node/dispatch/module_call.h"
#include "node/engine/script_run.h"

namespace slotmesh::node {
namespace {

class RefusingRole : public StandaloneRole {
 public:
  RefusingRole() : StandaloneRole(/*in_cluster=*/true) {}
  Verdict Admit(const SlotRequest&, const Client&) override { return verdict; }

  Verdict verdict;
};

class RefusalsTest : public testing::Test {
 protected:
  using Words = std::vector<std::string_view>;

  RefusalsTest() { engine_.engine().role = &role_; }

  std::string TakeReply() {
    std::string reply = client_.output.ToString();
    client_.output.Clear();
    return reply;
  }
  std::string Run(const Words& words, RequestOrigin origin = RequestOrigin::kClient) {
    engine_.dispatcher().Execute(client_, words, origin);
    return TakeReply();
  }
  std::string RunInScript(const Words& words) {
    Client caller{2, nullptr};
    ScriptRun run{.caller = &caller};
    engine_.engine().script = &run;
    std::string reply = Run(words, RequestOrigin::kScript);
    engine_.engine().script = nullptr;
    return reply;
  }
  std::string RunForModule(const Words& words, ModuleCall& call) {
    engine_.dispatcher().ExecuteForModule(client_, words, call);
    return TakeReply();
  }

  static TestEngine::Options Options() {
    const auto transactions = [](TestEngine& engine) -> std::shared_ptr<void> {
      return std::make_shared<TransactionFamily>(TransactionFamily{engine.dispatcher()});
    };
    return {.families = {{StringCommands()}, {TransactionCommands(), transactions}},
            .cluster = true};
  }

  RefusingRole role_;
  TestEngine engine_{Options()};
  Client client_{1, nullptr};
};

TEST_F(RefusalsTest, EachOriginWordsARedirectItsOwnWay) {
  role_.verdict = Refusal(RefusalCode::kMoved, "MOVED 7 other:7001");
  EXPECT_EQ(Run({"GET", "k"}), "-MOVED 7 other:7001\r\n");
  EXPECT_EQ(RunInScript({"GET", "k"}),
            "-ERR Script attempted to access a non local key in a cluster node\r\n");
  ModuleCall call;
  EXPECT_EQ(RunForModule({"GET", "k"}, call),
            "-ERR Attempted to access a non local key in a cluster node\r\n");
  EXPECT_EQ(Run({"GET", "k"}, RequestOrigin::kReplication), "$-1\r\n");
}

TEST_F(RefusalsTest, TheCodeDecidesAndNotTheText) {
  role_.verdict = Refusal(RefusalCode::kMoved, "MOVED 7 CLUSTERDOWN.example:7001");
  ModuleCall call;
  RunForModule({"GET", "k"}, call);
  EXPECT_EQ(call.refusal, RefusalCode::kMoved);

  role_.verdict = Refusal(RefusalCode::kClusterDown, "ERR any text");
  EXPECT_EQ(RunForModule({"GET", "k"}, call),
            "-ERR Can not execute a command 'get' while the cluster is down\r\n");
}

TEST_F(RefusalsTest, ExecRepliesARedirectWithoutExecAbort) {
  Run({"MULTI"});
  ASSERT_EQ(Run({"SET", "k", "v"}), "+QUEUED\r\n");
  role_.verdict = Refusal(RefusalCode::kMoved, "MOVED 7 other:7001");
  EXPECT_EQ(Run({"EXEC"}), "-MOVED 7 other:7001\r\n");
  EXPECT_FALSE(client_.transaction.active);
}

TEST_F(RefusalsTest, WhatFollowsARefusalInATransactionDoesNotRouteExec) {
  Run({"MULTI"});
  Run({"NOPE"});
  ASSERT_EQ(Run({"SET", "k", "v"}), "+QUEUED\r\n");
  role_.verdict = Refusal(RefusalCode::kMoved, "MOVED 7 other:7001");
  EXPECT_EQ(Run({"EXEC"}), "-EXECABORT Transaction discarded because of previous errors.\r\n");
}

TEST_F(RefusalsTest, AScriptThatCallsExecHasNoTransactionToAbort) {
  EXPECT_EQ(RunInScript({"EXEC"}), "-ERR This command is not allowed from script\r\n");
}

TEST_F(RefusalsTest, ClientsMeetRoutingBeforeTheServersStateAndScriptsAfterIt) {
  role_.verdict = Refusal(RefusalCode::kMoved, "MOVED 7 other:7001");
  engine_.engine().disk_refusal = "MISCONF disk";
  EXPECT_EQ(Run({"SET", "k", "v"}), "-MOVED 7 other:7001\r\n");
  EXPECT_EQ(RunInScript({"SET", "k", "v"}), "-MISCONF disk\r\n");
}

TEST_F(RefusalsTest, AnUnknownCommandOfAWellKnownModuleNamesThatModule) {
  EXPECT_EQ(Run({"JSON.GET", "k"}),
            "-ERR unknown command 'JSON.GET', with args beginning with: 'k' (this command needs "
            "the module valkey-json or RedisJSON, which is not loaded)\r\n");
  EXPECT_EQ(RunInScript({"ts.range", "k"}),
            "-ERR Unknown command called from script (this command needs the module "
            "RedisTimeSeries, which is not loaded)\r\n");
  EXPECT_NE(Run({"FT._LIST"}).find("valkey-search or RediSearch"), std::string::npos);
  EXPECT_NE(Run({"Bf.Exists"}).find("valkey-bloom or RedisBloom"), std::string::npos);
  EXPECT_EQ(Run({"JSONGET"}), "-ERR unknown command 'JSONGET', with args beginning with: \r\n");
}

TEST_F(RefusalsTest, AnUnknownCommandOfALoadedModuleNamesNoModule) {
  static constexpr CommandSpec kRows[] = {{.name = "json.get", .arity = Arity::AtLeast(2)}};
  ASSERT_TRUE(engine_.engine().registry.AddFamily(kRows, nullptr).ok());
  EXPECT_EQ(Run({"JSON.GOT"}), "-ERR unknown command 'JSON.GOT', with args beginning with: \r\n");
}

TEST_F(RefusalsTest, OnlyRedisModulesGetAnUnknownCommandWithoutItsEmptyArguments) {
  ModuleCall call;
  EXPECT_EQ(RunForModule({"nope"}, call),
            "-ERR unknown command 'nope', with args beginning with: \r\n");
  call.redis_wording = true;
  EXPECT_EQ(RunForModule({"nope"}, call), "-ERR unknown command 'nope'\r\n");
}

}  // namespace
}  // namespace slotmesh::node
