// Whole databases in the keyspace: their slots, their records and the count of their bytes.
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "node/keyspace/byte_account.h"
#include "node/keyspace/keyspace.h"
#include "node/keyspace/testing/sliced_reclaimer.h"
#include "node/types/hash.h"
#include "node/types/list.h"
#include "node/types/stream.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

constexpr UnixMillis kWholeNow = 1'700'000'000'000;
constexpr slots::Slot kFirst = slots::kSlotCount;
constexpr slots::Slot kLast = slots::kAllSlotCount - 1;
constexpr Keyspace::Options kCluster = {.databases = 2, .cluster = true, .hash_seed = 3};

HashedKey KeyOf(const Keyspace& keyspace, std::string_view name) {
  return keyspace.Hash(name, slots::HashSlot(name));
}

std::vector<int> ListOf(const Keyspace::Indexes& range) {
  std::vector<int> indexes;
  for (const int index : range) indexes.push_back(index);
  return indexes;
}

// The bytes of a database, found by visiting every key.
uint64_t WalkedBytes(const Database& db) {
  const SlotTable* table = db.table(db.index());
  uint64_t bytes = table == nullptr ? 0 : table->MemoryUsage();
  db.ForEach([&](int, const Entry& entry) { bytes += entry.MemoryUsage(/*samples=*/0); });
  return bytes;
}

template <typename Value>
Value& FindOrCreate(Database& db, const HashedKey& key) {
  EntryRef ref = db.FindWrite(key, kWholeNow);
  if (!ref || ref->kind() != Value::kKind) {
    ref = db.Replace(key, Entry::NewObject(key.bytes, new Value, kNoExpiry), kWholeNow);
  }
  return static_cast<Value&>(*ref->object());
}

class WholeDatabaseTest : public testing::Test {
 protected:
  void Set(int index, std::string_view name, UnixMillis expiry = kNoExpiry) {
    keyspace_.database(index).SetString(KeyOf(keyspace_, name), "v", {.expiry = expiry}, kWholeNow);
  }

  Keyspace keyspace_{kCluster};
};

TEST_F(WholeDatabaseTest, OnlyAClusterWithFreeIndexesHasThem) {
  EXPECT_TRUE(keyspace_.Has(kFirst) && keyspace_.Has(kLast) && keyspace_.Has(1));
  EXPECT_FALSE(keyspace_.Has(-1) || keyspace_.Has(2) || keyspace_.Has(kAbsentDatabase));
  EXPECT_TRUE(keyspace_.IsWhole(kAbsentDatabase));
  EXPECT_FALSE(keyspace_.IsWhole(1) || keyspace_.IsWhole(kAbsentDatabase + 1));
  EXPECT_FALSE(Keyspace({.databases = 2}).Has(kFirst));
  const Keyspace crowded({.databases = kFirst + 1, .cluster = true});
  EXPECT_TRUE(crowded.Has(kFirst));
  EXPECT_FALSE(crowded.IsWhole(kFirst) || crowded.Has(kFirst + 1));
}

TEST_F(WholeDatabaseTest, IndexesListOnlyDatabasesThatWereUsed) {
  EXPECT_EQ(std::as_const(keyspace_).database(kFirst).size(), 0);
  EXPECT_EQ(keyspace_.database(kAbsentDatabase).FindRead(KeyOf(keyspace_, "a"), kWholeNow),
            nullptr);
  EXPECT_EQ(ListOf(keyspace_.indexes()), (std::vector{0, 1}));
  EXPECT_TRUE(ListOf(keyspace_.whole_indexes()).empty());
  Set(kLast, "a");
  Set(kFirst + 1, "a");
  Set(0, "a");
  EXPECT_EQ(ListOf(keyspace_.indexes()), (std::vector{0, 1, kFirst + 1, int{kLast}}));
  EXPECT_EQ(ListOf(keyspace_.whole_indexes()), (std::vector{kFirst + 1, int{kLast}}));
  EXPECT_EQ(keyspace_.size(), 3);
  EXPECT_EQ(keyspace_.ordinary_size(), 1);
}

