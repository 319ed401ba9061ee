// Big values are freed in the background, whatever command throws them away.
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "node/commands/data_families.h"
#include "node/commands/generic/generic.h"
#include "node/commands/sort/sort.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/keyspace/testing/sliced_reclaimer.h"
#include "node/resp/split_args.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class FreeingTest : public testing::Test {
 protected:
  FreeingTest() { engine_.engine().keyspace.set_reclaimer(&reclaimer_); }
  ~FreeingTest() override {
    engine_.engine().keyspace.set_reclaimer(nullptr);
    engine_.Forget(client_);
  }

  static TestEngine::Options Options() {
    TestEngine::Options options{.families = SessionFamilies()};
    for (const auto& rows : DataCommandFamilies()) options.families.push_back({rows});
    options.families.push_back({GenericCommands()});
    options.families.push_back({SortCommands()});
    return options;
  }

  std::string Ask(std::string_view line) {
    const std::vector<std::string> words = *SplitArgs(line);
    const std::vector<std::string_view> args(words.begin(), words.end());
    engine_.dispatcher().Execute(client_, args, RequestOrigin::kClient);
    std::string reply = client_.output.ToString();
    client_.output.Clear();
    return reply;
  }

  // `key` gets a value of many allocations, made by `command` (words before each element).
  void MakeBig(std::string_view command, std::string_view key) {
    constexpr int kElements = 20'000;
    constexpr int kAtOnce = 1000;
    const std::string padding(100, 'x');  // Else a list would have few blocks.
    Ask(StrCat("DEL ", key));
    for (int i = 0; i < kElements; i += kAtOnce) {
      std::string line = StrCat(command, " ", key);
      for (int j = i; j < i + kAtOnce; ++j) {
        if (command != "SADD" && command != "RPUSH") line += StrCat(" ", j);
        line += StrCat(" ", j, padding);
      }
      ASSERT_EQ(Ask(line)[0], ':');
    }
    while (!reclaimer_.Step(100)) continue;
  }

  SlicedReclaimer reclaimer_;
  TestEngine engine_{Options()};
  Client client_{1, nullptr};
};

TEST_F(FreeingTest, NoCommandFreesABigValueItself) {
  struct Case {
    std::string_view maker;
    std::string_view request;
  };
  constexpr Case kCases[] = {{"HSET", "SET big v"},
                             {"HSET", "SET big 1"},
                             {"HSET", "SETEX big 100 v"},
                             {"HSET", "MSET a 1 big v b 2"},
                             {"SADD", "DEL big"},
                             {"SADD", "UNLINK big"},
                             {"SADD", "RENAME small big"},
                             {"SADD", "COPY small big REPLACE"},
                             {"SADD", "PEXPIREAT big 1"},
                             {"SADD", "SPOP big 20000"},
                             {"SADD", "SINTERSTORE big absent"},
                             {"SADD", "SUNIONSTORE big set"},
                             {"SADD", "SORT set STORE big"},
                             {"SADD", "SORT absent STORE big"},
                             {"SADD", "BITOP NOT big small"},
                             {"SADD", "BITOP NOT big absent"},
                             {"ZADD", "ZRANGESTORE big zset 0 -1"},
                             {"ZADD", "ZRANGESTORE big absent 0 -1"},
                             {"ZADD", "ZUNIONSTORE big 1 zset"},
                             {"ZADD", "GEOSEARCHSTORE big zset FROMLONLAT 0 0 BYRADIUS 1 m"},
                             {"ZADD", "ZREMRANGEBYRANK big 0 -1"},
                             {"ZADD", "ZREMRANGEBYSCORE big -inf +inf"},
                             {"ZADD", "ZPOPMIN big 20000"},
                             {"RPUSH", "LTRIM big 1 0"},
                             {"RPUSH", "LPOP big 20000"}};
  for (const Case& one : kCases) {
    SCOPED_TRACE(one.request);
    Ask("SET small v");
    Ask("SADD set 1 2 3");
    Ask("ZADD zset 1 a 2 b");
    ASSERT_NO_FATAL_FAILURE(MakeBig(one.maker, "big"));
    const std::string reply = Ask(one.request);
    EXPECT_NE(reply[0], '-') << reply;
    EXPECT_EQ(reclaimer_.pending(), 1u);
  }
}

TEST_F(FreeingTest, SettingsHaveItFreedAtOnce) {
  ASSERT_TRUE(engine_.settings().Set({"lazyfree-lazy-server-del", "no"}).ok());
  MakeBig("HSET", "big");
  EXPECT_EQ(Ask("SET big v"), "+OK\r\n");
  EXPECT_EQ(reclaimer_.pending(), 0u);
}

}  // namespace
}  // namespace slotmesh::node
