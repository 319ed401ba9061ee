#include "node/data/large_zset.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace slotmesh::node {
namespace {

using Ranked = std::vector<std::pair<double, std::string>>;

// A LargeZset and its model, which change alike.
class ModelledZset {
 public:
  void Put(const std::string& name, double score) {
    LargeZset::Spot spot;
    zset.Find(name, &spot);
    const auto known = scores_.find(name);
    EXPECT_EQ(spot.score, known == scores_.end() ? std::nullopt : std::optional(known->second));
    zset.Put(spot, score);
    scores_[name] = score;
  }
  void Erase(const std::string& name) { EXPECT_EQ(zset.Erase(name), scores_.erase(name) == 1); }
  void EraseRange(uint64_t begin, uint64_t end) {
    for (const auto& [score, name] : Range(begin, end, /*reverse=*/false)) scores_.erase(name);
    zset.EraseRange(begin, end);
  }

  void Compare(std::mt19937_64& random) const {
    zset.CheckInvariants();
    Ranked all;
    for (const auto& [name, score] : scores_) all.emplace_back(score, name);
    std::ranges::sort(all);
    ASSERT_EQ(zset.size(), all.size());
    if (all.empty()) return;
    ASSERT_EQ(Range(0, all.size(), /*reverse=*/false), all);
    for (int i = 0; i < 50; ++i) {
      const auto begin = static_cast<int64_t>(random() % all.size());
      const auto end = std::min(std::ssize(all), begin + 1 + static_cast<int64_t>(random() % 200));
      ASSERT_EQ(Range(begin, end, /*reverse=*/true), Ranked(all.rend() - end, all.rend() - begin));
      const auto& [score, name] = all[begin];
      LargeZset::Spot spot;
      zset.Find(name, &spot);
      ASSERT_EQ(zset.Rank(spot), static_cast<uint64_t>(begin));
      const auto first = std::ranges::lower_bound(all, score, {}, &Ranked::value_type::first);
      const auto behind = std::ranges::upper_bound(all, score, {}, &Ranked::value_type::first);
      ASSERT_EQ(zset.CountBelow(score, false), static_cast<uint64_t>(first - all.begin()));
      ASSERT_EQ(zset.CountBelow(score, true), static_cast<uint64_t>(behind - all.begin()));
    }
  }

  LargeZset zset{1};

 private:
  Ranked Range(uint64_t begin, uint64_t end, bool reverse) const {
    Ranked range;
    zset.Visit(begin, end, reverse,
               [&](auto name, double score) { range.emplace_back(score, name); });
    return range;
  }

