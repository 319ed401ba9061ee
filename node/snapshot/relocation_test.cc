// Moving what a keyspace holds, between writes, expiries and snapshots.
#include <gtest/gtest.h>
#include <malloc.h>

#include <cstdlib>
#include <cstring>
#include <map>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include "node/journal/journal.h"
#include "node/keyspace/relocator.h"
#include "node/snapshot/snapshots.h"
#include "node/types/array.h"
#include "node/types/hash.h"
#include "node/types/list.h"
#include "node/types/set.h"
#include "node/types/stream.h"
#include "node/types/vector_set.h"
#include "node/types/zset.h"

// What was made by `new` may be a copy by now that was not.
extern "C" __attribute__((visibility("default"))) const char* __asan_default_options() {
  return "alloc_dealloc_mismatch=0";
}

namespace slotmesh::node {
namespace {

constexpr UnixMillis kRelocationNow = 1'700'000'000'000;
constexpr int kDatabases = 2;

// Finds most allocations badly placed, so that whoever keeps an old pointer is found out.
class RestlessMover : public MemoryMover {
 public:
  explicit RestlessMover(uint64_t seed) : random_(seed) {}
  void Free(void* memory) override { std::free(memory); }

 private:
  void* Copy(const void* memory) override {
    if (random_() % 8 == 0) return nullptr;
    const size_t bytes = malloc_usable_size(const_cast<void*>(memory));
    void* copy = nullptr;
    if (posix_memalign(&copy, bytes < 1024 ? 64 : 1024, bytes) != 0) return nullptr;
    return std::memcpy(copy, memory, bytes);
  }

  std::mt19937_64 random_;
};

// Collects a value's elements, those without order sorted.
class Elements : public DigestSink {
 public:
  void Ordered(std::string_view part) override { ordered_ += std::string(part) + ","; }
  void Unordered(std::initializer_list<std::string_view> parts) override {
    std::string all;
    for (const std::string_view part : parts) all += std::string(part) + ":";
    ++unordered_[all];
  }
  std::string Text() const {
    std::string text = ordered_;
    for (const auto& [element, count] : unordered_) text += element + std::to_string(count) + ",";
    return text;
  }

