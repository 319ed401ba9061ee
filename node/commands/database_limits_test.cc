// The memory limits and eviction policies of whole databases, as commands meet them.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/generic/generic.h"
#include "node/commands/lists/lists.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/reply_text.h"
#include "node/commands/testing/server_family.h"

namespace slotmesh::node {
namespace {

constexpr slots::Slot kQueue = slots::kSlotCount;
constexpr slots::Slot kCache = slots::kSlotCount + 1;
constexpr uint64_t kLimit = 100'000;
constexpr size_t kValueBytes = 1000;
constexpr uint64_t kGaugeBytesPerKey = 100;
constexpr char kDatabaseOom[] = "(error) OOM command not allowed when used memory > 'maxmemory'.";

class DatabaseLimitsTest : public testing::Test {
 protected:
  DatabaseLimitsTest() : engine_(Options()), client_(1, nullptr) {
    engine_.gauge().bytes = [this] { return keyspace().size() * kGaugeBytesPerKey; };
  }

  static TestEngine::Options Options() {
    TestEngine::Options options{.families = SessionFamilies(), .cluster = true};
    options.families.push_back({.rows = StringCommands()});
    options.families.push_back({.rows = GenericCommands()});
    options.families.push_back({.rows = ListCommands()});
    return options;
  }

  Keyspace& keyspace() { return engine_.engine().keyspace; }
  Database& db(int index) { return keyspace().database(index); }
  void Limit(slots::Slot slot, uint64_t bytes, std::string policy) {
    db(slot).set_record(slots::WholeDatabase{.slot = slot, .limit = {bytes, std::move(policy)}});
  }
  std::string Ask(int database, const std::vector<std::string_view>& words) {
    client_.database = database;
    engine_.dispatcher().Execute(client_, words, RequestOrigin::kClient);
    std::string text;
    for (const std::string& line : ReplyText(client_.output.ToString())) text += line;
    client_.output.Clear();
    return text;
  }
  // Sets `count` new keys, and returns how many of the writes were accepted.
  int Fill(int database, int count, const std::vector<std::string_view>& options = {}) {
    int accepted = 0;
    for (int i = 0; i < count; ++i) {
      const std::string key = "k" + std::to_string(next_key_++);
      std::vector<std::string_view> words = {"SET", key, value_};
      words.insert(words.end(), options.begin(), options.end());
      accepted += Ask(database, words) == "OK" ? 1 : 0;
    }
    return accepted;
  }
  void LimitNode(uint64_t keys, std::string_view policy) {
    const std::string bytes = std::to_string(keys * kGaugeBytesPerKey);
    ASSERT_EQ(Ask(0, {"CONFIG", "SET", "maxmemory", bytes, "maxmemory-policy", policy}), "OK");
  }