  std::map<std::string, double> scores_;
};

// Many are equal, so that the members' texts decide the order.
double LargeZsetScore(std::mt19937_64& random) {
  const double special[] = {-INFINITY, INFINITY, 0.0, -0.0, 0.1};
  return random() % 4 == 0 ? special[random() % 5] : static_cast<double>(random() % 500) - 100;
}

std::string LargeZsetInteger(uint64_t number) {
  return std::to_string(static_cast<int64_t>(number * 0x9e3779b97f4a7c15) >> number % 8 * 7);
}

TEST(IntegerScores, IntegersSortAsTheirTexts) {
  std::vector<int64_t> values = {INT64_MIN, INT64_MAX};
  for (int64_t power = 1; values.size() < 2 + 18 * 8; power *= 10) {
    for (const int64_t value : {power - 1, power, power + 1, 9 * power})
      values.insert(values.end(), {value, -value});
  }
  for (const int64_t a : values) {
    for (const int64_t b : values)
      ASSERT_EQ(IsBeforeAsText(a, b), std::to_string(a) < std::to_string(b)) << a << " " << b;
  }
}

TEST(LargeZset, IntegersAloneAndWithTextsBehaveLikeTheModel) {
  struct Phase {
    uint64_t adding_percent;
    uint64_t text_percent;
  };
  std::mt19937_64 random(1);
  ModelledZset set;
  // The first phase builds a tree of three levels, whose integers are too many to move.
  for (const Phase phase : {Phase{95, 0}, {70, 1}, {50, 50}, {5, 20}, {0, 20}, {0, 20}}) {
    for (int step = 0; step < 12'000; ++step) {
      const std::string name =
          LargeZsetInteger(random() % 12'000) + (random() % 100 < phase.text_percent ? "x" : "");
      if (random() % 100 < phase.adding_percent) {
        set.Put(name, LargeZsetScore(random));
      } else if (random() % 2 == 0 && set.zset.size() > 0) {
        const uint64_t begin = random() % set.zset.size();
        set.EraseRange(begin, std::min(set.zset.size(), begin + 1 + random() % 3));
      } else {
        set.Erase(name);
      }
      if (step % 3000 == 0) ASSERT_NO_FATAL_FAILURE(set.Compare(random));
    }
    LargeZset(set.zset).CheckInvariants();
  }
  EXPECT_EQ(set.zset.size(), 0U);
  EXPECT_EQ(set.zset.MemoryUsage(), LargeZset(1).MemoryUsage());
}

TEST(LargeZset, IntegersInAnyOrderCanBeAddedAtOnceUnlessOneIsRepeated) {
  std::mt19937_64 random(1);
  for (const int64_t count : {1, 128, 129, 4097, int{IntegerScores::kSizeMax}}) {
    std::vector<IntegerScore::Row> members;
    members.reserve(count);
    for (int64_t i = 0; i < count; ++i)
      members.push_back(IntegerScore{i, LargeZsetScore(random)}.row());
    LargeZset zset(1);
    ASSERT_TRUE(zset.AddFirstIntegers(members));
    zset.CheckInvariants();
    EXPECT_EQ(zset.size(), members.size());
    members[0][0] = members.back()[0];
    EXPECT_EQ(LargeZset(1).AddFirstIntegers(members), count == 1);
  }
}

TEST(LargeZset, AFirstTextMovesOnlyFewIntegersAndAScanMissesNone) {
  for (const uint64_t count : {LargeZset::kMovedIntegersMax, LargeZset::kMovedIntegersMax + 1}) {
    LargeZset zset(1);
    std::set<std::string> missing;
    for (uint64_t i = 0; i < count; ++i) zset.Add(*missing.insert(std::to_string(i * 7)).first, 0);
    const auto visit = [&](std::string_view name, double) { missing.erase(std::string(name)); };
    uint64_t cursor = zset.Scan(0, visit);
    const size_t bytes = zset.MemoryUsage();
    zset.Add("5 is a text", 0);
    EXPECT_EQ(zset.MemoryUsage() > 2 * bytes, count == LargeZset::kMovedIntegersMax);
    const auto is_before = [](std::string_view name) { return name < "5 is a text!"; };
    LargeZset::Spot spot;
    zset.Find("5 is a text", &spot);
    EXPECT_EQ(zset.CountBefore(is_before), zset.Rank(spot) + 1);
    while (cursor != 0) cursor = zset.Scan(cursor, visit);
    EXPECT_EQ(missing.size(), 0U);
  }
}

TEST(LargeZset, AScanMissesNothingOnACopyThatKeepsItsIntegersElsewhere) {
  LargeZset original(1);
  LargeZset copy(1);
  std::set<std::string> missing;
  original.Add("text", 0);
  for (int i = 0; i < 500; ++i) {
    original.Add(*missing.insert(std::to_string(i)).first, 0);
    copy.Add(std::to_string(i), 0);
  }
  original.Erase("text");
  const auto visit = [&](std::string_view name, double) { missing.erase(std::string(name)); };
  for (uint64_t cursor = original.Scan(0, visit); cursor != 0;) cursor = copy.Scan(cursor, visit);
  EXPECT_EQ(missing.size(), 0U);
}

TEST(LargeZset, AnIdWithAUnixTimeTakesUnderTwentyBytes) {
  constexpr int kIds = 20'000;
  LargeZset zset(1);
  zset.Reserve(kIds);
  for (int i = 0; i < kIds; ++i) zset.Add(std::to_string(100'000'000 + i * 44'999), 1.8e9 + i * 97);
  EXPECT_LT(zset.MemoryUsage(), 20U * kIds);
}

}  // namespace
}  // namespace slotmesh::node