TEST_F(WholeDatabaseTest, EachDatabaseKnowsOnlyItsOwnSlots) {
  Set(0, "a");
  Set(kFirst, "a");
  Set(kFirst, "b");
  Database& whole = keyspace_.database(kFirst);
  Database& ordinary = keyspace_.database(0);
  EXPECT_EQ(whole.slot_size(kFirst), 2);
  EXPECT_EQ(whole.slot_size(slots::HashSlot("a")) + whole.slot_size(0) + whole.slot_size(kLast), 0);
  EXPECT_EQ(ordinary.slot_size(kFirst), 0);
  EXPECT_EQ(whole.TakeSlot(0), nullptr);
  EXPECT_EQ(ordinary.TakeSlot(kFirst), nullptr);

  whole.FlushSlots(slots::SlotSet::All() | slots::SlotSet::Of(kFirst + 1, kLast));
  ordinary.FlushSlots(slots::SlotSet::Of(kFirst, kLast));
  EXPECT_EQ(keyspace_.size(), 3);
  whole.FlushSlots(slots::SlotSet::Of(kFirst, kFirst));
  EXPECT_EQ(whole.size(), 0);
}

TEST_F(WholeDatabaseTest, OnlyItsOwnSlotFreezesIt) {
  Set(kFirst, "due", kWholeNow + 1);
  Database& db = keyspace_.database(kFirst);
  const auto expire = [&] { return db.ExpireSome(kWholeNow + 60'000, 100, [] { return false; }); };
  keyspace_.set_frozen(slots::SlotSet::Of(kFirst, kFirst));
  EXPECT_EQ(db.FindRead(KeyOf(keyspace_, "due"), kWholeNow + 2), nullptr);
  EXPECT_FALSE(db.Evict(KeyOf(keyspace_, "due"), /*lazy=*/false));
  EXPECT_EQ(expire().removed, 0);
  EXPECT_EQ(db.size(), 1);
  keyspace_.set_frozen(slots::SlotSet::All());
  EXPECT_EQ(expire().removed, 1);
}

TEST_F(WholeDatabaseTest, TheRecordAndItsAccessPolicyStayWithTheIndex) {
  const slots::WholeDatabase record{kFirst, {"user", 5}, {100, "allkeys-lfu"}};
  keyspace_.database(kFirst).set_record(record);
  Set(kFirst, "a");
  const Entry* entry = keyspace_.database(kFirst).FindRaw(KeyOf(keyspace_, "a"));
  EXPECT_EQ(entry->access_clock(), LfuClock(kLfuInitial, kWholeNow));
  keyspace_.Swap(kFirst, kLast);
  keyspace_.set_access_policy(AccessPolicy::kLru);
  EXPECT_EQ(keyspace_.database(kLast).size(), 1);
  EXPECT_EQ(keyspace_.database(kFirst).record(), record);
  EXPECT_EQ(keyspace_.database(kFirst).access_policy(), AccessPolicy::kLfu);
  EXPECT_EQ(keyspace_.database(kLast).access_policy(), AccessPolicy::kLru);

  Keyspace copy(kCluster);
  copy.TakeAll(keyspace_);
  EXPECT_EQ(copy.database(kFirst).record(), record);
}

TEST_F(WholeDatabaseTest, ValuesThatWereFoundTogetherAreCountedWhenTheyChangeLater) {
  Database& db = keyspace_.database(kFirst);
  // Each round starts with another number of open keys.
  for (size_t round = 0; round < 4 * ByteAccount::kKeptOpen; ++round) {
    for (size_t i = 0; i < round; ++i) Set(kFirst, "other" + std::to_string(i));
    std::vector<List*> lists;
    lists.reserve(ByteAccount::kKeptOpen);
    for (size_t i = 0; i < ByteAccount::kKeptOpen; ++i) {
      lists.push_back(&FindOrCreate<List>(db, KeyOf(keyspace_, std::to_string(i))));
    }
    const std::string element(1000, 'x');
    for (List* list : lists) list->Push(ListEnd::kTail, std::string_view(element), {});
    ASSERT_EQ(db.bytes(), WalkedBytes(db)) << round;
  }
}

TEST_F(WholeDatabaseTest, RemeasureCountsAChangeThatNoLookUpAnnounced) {
  Database& db = keyspace_.database(kFirst);
  const HashedKey key = KeyOf(keyspace_, "stream");
  auto& stream = FindOrCreate<Stream>(db, key);
  const uint64_t before = db.bytes();
  stream.Add(stream.NextId(kWholeNow).value_or(StreamId{}), {"field", std::string(5000, 'x')}, {});
  EXPECT_EQ(db.bytes(), before);
  db.Remeasure(key);
  EXPECT_EQ(db.bytes(), WalkedBytes(db));
}

// Applies random changes to two whole databases and to a model of their keys' kinds.
class RandomChanges {
 public:
  explicit RandomChanges(uint64_t seed) : random_(seed), names_(1 + random_() % 200) {
    if (seed % 2 == 0) keyspace_.set_reclaimer(&reclaimer_);
  }

  void Step() {
    const size_t which = random_() % kIndexes.size();
    if (random_() % 100 == 0) return ChangeDatabase(which);
    const std::string name = "key" + std::to_string(random_() % names_);
    Database& db = keyspace_.database(kIndexes[which]);
    // A whole database must ignore the key's slot.
    const HashedKey key = keyspace_.Hash(name, static_cast<int>(random_() % slots::kSlotCount));
    if (random_() % 4 == 0) {
      const bool lazy = random_() % 2 == 0;
      const bool found = random_() % 2 == 0 ? db.Delete(key, kWholeNow, lazy) : db.Evict(key, lazy);
      EXPECT_EQ(found, model_[which].erase(name) == 1);
    } else {
      model_[which][name] = Write(db, key);
    }
  }

  void Check() {
    keyspace_.CheckInvariants();
    for (size_t which = 0; which < kIndexes.size(); ++which) {
      const Database& db = keyspace_.database(kIndexes[which]);
      Model scanned;
      uint64_t cursor = 0;
      do {
        cursor = db.Scan(cursor, -1,
                         [&](const Entry& entry) { scanned.emplace(entry.key(), entry.kind()); });
      } while (cursor != 0);
      ASSERT_EQ(scanned, model_[which]);
      ASSERT_EQ(db.slot_size(db.index()), scanned.size());
      ASSERT_EQ(db.bytes(), WalkedBytes(db));
    }
  }

 private:
  using Model = std::map<std::string, ValueKind>;
  static constexpr std::array<int, 2> kIndexes = {kFirst, kLast};

  ValueKind Write(Database& db, const HashedKey& key) {
    const std::string text(random_() % 10 == 0 ? random_() % 20'000 : random_() % 40, 'x');
    // A key mostly keeps its kind, so that values grow.
    switch ((key.hash + (random_() % 20 == 0 ? 1 : 0)) % 4) {
      case 0:
        FindOrCreate<List>(db, key).Push(ListEnd::kTail, std::string_view(text), {});
        return ValueKind::kList;
      case 1:
        FindOrCreate<Hash>(db, key).Put(std::to_string(random_() % 30), text, {}, {}, {});
        return ValueKind::kHash;
      case 2: {
        auto& stream = FindOrCreate<Stream>(db, key);
        stream.Add(stream.NextId(kWholeNow).value_or(StreamId{}), {"field", text}, {});
        return ValueKind::kStream;
      }
      default:
        WriteString(db, key, text);
        return ValueKind::kString;
    }
  }

  void WriteString(Database& db, const HashedKey& key, std::string_view text) {
    db.SetString(key, text, {}, kWholeNow);
    if (random_() % 2 == 0) return;
    EntryRef ref = db.FindWrite(key, kWholeNow);
    db.AppendString(ref, key, text);
    db.SetExpiry(ref, key, kWholeNow + 1000);
  }

  void ChangeDatabase(size_t which) {
    const int index = kIndexes[which];
    Keyspace elsewhere(kCluster);
    switch (random_() % 4) {
      case 0:
        keyspace_.database(index).Flush();
        model_[which].clear();
        break;
      case 1:
        keyspace_.Swap(kIndexes[0], kIndexes[1]);
        std::swap(model_[0], model_[1]);
        break;
      case 2:
        elsewhere.TakeAll(keyspace_);
        EXPECT_EQ(keyspace_.database(index).bytes(), 0);
        keyspace_.TakeAll(elsewhere);
        break;
      default:
        if (auto table = keyspace_.database(index).TakeSlot(index)) {
          elsewhere.database(index).AdoptSlot(std::move(table));
          EXPECT_EQ(elsewhere.database(index).bytes(), WalkedBytes(elsewhere.database(index)));
        }
        model_[which].clear();
    }
  }

  std::mt19937_64 random_;
  uint64_t names_;
  SlicedReclaimer reclaimer_;
  Keyspace keyspace_{kCluster};
  std::array<Model, 2> model_;
};

TEST(WholeDatabaseModel, KeysAndBytesFollowRandomChanges) {
  for (uint64_t seed = 0; seed < 60; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    RandomChanges changes(seed);
    // Short intervals close the keys through bytes(), long ones through the limit on open keys.
    const uint64_t interval = seed % 3 == 0 ? 3 : 150;
    for (uint64_t step = 1; step <= 1500; ++step) {
      changes.Step();
      if (step % interval == 0) {
        ASSERT_NO_FATAL_FAILURE(changes.Check());
      }
    }
  }
}

}  // namespace
}  // namespace slotmesh::node
