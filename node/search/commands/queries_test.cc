#include "node/search/commands/queries.h"

#include <algorithm>
#include <cstring>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/search/commands/testing/search_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

constexpr char kCountAll[] = "FT.SEARCH i * LIMIT 0 0";
constexpr char kLoadAll[] = "FT.SEARCH i * LIMIT 0 100000";

// Deletes or rewrites keys in all the ways that the keyspace has.
void ChangeAtRandom(SearchNode& node, std::mt19937& random) {
  const auto name = [&] {
    return StrCat(random() % 8 == 0 ? "x{" : "d{", random() % 4, "}", random() % 40);
  };
  const std::string key = name();
  Keyspace& keyspace = node.engine.keyspace;
  const HashedKey hashed = HashKey(keyspace, key);
  switch (random() % 60) {
    case 0:
      return keyspace.Swap(0, 1);
    case 1:
      return random() % 8 == 0 ? keyspace.database(0).Flush()
                               : keyspace.database(0).FlushSlot(hashed.slot);
    case 2:
      if (auto table = keyspace.database(1).TakeSlot(hashed.slot))
        keyspace.database(0).AdoptSlot(std::move(table));
      return;
    case 3:
      return void(keyspace.database(0).Evict(hashed, /*lazy=*/false));
    case 4:
      return keyspace.database(0).SetString(hashed, "text", {}, node.engine.now_ms);
    case 5:
      return node.test.AdvanceMillis(3);
    default:
      const std::string lines[] = {"DEL " + key,
                                   "PEXPIRE " + key + " 4",
                                   "PERSIST " + key,
                                   "MOVE " + key + " 1",
                                   "HPEXPIRE " + key + " 4 FIELDS 1 n",
                                   "RENAME " + key + " " + name()};
      node.Call(random() % 3 == 0 ? lines[random() % std::size(lines)]
                                  : StrCat("HSET ", key, " other 1 n ", random() % 2));
  }
}

std::string ScanForOnes(SearchNode& node) {
  std::set<std::string> keys;
  node.engine.keyspace.database(0).ForEach(
      [&](int, const Entry& entry) { keys.emplace(entry.key()); });
  std::erase_if(keys, [&](const std::string& key) {
    return key[0] != 'd' || node.Call("HGET " + key + " n") != "1";
  });
  std::string reply = StrCat(":", keys.size());
  for (const std::string& key : keys) reply += " " + key;
  return reply;
}

TEST(UpdatedIndex, EqualsAScanAfterAnyChanges) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(6);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937 random(seed);
    SearchNode node(/*has_slots=*/seed % 2 == 0);
    for (const int database : {0, 1}) node.Define("PREFIX 1 d SCHEMA n TAG", database);
    const std::unique_ptr<Client> reader = node.Connect();
    for (int step = 1; step <= 4000; ++step) {
      ChangeAtRandom(node, random);
      if (!reader->waits() && random() % 20 == 0) node.Send(*reader, kLoadAll);
      if (random() % 4 == 0) node.Turn();
      if (step % 40 != 0) continue;
      const std::string found = node.Call("FT.SEARCH i @n:{1} NOCONTENT SORTBY n LIMIT 0 1000");
      node.Await(*reader);
      ASSERT_EQ(found, ScanForOnes(node)) << "seed " << seed << ", step " << step;
    }
  }
}

std::string RandomDocument(std::mt19937& random) {
  const auto word = [&] { return StrCat("w", random() % 300); };
  const auto letter = [&] { return std::string(1, static_cast<char>('A' + random() % 58)); };
  return StrCat(" t ", word(), ",", word(), ",common,", word(), " n ", random() % 1000, " g ",
                word(), " p 1.", random() % 100, ",2 f ", letter(), letter(), " h ", letter(),
                letter());
}