 private:
  std::string ordered_;
  std::map<std::string, int> unordered_;
};

// (database, key) -> (value, expiry)
using RelocatedState = std::map<std::pair<int, std::string>, std::pair<std::string, UnixMillis>>;

void PutRelocated(RelocatedState& state, int database, const Entry& entry) {
  std::string value;
  if (entry.is_string()) {
    IntText scratch;
    value = entry.string_bytes(scratch);
  } else {
    Elements elements;
    entry.object()->type()->Digest(*entry.object(), elements);
    value = std::string(entry.type_name()) + " " + elements.Text();
  }
  EXPECT_TRUE(
      state.try_emplace({database, std::string(entry.key())}, value, entry.expiry()).second);
}

RelocatedState RelocatedStateOf(const Keyspace& keyspace) {
  RelocatedState state;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    keyspace.database(i).ForEach([&](int, const Entry& entry) { PutRelocated(state, i, entry); });
  }
  return state;
}

class RelocationCollector : public SnapshotConsumer {
 public:
  void OnEntry(const SnapshotItem& item) override {
    PutRelocated(state, item.database, item.entry);
  }
  RelocatedState state;
};

TypeSettings SmallForms() {
  return {.hash_max_listpack_entries = 8,
          .set_max_intset_entries = 8,
          .set_max_listpack_entries = 8,
          .zset_max_listpack_entries = 8,
          .list_max_listpack_size = 4,
          .list_compress_depth = 1,
          .stream_node_max_entries = 3};
}

Object* NewObject(ValueKind kind, const TypeSettings& settings) {
  switch (kind) {
    case ValueKind::kHash:
      return new Hash;
    case ValueKind::kSet:
      return Set::NewFor("1", 1, settings);
    case ValueKind::kZset:
      return new Zset(settings, 1, 1);
    case ValueKind::kList:
      return new List;
    case ValueKind::kArray:
      return new Array;
    case ValueKind::kVectorSet:
      return new VectorSet({.dimensions = 2});
    default:
      return new Stream;
  }
}

// Adds an element or, for odd `number`, may remove one.
void ChangeObject(Object& object, uint64_t number, const TypeSettings& settings) {
  const std::string element = (number % 3 == 0 ? "" : "element") + std::to_string(number % 61) +
                              std::string(number % 7 == 0 ? 70 : 0, 'x');
  const bool removes = number % 2 == 1;
  const FieldClock clock = {.now = kRelocationNow};
  if (object.type()->kind() == ValueKind::kHash) {
    auto& hash = static_cast<Hash&>(object);
    if (removes && hash.size() > 1) {
      hash.Remove(element, clock, settings);
    } else {
      hash.Put(element, std::to_string(number), {}, clock, settings);
    }
  } else if (object.type()->kind() == ValueKind::kSet) {
    auto& set = static_cast<Set&>(object);
    removes&& set.size() > 1 ? set.Remove(element) : set.Add(element, settings);
  } else if (object.type()->kind() == ValueKind::kZset) {
    auto& zset = static_cast<Zset&>(object);
    if (removes && zset.size() > 1) {
      zset.Remove(element);
    } else {
      zset.Put(element, static_cast<double>(number % 17), settings);
    }
  } else if (object.type()->kind() == ValueKind::kList) {
    auto& list = static_cast<List&>(object);
    const ListEnd end = number % 5 < 2 ? ListEnd::kHead : ListEnd::kTail;
    if (removes && list.size() > 1) {
      list.Drop(end, settings);
    } else {
      list.ExpectGrowth(element.size(), 1, settings);
      list.Push(end, element, settings);
    }
  } else if (object.type()->kind() == ValueKind::kArray) {
    auto& array = static_cast<Array&>(object);
    const uint64_t index = number % 5 == 0 ? Array::kIndexMax - number % 9000 : number / 2 % 200;
    removes&& array.count() > 1 ? array.Delete(index) : array.Set(index, element);
  } else if (object.type()->kind() == ValueKind::kVectorSet) {
    auto& set = static_cast<VectorSet&>(object);
    std::mt19937_64 random(number);
    set.Put(element, set.Encode({1, static_cast<float>(number % 100)}), /*effort=*/8, random);
    set.SetAttributes(element, element);
    if (removes && set.size() > 1) set.Remove(element);
    set.CheckInvariants();
  } else {
    auto& stream = static_cast<Stream&>(object);
    const std::vector<std::string_view> pair = {"field", element};
    stream.Add(*stream.NextId(kRelocationNow), pair, settings);
    if (removes) stream.Trim({.by = StreamTrim::By::kLength, .length_max = number % 20 + 1});
    stream.AddGroup("group", {}, 0);
    StreamGroup& group = *stream.FindGroup("group");
    if (group.FindConsumer(element) == nullptr) group.AddConsumer(element, kRelocationNow);
    group.Assign(stream.last_id(), group.FindConsumer(element), kRelocationNow, 1);
    group.CheckInvariants();
  }
}

// The same for the same state of `random`.
void WriteOnce(Keyspace& keyspace, SharedNames& shared_names, std::mt19937_64 random) {
  TypeSettings settings = SmallForms();
  settings.shared_names = &shared_names;
  settings.hash_seed = keyspace.hash_seed();
  const std::string name = "key" + std::to_string(random() % 300);
  const HashedKey key = keyspace.Hash(name, static_cast<int>(name.back() % 4) * 100);
  Database& db = keyspace.database(static_cast<int>(random() % kDatabases));
  constexpr ValueKind kKinds[] = {ValueKind::kHash,     ValueKind::kSet,    ValueKind::kZset,
                                  ValueKind::kList,     ValueKind::kStream, ValueKind::kArray,
                                  ValueKind::kVectorSet};
  const uint64_t what = random() % 32;
  if (what == 0) {
    db.Delete(key, kRelocationNow);
  } else if (what < 4) {
    const UnixMillis expiry = random() % 2 == 0 ? kNoExpiry : kRelocationNow + 1'000'000;
    db.SetString(key, std::string(random() % 3000, 'a' + what), {.expiry = expiry}, kRelocationNow);
  } else if (what == 4 && random() % 50 == 0) {
    db.Flush();
  } else {
    EntryRef ref = db.FindWrite(key, kRelocationNow);
    if (!ref) {
      ref =
          db.Insert(key,
                    Entry::NewObject(
                        name, NewObject(kKinds[random() % std::size(kKinds)], settings), kNoExpiry),
                    kRelocationNow);
    }
    if (ref->is_string()) return db.AppendString(ref, key, "more");
    for (int i = 0; i < 6; ++i) ChangeObject(*ref->object(), random(), settings);
    if (what == 5) db.SetExpiry(ref, key, kRelocationNow + 5'000'000);
  }
}

class Relocation : public testing::TestWithParam<uint64_t> {};

// The keyspace in which everything moves stays the same as one where nothing does, and so do the
// snapshots that are taken of it meanwhile.
TEST_P(Relocation, ChangesNothing) {
  const Keyspace::Options options = {
      .databases = kDatabases, .cluster = GetParam() % 2 == 1, .hash_seed = GetParam()};
  SharedNames shared_names(GetParam());
  Keyspace moving(options);
  Keyspace still(options);
  Journal journal;
  Snapshots snapshots(moving, journal);
  Relocator relocator(moving);
  RestlessMover mover(GetParam());
  std::mt19937_64 random(GetParam());
  std::unique_ptr<SnapshotWalk> walk;
  RelocationCollector collector;
  RelocatedState at_cut;
  uint64_t rounds = 0;
  for (int i = 0; i < 5'000; ++i) {
    WriteOnce(moving, shared_names, random);
    WriteOnce(still, shared_names, random);
    if (i % 100 == 0) shared_names.FreeUnused();
    uint64_t pieces = random() % 4;
    const uint64_t moved = mover.moved();
    if (pieces > 0) rounds += relocator.Step(mover, [&] { return --pieces == 0; });
    if (walk != nullptr) {
      EXPECT_EQ(mover.moved(), moved) << "under a snapshot";
      if (random() % 4 == 0 && walk->Step([] { return true; })) {
        EXPECT_EQ(collector.state, at_cut);
        walk.reset();
      }
    } else if (random() % 500 == 0) {
      collector.state.clear();
      at_cut = RelocatedStateOf(still);
      walk = *snapshots.Begin(std::nullopt, collector);
    }
    if (i % 1000 == 0) {
      moving.CheckInvariants();
      ASSERT_EQ(RelocatedStateOf(moving), RelocatedStateOf(still)) << "after " << i;
    }
  }
  EXPECT_GT(rounds, 2u);
  EXPECT_GT(mover.moved(), 10'000u);
  walk.reset();
  EXPECT_EQ(RelocatedStateOf(moving), RelocatedStateOf(still));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Relocation, testing::Range<uint64_t>(1, 5));

TEST(BigRelocation, TreesOfThreeLevelsStayLinked) {
  constexpr uint64_t kMembers = 10'000;
  const TypeSettings settings = {.hash_seed = 1};
  Zset zset(settings, kMembers, 0);
  for (const char* prefix : {"", "text"}) {
    for (uint64_t i = 0; i < kMembers; ++i)
      zset.Put(prefix + std::to_string(i), static_cast<double>(i), settings);
  }
  const size_t bytes = zset.MemoryUsage();
  RestlessMover mover(1);
  RelocationPlace place;
  while (!zset.RelocateSome(&place, mover)) continue;
  EXPECT_EQ(place.further, 2 * kMembers);
  EXPECT_EQ(zset.MemoryUsage(), bytes);
  zset.CheckInvariants();
}

// What is not done at once goes on where it was, unless the key has another value by then.
TEST(BigRelocation, ValueThatIsReplacedIsLeftAlone) {
  Keyspace keyspace({.databases = 1, .hash_seed = 1});
  const TypeSettings settings = {.hash_seed = 1};
  auto* set = new Set(Set::Form::kTable, settings);
  for (int i = 0; i < 5000; ++i) set->Add("member" + std::to_string(i), settings);
  const HashedKey key = keyspace.Hash("big");
  keyspace.database(0).Insert(key, Entry::NewObject("big", set, kNoExpiry), kRelocationNow);
  Relocator relocator(keyspace);
  RestlessMover mover(1);
  EXPECT_FALSE(relocator.Step(mover, [] { return true; }));
  keyspace.database(0).SetString(key, "small", {}, kRelocationNow);
  EXPECT_TRUE(relocator.Step(mover, [] { return false; }));
  keyspace.CheckInvariants();
  IntText scratch;
  EXPECT_EQ(keyspace.database(0).FindRaw(key)->string_bytes(scratch), "small");
}

}  // namespace
}  // namespace slotmesh::node