  const std::string value_ = std::string(kValueBytes, 'v');
  TestEngine engine_;
  Client client_;
  int next_key_ = 0;
};

TEST_F(DatabaseLimitsTest, EachEvictingPolicyKeepsTheDatabaseJustUnderItsLimit) {
  ASSERT_EQ(Fill(0, 10), 10);
  ASSERT_EQ(Fill(kQueue, 10), 10);
  for (const char* policy : {"allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-lru",
                             "volatile-lfu", "volatile-random", "volatile-ttl"}) {
    SCOPED_TRACE(policy);
    Limit(kCache, kLimit, policy);
    EXPECT_EQ(Fill(kCache, 500, {"EX", "1000"}), 500);
    Ask(kCache, {"GET", "k"});
    EXPECT_LE(db(kCache).bytes(), kLimit);
    EXPECT_GT(db(kCache).bytes(), kLimit - 3 * kValueBytes);
    EXPECT_EQ(db(0).size() + db(kQueue).size(), 20);
    db(kCache).Flush();
  }
}

TEST_F(DatabaseLimitsTest, PinnedValuesAreEvictedToo) {
  Limit(kCache, kLimit, "allkeys-lru");
  const std::string big(kLimit / 2, 'v');
  std::vector<std::shared_ptr<const void>> pins;
  for (const char* key : {"a", "b", "c", "d"}) {
    ASSERT_EQ(Ask(kCache, {"SET", key, big}), "OK");
    const Entry* entry = db(kCache).FindRaw(HashKey(keyspace(), key));
    pins.push_back(entry->PinString(big.size()));
    ASSERT_TRUE(entry->is_pinned());
  }
  EXPECT_EQ(Ask(kCache, {"DBSIZE"}), "(integer) 1");
}

TEST_F(DatabaseLimitsTest, NoevictionRefusesWritesOnlyThereAndUntilThereIsRoom) {
  Limit(kQueue, kLimit, "noeviction");
  // Samples from the head of the list would see only these small elements.
  for (int i = 0; i < 5000; ++i) Ask(kQueue, {"RPUSH", "jobs", "small"});
  const std::string huge(kLimit, 'h');
  EXPECT_EQ(Ask(kQueue, {"RPUSH", "jobs", huge}), "(integer) 5001");
  EXPECT_EQ(Ask(kQueue, {"RPUSH", "jobs", "small"}), kDatabaseOom);
  EXPECT_EQ(Ask(kQueue, {"LLEN", "jobs"}), "(integer) 5001");
  EXPECT_EQ(Fill(0, 1) + Fill(kCache, 1), 2);
  Ask(kQueue, {"RPOP", "jobs"});
  EXPECT_EQ(Ask(kQueue, {"RPUSH", "jobs", "small"}), "(integer) 5001");
}

TEST_F(DatabaseLimitsTest, AVolatilePolicyRefusesWritesWhenNoKeyExpires) {
  Limit(kCache, kLimit, "volatile-lru");
  const int accepted = Fill(kCache, 200);
  EXPECT_LT(accepted, 100);
  EXPECT_EQ(db(kCache).size(), accepted);
}

TEST_F(DatabaseLimitsTest, ADatabaseWithoutAPolicyFollowsThatOfTheNode) {
  Limit(kCache, kLimit, "");
  EXPECT_LT(Fill(kCache, 200), 100);
  LimitNode(0, "allkeys-random");
  EXPECT_EQ(Fill(kCache, 200), 200);
  EXPECT_LE(db(kCache).size(), 100);
}

TEST_F(DatabaseLimitsTest, AFullNodeNeverEvictsFromANoevictionDatabase) {
  Limit(kQueue, 0, "noeviction");
  LimitNode(50, "allkeys-lru");
  EXPECT_EQ(Fill(0, 20) + Fill(kCache, 20), 40);
  EXPECT_EQ(Fill(kQueue, 100), 51);  // The node checks its memory before each command.
  EXPECT_EQ(db(kQueue).size(), 51);
  EXPECT_EQ(keyspace().size(), 51);
  EXPECT_EQ(engine_.memory_limit().EvictableKeys(), 0);
}

TEST_F(DatabaseLimitsTest, AFullNoevictionNodeEvictsFromACache) {
  Limit(kCache, 0, "allkeys-lru");
  LimitNode(50, "noeviction");
  EXPECT_EQ(Fill(kCache, 40), 40);
  EXPECT_EQ(engine_.memory_limit().EvictableKeys(), 40);
  EXPECT_EQ(Fill(0, 20) + Fill(kQueue, 20), 40);
  EXPECT_EQ(db(0).size() + db(kQueue).size(), 40);
  EXPECT_EQ(db(kCache).size(), 11);
}

TEST_F(DatabaseLimitsTest, ALoweredLimitAppliesWithoutCommandsButNotToAFrozenOrCopiedDatabase) {
  ASSERT_EQ(Fill(kCache, 200), 200);
  Limit(kCache, kLimit, "allkeys-lru");
  keyspace().set_frozen(slots::SlotSet::Of(kCache, kCache));
  engine_.memory_limit().EnforceDatabases();
  keyspace().set_frozen({});
  keyspace().set_expiry_mode(ExpiryMode::kHide);
  engine_.memory_limit().EnforceDatabases();
  EXPECT_EQ(db(kCache).size(), 200);
  keyspace().set_expiry_mode(ExpiryMode::kDelete);
  engine_.memory_limit().EnforceDatabases();
  EXPECT_LE(db(kCache).bytes(), kLimit);
}

TEST_F(DatabaseLimitsTest, ObjectFreqFollowsThePolicyOfTheDatabase) {
  Limit(kCache, 0, "allkeys-lfu");
  for (const int database : {kQueue, kCache}) Ask(database, {"SET", "k", "v"});
  EXPECT_EQ(Ask(kCache, {"OBJECT", "FREQ", "k"}), "(integer) 5");
  EXPECT_EQ(Ask(kQueue, {"OBJECT", "IDLETIME", "k"}), "(integer) 0");
}

}  // namespace
}  // namespace slotmesh::node