// Each query runs once on the idle node, and then again while the documents are rewritten.
TEST(UpdatedIndex, AQueryAnswersAsOfItsBeginningWhateverIsWrittenMeanwhile) {
  constexpr int kDocuments = 2000;
  const std::string queries[] = {
      "FT.SEARCH i *1* NOCONTENT WITHSCORES LIMIT 0 50",
      "FT.SEARCH i common,w1*|w2* NOCONTENT WITHSCORES SCORER DISMAX SLOP 0 LIMIT 0 50",
      "FT.SEARCH i @n:[100,900] NOCONTENT SORTBY n LIMIT 0 2000",
      "FT.SEARCH i @p:[1.5,2,40,km] NOCONTENT LIMIT 0 50",
      "FT.SEARCH i *2* INKEYS 6 d1 d2 d3 d4 d5 d6 NOCONTENT WITHSCORES",
      "FT.SEARCH i *=>[KNN\t20@f$v] NOCONTENT PARAMS 2 v aa DIALECT 2",
      "FT.SEARCH i *=>[KNN\t20@h$v\tEF_RUNTIME\t60] NOCONTENT PARAMS 2 v aa DIALECT 2",
      "FT.AGGREGATE i * GROUPBY 1 @g REDUCE SUM 1 @n",
      "FT.TAGVALS i g"};
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(2);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937 random(seed);
    SearchNode node;
    const std::string vector = " TYPE UINT8 DIM 2 DISTANCE_METRIC L2";
    node.Define(StrCat("SCHEMA t TEXT n NUMERIC g TAG SORTABLE p GEO f VECTOR FLAT 6", vector,
                       " h VECTOR HNSW 10 M 6 EF_CONSTRUCTION 40", vector));
    for (int i = 0; i < kDocuments; ++i) node.Call(StrCat("HSET d", i, RandomDocument(random)));
    const std::unique_ptr<Client> reader = node.Connect();
    for (const std::string& query : queries) {
      node.Settle();
      const std::string expected = node.Call(query);
      ASSERT_NE(expected[0], '-') << expected;
      node.Send(*reader, query);
      ASSERT_TRUE(reader->waits()) << query;
      while (reader->waits()) {
        for (int i = 0; i < 100; ++i) {
          const std::string key = StrCat(" d", random() % (i < 3 ? 7 : kDocuments));
          const std::string lines[] = {"DEL" + key, StrCat("HSET", key, " n ", i),
                                       "HSET" + key + RandomDocument(random),
                                       "HSET" + key + RandomDocument(random)};
          node.Call(lines[random() % std::size(lines)]);
        }
        node.Turn();
      }
      ASSERT_EQ(node.Await(*reader), expected) << "seed " << seed << ": " << query;
    }
    node.Settle();
    EXPECT_EQ(node.family.indexes.Count().unlinked_vectors, 0);
    EXPECT_FALSE(node.family.indexes.Find(0, "i")->updater().index().has_pinned_garbage());
  }
}

class QueriesTest : public testing::Test {
 protected:
  QueriesTest() {
    node_.Define("PREFIX 1 d SCHEMA n TAG");
    Write(1000);
    node_.Settle();
  }
  ~QueriesTest() override { node_.test.Forget(*client_); }

  void Write(size_t count) {
    for (size_t i = 0; i < count; ++i) node_.Call(StrCat("HSET d", written_++, " n 1"));
  }
  uint64_t backlog() const { return node_.family.indexes.Count().touched_keys; }

  SearchNode node_;
  const std::unique_ptr<Client> client_ = node_.Connect();
  int written_ = 0;
};

TEST_F(QueriesTest, AShortQueryAndAnUncoveredWritePostNothing) {
  node_.test.clock().nanos_per_look = 0;
  node_.Call("HSET other n 1");
  node_.Send(*client_, kCountAll);
  EXPECT_FALSE(client_->waits());
  EXPECT_TRUE(node_.is_idle());
}

TEST_F(QueriesTest, AHotKeyIsQueuedOnce) {
  for (int i = 0; i < 100; ++i) node_.Call("HINCRBY d1 n 1");
  EXPECT_EQ(backlog(), 1);
}

