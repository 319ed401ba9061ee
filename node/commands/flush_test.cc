#include "node/engine/flush.h"

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "node/keyspace/testing/sliced_reclaimer.h"

namespace slotmesh::node {
namespace {

// A module that is told of a synchronous flush does not expect its values to be freed on another
// thread.
TEST(FlushTest, OnlyAFlushInTheBackgroundLeavesKeysToTheReclaimer) {
  SlicedReclaimer reclaimer;
  TestEngine test(TestEngine::Options{});
  Engine& engine = test.engine();
  engine.keyspace.set_reclaimer(&reclaimer);
  for (const bool in_background : {false, true}) {
    engine.keyspace.database(0).SetString(engine.keyspace.Hash("a"), "1", {}, engine.now_ms);
    FlushKeyspace(engine, in_background);
    EXPECT_EQ(engine.keyspace.size(), 0u);
    EXPECT_EQ(reclaimer.pending(), in_background ? 1u : 0u);
  }
}

}  // namespace
}  // namespace slotmesh::node
