#include "node/search/labels/label_search.h"

#include <gtest/gtest.h>

#include <string>

#include "node/search/commands/testing/search_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// A query of so many series needs several slices.
constexpr int kSeries = 2000;

class LabelSearchTest : public testing::Test {
 protected:
  LabelSearchTest() {
    for (int i = 0; i < kSeries; ++i)
      node_.Call(StrCat("TS.ADD ", KeyOf(i), " 1 1 LABELS all 1 id ", i));
  }

  static std::string KeyOf(int number) { return StrCat("k", 10'000 + number); }
  static std::string Keys(int from, int to) {
    std::string keys = KeyOf(from);
    while (++from < to) keys += " " + KeyOf(from);
    return keys;
  }
  uint64_t IndexBytes() {
    node_.Settle();
    return node_.family.indexes.bytes().counted;
  }

  SearchNode node_;
  const std::unique_ptr<Client> client_ = node_.Connect();
};

TEST_F(LabelSearchTest, AQueryResumesAfterAKeyThatIsGone) {
  node_.Send(*client_, "TS.QUERYINDEX all=1");
  ASSERT_TRUE(client_->waits());
  node_.Call("DEL " + Keys(0, kSeries - 1));
  const std::string reply = node_.Await(*client_);
  const int before_pause = static_cast<int>(std::ranges::count(reply, ' '));
  EXPECT_LT(before_pause, kSeries - 1);
  EXPECT_EQ(reply, Keys(0, before_pause) + " " + KeyOf(kSeries - 1));
}

TEST_F(LabelSearchTest, TheIndexFollowsKeysThatAreRenamedCopiedAlteredOrExpired) {
  node_.Call("RENAME k10001 renamed");
  node_.Call("COPY k10002 copied");
  node_.Call("TS.ALTER k10002 LABELS id other");
  node_.Call("HSET hash f v");
  node_.Call("RENAME hash k10003");
  node_.Call("MOVE k10004 1");
  node_.Call("PEXPIRE k10005 10");
  node_.test.AdvanceMillis(11);
  EXPECT_EQ(node_.Call("TS.QUERYINDEX id=(1,2,3,4,5)"), "copied renamed");
  EXPECT_EQ(node_.Call("TS.QUERYINDEX id=other"), "k10002");
  client_->database = 1;
  node_.Send(*client_, "TS.QUERYINDEX all=1");
  EXPECT_EQ(node_.Await(*client_), "k10004");
}

TEST_F(LabelSearchTest, AFlushHidesTheSeriesAtOnceAndFreesTheIndexLater) {
  ASSERT_GT(IndexBytes(), 0);
  node_.engine.keyspace.database(0).FlushSlot(0);
  EXPECT_EQ(node_.Call("TS.QUERYINDEX all=1"), "");
  EXPECT_EQ(IndexBytes(), 0);
}

TEST_F(LabelSearchTest, AResultAboveTheLimitOfMemoryIsRefused) {
  ASSERT_TRUE(node_.test.settings().Set({"search-max-query-memory", "1mb"}).ok());
  node_.Call("TS.ADD k10000 1000000 1");
  EXPECT_NE(node_.Call("TS.MRANGE - + AGGREGATION sum 1 EMPTY FILTER id=0")
                .find("search-max-query-memory"),
            std::string::npos);
  EXPECT_EQ(node_.family.query_memory.bytes(), 0);
}

}  // namespace
}  // namespace slotmesh::node::search