TEST_F(QueriesTest, WritesOutrunNeitherIndexingNorAQuery) {
  constexpr size_t kEachTurn = 1000;
  for (int turn = 0; turn < 12; ++turn) {
    Write(kEachTurn);
    node_.Turn();
    ASSERT_LE(backlog(), LiveIndex::kBacklogKeys + kEachTurn);
  }
  node_.Send(*client_, kCountAll);
  for (int turn = 0; client_->waits(); ++turn) {
    ASSERT_LT(turn, 1000);
    Write(100);
    node_.Turn();
  }
  EXPECT_GE(std::stoi(node_.Await(*client_).substr(1)), 13'000);
}

TEST_F(QueriesTest, AFullQueueTurnsIntoAScan) {
  constexpr size_t kKeys = 16;
  const std::string name(TouchedKeys::kBytesMax / kKeys, 'd');
  for (size_t i = 0; i < kKeys; ++i) node_.test.listener().OnTouched(0, {name, /*hash=*/i, 0});
  node_.Call("DEL d1 d2");
  Write(1);
  EXPECT_EQ(backlog(), kKeys);
  EXPECT_EQ(node_.Call(kCountAll), ":999");
}

TEST_F(QueriesTest, ARequestThatCannotWaitLeavesTheReadersAlone) {
  node_.Send(*client_, kLoadAll);
  Write(1);
  Client script(0, nullptr);
  node_.Send(script, kCountAll);
  EXPECT_EQ(node_.Await(script), ":1001");
  EXPECT_TRUE(node_.Await(*client_).starts_with(":1000 "));
}

TEST_F(QueriesTest, ALookupOvertakesManyLongQueriesAndSeesTheWritesBeforeIt) {
  Write(9000);
  node_.Settle();
  std::vector<std::unique_ptr<Client>> reports;
  while (reports.size() < 2 * Scheduler::kLongQueriesRunningMax)
    node_.Send(*reports.emplace_back(node_.Connect()), "FT.SEARCH i * LIMIT 0 10000 TIMEOUT 0");
  // After these turns, all of them count as long.
  for (size_t i = 0; i <= reports.size() * (Scheduler::kShortQuerySlicesMax + 1); ++i) node_.Turn();
  for (int round = 0; round < 5; ++round) {
    node_.Call(StrCat("HSET d5 n v", round));
    node_.Send(*client_, StrCat("FT.SEARCH i @n:{v", round, "} NOCONTENT"));
    for (int turn = 0; client_->waits(); ++turn, node_.Turn()) ASSERT_LT(turn, 5);
    EXPECT_EQ(node_.Await(*client_), ":1 d5");
  }
  for (const auto& report : reports) {
    EXPECT_TRUE(report->waits());
    node_.test.Forget(*report);
  }
  node_.Settle();
}

TEST_F(QueriesTest, AfterAlterOnlyTheQueriesOfTheNewFieldsWait) {
  node_.Call("HSET d7 m 5 t word");
  node_.Call("HSET d8 m word");
  node_.Settle();
  ASSERT_EQ(node_.Call("FT.ALTER i SCHEMA ADD m NUMERIC t TEXT SORTABLE g TAG INDEXMISSING"),
            "+OK");
  node_.Send(*client_, "FT.SEARCH i @m:[5,5] NOCONTENT");
  EXPECT_EQ(node_.Call("FT.SEARCH i @n:{1} LIMIT 0 0").size(), std::strlen(":1000"));
  EXPECT_TRUE(client_->waits());
  EXPECT_EQ(node_.Await(*client_), ":1 d7");
  EXPECT_EQ(node_.Call("FT.SEARCH i word SCORER TFIDF SORTBY t NOCONTENT"), ":1 d7");
  EXPECT_EQ(node_.Call("FT.SEARCH i ismissing(@g) LIMIT 0 0 DIALECT 2"), ":999");
}

TEST_F(QueriesTest, AlterIndexesOnlyTheDocumentsThatHaveANewField) {
  node_.Call("HSET d7 t word");
  node_.Call("FT.ALTER i SCHEMA ADD t TEXT SORTABLE");
  EXPECT_EQ(node_.Call("FT.SEARCH i * SCORER TFIDF WITHSCORES SORTBY t LIMIT 0 2 NOCONTENT"),
            ":1000 d7 1 d0 1");
  // A document that is indexed again leaves its old record behind.
  EXPECT_THAT(node_.Call("FT.INFO i"), testing::HasSubstr("num_records :1002 "));
}

TEST_F(QueriesTest, InfoShowsTheProgressOfALongBuild) {
  Write(30'000);
  node_.Define("SCHEMA n TAG");
  const std::string info = node_.Call("FT.INFO i");
  EXPECT_THAT(info, testing::HasSubstr("+indexing :1 +percent_indexed 0."));
  node_.Settle();
  EXPECT_THAT(node_.Call("FT.INFO i"), testing::HasSubstr("+indexing :0 +percent_indexed 1 "));
}

TEST_F(QueriesTest, GarbageStaysBoundedWhileQueriesOfAllAgesRun) {
  const std::string padding(2000, 'x');
  std::vector<std::unique_ptr<Client>> reports;
  uint64_t peak = 0;
  for (int round = 0; round < 24; ++round) {
    node_.Send(*reports.emplace_back(node_.Connect()), "FT.SEARCH i * LIMIT 0 1000 TIMEOUT 0");
    for (int i = 0; i < 1000; ++i) node_.Call(StrCat("HSET d", i, " n ", round, "-", i, padding));
    // This takes no turn of the loop, so the reports stand still.
    Client script(0, nullptr);
    node_.Send(script, kCountAll);
    node_.Turn();
    peak = std::max(peak, node_.family.indexes.bytes().uncounted);
  }
  EXPECT_LT(peak, 5 * node_.family.indexes.bytes().counted + (16 << 20));
  for (const auto& report : reports) EXPECT_TRUE(node_.Await(*report).starts_with(":1000 "));
  node_.Settle();
  EXPECT_LE(node_.family.indexes.bytes().uncounted, node_.family.indexes.bytes().counted);
}

TEST_F(QueriesTest, ADocumentThatChangesDuringAQueryIsShownIfItStillMatches) {
  node_.Send(*client_, "FT.SEARCH i @n:{1} LIMIT 0 1000");
  node_.Call("HSET d998 n 1,2");
  node_.Call("HSET d999 n 2");
  const std::string reply = node_.Await(*client_);
  EXPECT_NE(reply.find("d998 n 1,2"), reply.npos);
  EXPECT_EQ(reply.find("d999"), reply.npos);
}

TEST_F(QueriesTest, AQueryFollowsNewFieldsButNotNewPrefixes) {
  node_.Send(*client_, kLoadAll);
  node_.Define("PREFIX 1 d SCHEMA n TAG m TAG");
  EXPECT_TRUE(node_.Await(*client_).starts_with(":1000 "));
  node_.Send(*client_, kLoadAll);
  node_.Define("SCHEMA n TAG");
  EXPECT_EQ(node_.Await(*client_), "-ERR Index not found (Unknown index name): i: no such index");
}

TEST_F(QueriesTest, AQueryOfManySlicesIsLoggedOnceWithItsWholeTime) {
  SlowLog& log = node_.engine.slow_log;
  log.set_threshold(0);
  log.Clear();
  node_.Send(*client_, kLoadAll);
  ASSERT_TRUE(client_->waits());
  node_.test.AdvanceMillis(5000);
  node_.Await(*client_);
  ASSERT_EQ(log.entries().size(), 1);
  EXPECT_EQ(log.entries().front().words,
            (std::vector<std::string>{"FT.SEARCH", "i", "*", "LIMIT", "0", "100000"}));
  EXPECT_GT(log.entries().front().amount, 5'000'000);
  EXPECT_EQ(node_.engine.registry.Find("ft.search")->stats().latency->count(), 1);
}

TEST_F(QueriesTest, AQueryFailsIfTheScanOutlastsIt) {
  node_.Define("SCHEMA n TAG");
  EXPECT_EQ(node_.Call("FT.SEARCH i * TIMEOUT 5"),
            "-Timeout limit was reached: the index is still being built");
  EXPECT_EQ(node_.Call(kCountAll), ":1000");
}

TEST_F(QueriesTest, WaitingQueriesAreBoundedAndEndWithTheirClients) {
  std::vector<std::unique_ptr<Client>> clients;
  while (clients.size() < Queries::kWaitingMax)
    node_.Send(*clients.emplace_back(node_.Connect()), kLoadAll);
  EXPECT_TRUE(node_.Call(kCountAll).starts_with("-TRYAGAIN"));
  for (const auto& client : clients) node_.test.Forget(*client);
  node_.Settle();
  EXPECT_EQ(node_.family.queries.waiting(), 0);
}

TEST_F(QueriesTest, APausedQueryHasAnAccountUntilItsClientLeaves) {
  const std::unique_ptr<Client> leaving = node_.Connect();
  node_.Send(*leaving, kLoadAll);
  node_.Turn();
  EXPECT_GT(node_.family.query_memory.bytes(), 0);
  node_.test.Forget(*leaving);
  node_.Settle();
  EXPECT_EQ(node_.family.query_memory.bytes(), 0);
}

class QueryMemoryTest : public QueriesTest {
 protected:
  QueryMemoryTest() {
    // Loading all documents takes 4 MB, and loading their tags far less.
    for (int i = 0; i < written_; ++i)
      node_.Call(StrCat("HSET d", i, " x ", std::string(4000, 'x')));
    node_.Settle();
  }
  void SetLimit(std::string_view bytes) {
    ASSERT_TRUE(node_.test.settings().Set({"search-max-query-memory", bytes}).ok());
  }
};

TEST_F(QueryMemoryTest, OnlyTheLargestQueryFailsAtTheLimit) {
  SetLimit("1mb");
  const std::unique_ptr<Client> small = node_.Connect();
  node_.Send(*client_, kLoadAll);
  while (client_->waits()) {
    if (!small->waits()) node_.Send(*small, "FT.SEARCH i * RETURN 1 n LIMIT 0 1000");
    node_.Turn();
  }
  EXPECT_NE(node_.Await(*client_).find("search-max-query-memory"), std::string::npos);
  EXPECT_EQ(node_.Await(*small).find("-ERR"), std::string::npos);
  EXPECT_EQ(node_.family.query_memory.revocations(), 1);
  EXPECT_EQ(node_.family.query_memory.bytes(), 0);
  SetLimit("16mb");
  EXPECT_TRUE(node_.Call(kLoadAll).starts_with(":1000 "));
}

TEST_F(QueryMemoryTest, ADeletionFinishesWhateverTheLimit) {
  SetLimit("1");
  EXPECT_EQ(node_.Call("FT.DROPINDEX i DD"), "+OK");
  EXPECT_EQ(node_.engine.keyspace.database(0).size(), 0);
}

TEST_F(QueriesTest, EvictedDocumentsStopCountingAtOnce) {
  const uint64_t before = node_.family.indexes.bytes().counted;
  Keyspace& keyspace = node_.engine.keyspace;
  for (int i = 0; i < 500; ++i)
    keyspace.database(0).Evict(HashKey(keyspace, StrCat("d", i)), false);
  EXPECT_NEAR(node_.family.indexes.bytes().counted, before * 0.5, before * 0.05);
  keyspace.index_records().Clear();
  node_.Settle();
  EXPECT_EQ(node_.family.indexes.bytes().counted, 0);
  EXPECT_EQ(node_.family.indexes.bytes().uncounted, 0);
}

TEST(UpdatedIndex, CountsForItsWholeDatabase) {
  SearchNode node(/*has_slots=*/true);
  const std::unique_ptr<Client> client = node.Connect();
  client->database = slots::kSlotCount;
  node.Send(*client, "HSET d n 1");
  const Database& database = node.engine.keyspace.database(client->database);
  const uint64_t plain = database.bytes();
  node.Define("SCHEMA n TAG", client->database);
  node.Settle();
  EXPECT_GT(database.bytes(), plain);
  node.engine.keyspace.index_records().Clear();
  EXPECT_EQ(database.bytes(), plain);
}

}  // namespace

}  // namespace slotmesh::node::search
