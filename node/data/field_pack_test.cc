#include "node/data/field_pack.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/data/listpack.h"
#include "node/data/shared_names.h"

namespace slotmesh::node {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

Pairs PairsOf(const FieldPack& pack) {
  pack.CheckInvariants();
  Pairs pairs;
  pack.ForEachUntil([&](const FieldPack::Pair& pair) {
    FieldPack::Scratch scratch;
    const FieldPack::Pair by_index = pack.At(static_cast<uint32_t>(pairs.size()), scratch);
    EXPECT_TRUE(by_index.field == pair.field && by_index.value == pair.value);
    pairs.emplace_back(pair.field, pair.value);
    return false;
  });
  return pairs;
}

Listpack ListpackOfPairs(const Pairs& pairs) {
  Listpack listpack;
  for (const auto& [field, value] : pairs) {
    listpack.Append(field);
    listpack.Append(value);
  }
  return listpack;
}

// Adds `count` packs whose names are name(pack, 0), name(pack, 1) and so on.
template <typename Name>
void AddPacks(std::deque<FieldPack>* packs, SharedNames& shared, int count, int fields, Name name) {
  for (int pack = 0; pack < count; ++pack) {
    packs->emplace_back();
    for (int field = 0; field < fields; ++field) packs->back().Put(name(pack, field), "v", &shared);
  }
}

std::string RecordName(int /*pack*/, int field) { return "field_name_" + std::to_string(field); }

// Few names and small packs make the lists of names frequent enough to be shared.
void ChangeAtRandom(std::mt19937& random, SharedNames& shared, FieldPack& pack, Pairs& model) {
  const std::vector<std::string> names = {"a", "", "name", "-", "id", "12", std::string(64, 'n')};
  const std::string& field = names[random() % (random() % 20 == 0 ? names.size() : 5)];
  const std::string value = random() % 2 == 0 ? std::to_string(random() >> random() % 32)
                                              : std::string(random() % 150, 'v');
  const auto known = std::ranges::find(model, field, &Pairs::value_type::first);
  const bool is_new = known == model.end();
  ListpackText scratch;
  std::string_view found;
  ASSERT_EQ(pack.Contains(field), !is_new);
  ASSERT_EQ(pack.Find(field, scratch, &found), !is_new);
  ASSERT_EQ(found, is_new ? "" : known->second);
  if (random() % 3 == 0) {
    ASSERT_EQ(pack.Erase(field, &shared), !is_new);
    if (!is_new) model.erase(known);
    return;
  }
  ASSERT_EQ(pack.Put(field, value, &shared), is_new);
  (is_new ? model.emplace_back(field, "") : *known).second = value;
}

TEST(FieldPack, BehavesLikeAListOfPairsAndConvertsToTheSameListpack) {
  std::mt19937 random(1);
  SharedNames shared(1);
  int sharing = 0;
  constexpr int kRounds = 3000;
  for (int round = 0; round < kRounds; ++round) {
    FieldPack pack;
    Pairs model;
    for (int step = 0; step < 8; ++step) {
      ASSERT_NO_FATAL_FAILURE(ChangeAtRandom(random, shared, pack, model));
      if (random() % 5000 == 0) shared.FreeUnused();
      ASSERT_EQ(PairsOf(pack), model);
    }
    sharing += pack.shares_names() ? 1 : 0;
    const Listpack listpack = ListpackOfPairs(model);
    ASSERT_EQ(pack.ToListpack(), listpack.raw());
    ASSERT_EQ(PairsOf(FieldPack(listpack, &shared)), model);
    ASSERT_EQ(PairsOf(FieldPack(pack)), model);
  }
  EXPECT_GT(sharing, kRounds / 10);
  EXPECT_LT(sharing, kRounds * 9 / 10);
}

TEST(FieldPack, FindsANumberThatAListpackHeldAsAString) {
  const std::string bytes(
      "\x0e\0\0\0\2\0\x82"
      "12\3\x81v\2\xff",
      14);
  ASSERT_TRUE(ListpackView::Valid(bytes, /*deep=*/true));
  SharedNames shared(1);
  for (uint32_t i = 0; i <= SharedNames::kRequestsToCreate; ++i) {
    const FieldPack pack(ListpackView(reinterpret_cast<const uint8_t*>(bytes.data())), &shared);
    EXPECT_TRUE(pack.Contains("12"));
  }
}

TEST(FieldPack, KeepsMorePairsThanAListpackHeaderCounts) {
  Pairs pairs;
  for (int i = 0; i < 40000; ++i) pairs.emplace_back(std::to_string(i), "v");
  const Listpack listpack = ListpackOfPairs(pairs);
  const FieldPack pack(listpack, nullptr);
  EXPECT_EQ(pack.count(), pairs.size());
  EXPECT_EQ(pack.ToListpack(), listpack.raw());
}

TEST(SharedNames, RecordsStoreOnlyTheirValuesAlsoAfterLoadingAndErasing) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  AddPacks(&packs, shared, 100, 10, RecordName);
  EXPECT_EQ(packs.back().MemoryUsage(), 32U);
  EXPECT_EQ(FieldPack(ListpackOfPairs(PairsOf(packs[0])), &shared).MemoryUsage(), 32U);
  for (FieldPack& pack : packs) pack.Erase(RecordName(0, 4), &shared);
  EXPECT_EQ(packs.back().MemoryUsage(), 32U);
}

