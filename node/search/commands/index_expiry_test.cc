#include "node/search/commands/index_expiry.h"

#include <memory>
#include <string>

#include "gtest/gtest.h"
#include "node/search/commands/testing/search_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

class IndexExpiryTest : public testing::Test {
 protected:
  IndexExpiryTest() {
    node_.Call("HSET d1 n 1");
    node_.Call("HSET d2 n -1");
    node_.Call("HSET other n 1");
    EXPECT_EQ(node_.Call("FT.CREATE i PREFIX 1 d FILTER @n>0 TEMPORARY 10 SCHEMA n NUMERIC"),
              "+OK");
  }

  void Pass(int seconds) {
    for (int i = 0; i < 4 * seconds; ++i) {
      node_.test.AdvanceMillis(250);
      node_.Turn();
      node_.Settle();
    }
  }
  std::string State() { return node_.Call("FT._LIST") + node_.Call("EXISTS d1 d2 other"); }

  SearchNode node_;
};

TEST_F(IndexExpiryTest, QueriesAndWritesKeepAnIndexButInfoDoesNot) {
  for (const char* use : {"FT.SEARCH i *", "HSET d1 n 2", "FT.AGGREGATE i *"}) {
    Pass(8);
    node_.Call(use);
  }
  Pass(8);
  node_.Call("FT.INFO i");
  EXPECT_EQ(State(), "+i:3");
  Pass(3);
  EXPECT_EQ(State(), ":2");
  EXPECT_EQ(node_.Call("EXISTS d1"), ":0");
}

TEST_F(IndexExpiryTest, AnOpenCursorOrARunningQueryKeepsAnIndex) {
  node_.Call("HSET d2 n 2");
  const std::string reply = node_.Call("FT.AGGREGATE i * WITHCURSOR COUNT 1");
  Pass(30);
  EXPECT_EQ(node_.Call("FT.CURSOR DEL i " + reply.substr(reply.rfind(':') + 1)), "+OK");
  Pass(8);
  EXPECT_EQ(State(), "+i:3");

  for (int i = 3; i < 3000; ++i) node_.Call(StrCat("HSET d", i, " n 1"));
  node_.Settle();
  const std::unique_ptr<Client> client = node_.Connect();
  node_.Send(*client, "FT.SEARCH i * LIMIT 0 3000 TIMEOUT 0");
  for (int i = 0; i < 4 * 20; ++i, node_.Turn()) node_.test.AdvanceMillis(250);
  ASSERT_TRUE(client->waits());
  EXPECT_TRUE(node_.Await(*client).starts_with(":2999 "));
}

TEST_F(IndexExpiryTest, TheTimeOfAStallIsNotIdle) {
  Pass(2);
  node_.test.AdvanceMillis(60'000);
  Pass(6);
  EXPECT_EQ(State(), "+i:3");
  Pass(3);
  EXPECT_EQ(State(), ":2");
}

TEST_F(IndexExpiryTest, APromotedReplicaWaitsAWholePeriod) {
  node_.engine.replication.is_replica = true;
  Pass(30);
  node_.engine.replication.is_replica = false;
  Pass(8);
  EXPECT_EQ(State(), "+i:3");
  Pass(3);
  EXPECT_EQ(State(), ":2");
}

}  // namespace

}  // namespace slotmesh::node::search
