// Active expiry, tick by tick.
#include "node/app/cron.h"

#include <gtest/gtest.h>

#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Returns how many of a few due keys, among very many that are not due, survive one tick.
uint64_t DueKeysLeftByOneTick(int effort) {
  constexpr int kKeys = 600'000;
  constexpr int kDue = 30;
  TestEngine test({.config = StrCat("port 0\nhz 500\nactive-expire-effort ", effort, "\n")});
  Engine& engine = test.engine();
  for (int i = 0; i < kKeys; ++i) {
    const UnixMillis expiry = engine.now_ms + (i < kDue ? 1 : 1'000'000'000);
    engine.keyspace.database(0).SetString(HashKey(engine.keyspace, StrCat(i)), "v",
                                          {.expiry = expiry}, engine.now_ms);
  }
  test.AdvanceMillis(10'000);
  boost::asio::io_context io;
  Tls tls;
  AllocatorGauge gauge;
  Server server(io, engine, test.dispatcher(), test.clients(), tls, gauge);
  Cron cron(io, engine, server, gauge);
  bool ticked = false;
  cron.OnTick([&] { ticked = true; });
  cron.Start();
  while (!ticked) io.run_one();
  cron.Stop();
  server.Stop();
  return engine.keyspace.size() - (kKeys - kDue);
}

TEST(CronTest, MoreEffortFindsDueKeysSooner) {
  EXPECT_GT(DueKeysLeftByOneTick(1), 0u);
  EXPECT_EQ(DueKeysLeftByOneTick(10), 0u);
}

}  // namespace
}  // namespace slotmesh::node