TEST(SharedNames, ARepeatedNameIsNeverShared) {
  SharedNames shared(1);
  const Listpack twice = ListpackOfPairs({{"a", "1"}, {"b", "2"}, {"a", "3"}});
  for (int i = 0; i < 100; ++i) EXPECT_FALSE(FieldPack(twice, &shared).shares_names());
}

TEST(SharedNames, IdsAndUniqueNamesCostNothingPerHash) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  AddPacks(&packs, shared, 100, 3, [](int, int field) { return std::to_string(field); });
  EXPECT_EQ(shared.MemoryUsage(), 0U);
  AddPacks(&packs, shared, 1, 3, RecordName);
  const size_t fixed_bytes = shared.MemoryUsage();
  AddPacks(&packs, shared, 20'000, 3,
           [](int pack, int field) { return "user:" + std::to_string(pack * 3 + field); });
  EXPECT_EQ(shared.MemoryUsage(), fixed_bytes);
  EXPECT_EQ(std::ranges::count_if(packs, &FieldPack::shares_names), 0);
}

TEST(SharedNames, ListsTakeAFractionOfTheNamesThatCreateThemAndEndAtTheirLimit) {
  SharedNames shared(1);
  size_t requested_bytes = 0;
  // Each list is as long as it can be, and each request comes from another hash.
  for (int family = 0; family < 12; ++family) {
    NameList* list = &shared.root();
    for (uint32_t field = 0; list != nullptr; ++field) {
      const std::string name = std::string(60, 'a' + family) + std::to_string(field);
      NameList* longer = nullptr;
      for (int request = 0; request < 2000 && longer == nullptr; ++request) {
        longer = shared.Extend(*list, name);
        requested_bytes += list->names().size_bytes() + name.size();
      }
      ASSERT_TRUE(longer == nullptr || field < NameList::kNamesMax);
      list = longer;
    }
    ASSERT_LT(shared.MemoryUsage(), requested_bytes / 4);
  }
  EXPECT_NEAR(shared.MemoryUsage(), SharedNames::kListBytesMax, 100'000);
}

TEST(SharedNames, ManyRareKindsTakeLittleAndDoNotKeepACommonOneOut) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  AddPacks(&packs, shared, 1000 * 40, 8, [](int pack, int field) {
    return "kind " + std::to_string(pack / 40) + " field " + std::to_string(field);
  });
  EXPECT_LT(shared.MemoryUsage(), 250'000U);
  AddPacks(&packs, shared, 1000, 8, RecordName);
  EXPECT_TRUE(packs.back().shares_names());
}

TEST(SharedNames, HashesThatArriveSlowlyComeToShareTheirNames) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  for (int hash = 0; hash < 50; ++hash) {
    AddPacks(&packs, shared, 1, 10, RecordName);
    for (int second = 0; second < 30; ++second) shared.FreeUnused();
  }
  EXPECT_TRUE(packs.back().shares_names());
}

TEST(SharedNames, AListThatNoLongerGrowsIsFreed) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  AddPacks(&packs, shared, 1, 10, RecordName);
  const size_t fixed_bytes = shared.MemoryUsage();
  AddPacks(&packs, shared, 10, 10, RecordName);
  ASSERT_GT(shared.MemoryUsage(), fixed_bytes);
  for (int second = 0; second < SharedNames::kSweepsWhileGrowing; ++second) shared.FreeUnused();
  EXPECT_EQ(shared.MemoryUsage(), fixed_bytes);
}

TEST(SharedNames, ListsAreFreedAfterAnotherThreadHasFreedTheirHashes) {
  SharedNames shared(1);
  std::deque<FieldPack> packs;
  AddPacks(&packs, shared, 1, 1, RecordName);
  const size_t fixed_bytes = shared.MemoryUsage();
  AddPacks(&packs, shared, 1000, 20, RecordName);
  const size_t used_bytes = shared.MemoryUsage();
  shared.FreeUnused();
  EXPECT_EQ(shared.MemoryUsage(), used_bytes);
  std::thread reclaimer([&] { packs.clear(); });
  shared.FreeUnused();
  reclaimer.join();
  shared.FreeUnused();
  EXPECT_EQ(shared.MemoryUsage(), fixed_bytes);
}

TEST(SharedNames, AHashOutlivesThem) {
  std::deque<FieldPack> packs;
  AddPacks(&packs, *std::make_unique<SharedNames>(1), 100, 2, RecordName);
  ASSERT_TRUE(packs.back().shares_names());
  EXPECT_EQ(PairsOf(packs.back()), PairsOf(packs.front()));
}

}  // namespace
}  // namespace slotmesh::node
