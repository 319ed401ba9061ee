#include "node/search/commands/cursors.h"

#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/commands/testing/search_node.h"
#include "node/search/parser/limits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

class CursorsTest : public testing::Test {
 protected:
  CursorsTest() {
    node_.Define("SCHEMA n NUMERIC");
    for (int i = 1; i <= 5; ++i) node_.Call(StrCat("HSET d", i, " n ", i));
  }

  // Returns the rows of the reply, and remembers its id.
  std::string Rows(const std::string& line) {
    std::string reply = node_.Call(line);
    if (reply.starts_with('-')) return reply;
    const size_t last = reply.rfind(" :");
    id_ = reply.substr(last + 2);
    return reply.substr(0, last);
  }
  std::string Open(std::string_view options) {
    return Rows(StrCat("FT.AGGREGATE i * LOAD 1 @n WITHCURSOR ", options));
  }
  std::string Read(std::string_view options = "") {
    return Rows(StrCat("FT.CURSOR READ i ", id_, options));
  }

  SearchNode node_;
  std::string id_;
};

TEST_F(CursorsTest, ReturnsEachRowOnceWhateverIsWrittenBetweenTheReads) {
  EXPECT_EQ(Open("COUNT 2"), ":5 n 1 n 2");
  node_.Call("DEL d1 d3");
  node_.Call("HSET d0 n 0");
  node_.Call("FT.ALTER i SCHEMA ADD t TAG");
  EXPECT_EQ(Read(" COUNT 1"), ":5 n 3");
  const std::string id = id_;
  EXPECT_EQ(Read(" COUNT 2"), ":5 n 4 n 5");
  EXPECT_EQ(id_, "0");
  EXPECT_TRUE(node_.Call("FT.CURSOR READ i " + id).starts_with("-ERR Cursor not found"));
  EXPECT_EQ(node_.family.query_memory.bytes(), 0);
}

TEST_F(CursorsTest, IsClosedAfterItsIdleTime) {
  Open("COUNT 1 MAXIDLE 10000");
  for (const char* row : {":5 n 2", ":5 n 3"}) {
    node_.test.AdvanceMillis(9000);
    EXPECT_EQ(Read(), row);
  }
  EXPECT_GT(node_.family.query_memory.bytes(), 0);
  node_.test.AdvanceMillis(11'000);
  node_.Turn();
  EXPECT_EQ(node_.family.query_memory.bytes(), 0);
  EXPECT_TRUE(Read().starts_with("-ERR Cursor not found"));
}

TEST_F(CursorsTest, FailsWhenItsRowsExceedTheMemoryOfQueries) {
  Open("COUNT 1");
  ASSERT_TRUE(node_.test.settings().Set({"search-max-query-memory", "100"}).ok());
  EXPECT_EQ(Read(), ":5 n 2");
  EXPECT_THAT(Read(), testing::HasSubstr("search-max-query-memory"));
  node_.Settle();
  EXPECT_EQ(node_.family.cursors.size(), 0);
}

TEST_F(CursorsTest, BelongsToItsIndex) {
  Open("COUNT 1");
  node_.Call("FT.CREATE other SCHEMA n NUMERIC");
  EXPECT_EQ(node_.Call("FT.CURSOR DEL other " + id_), "-ERR Cursor does not exist");
  node_.Call("FT.DROPINDEX i");
  node_.Call("FT.CREATE i SCHEMA n NUMERIC");
  EXPECT_TRUE(Read().starts_with("-ERR Cursor not found"));
}

TEST_F(CursorsTest, AnIndexHasALimitedNumber) {
  for (size_t i = 0; i < kCursorsOfIndexMax; ++i) ASSERT_EQ(Open("COUNT 1"), ":5 n 1");
  EXPECT_TRUE(Open("COUNT 1").starts_with("-ERR Too many cursors"));
  EXPECT_THAT(node_.Call("FT.INFO i"), testing::HasSubstr("index_total :1024"));
  EXPECT_EQ(node_.Call("FT.CURSOR DEL i " + id_), "+OK");
  EXPECT_EQ(Open("COUNT 1"), ":5 n 1");
}

}  // namespace

}  // namespace slotmesh::node::search
