#include "node/data/large_set.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>

namespace slotmesh::node {
namespace {

// One of `kinds` members. A fifth are texts, some of which look much like integers.
std::string LargeSetMember(std::mt19937_64& random, uint64_t kinds) {
  const uint64_t number = random() % kinds;
  if (number % 5 == 0) return (number % 2 == 0 ? "0" : "text") + std::to_string(number);
  return std::to_string(static_cast<int64_t>(number * 0x9e3779b97f4a7c15) >> number % 3 * 24);
}

std::set<std::string> ScanAll(const LargeSet& set) {
  std::set<std::string> members;
  uint64_t cursor = 0;
  do {
    cursor = set.Scan(cursor, [&](auto member) { EXPECT_TRUE(members.emplace(member).second); });
  } while (cursor != 0);
  return members;
}

TEST(LargeSet, BehavesLikeASetOfStringsWhileItGrowsAndShrinks) {
  std::mt19937_64 random(1);
  LargeSet set(1);
  std::set<std::string> model;
  for (const uint64_t adding_percent : {90, 10, 60, 0}) {
    for (int step = 0; step < 20'000; ++step) {
      const std::string member = LargeSetMember(random, 3000);
      ASSERT_EQ(set.Contains(member), model.contains(member));
      if (random() % 100 < adding_percent) {
        ASSERT_EQ(set.Add(member), model.insert(member).second);
      } else {
        ASSERT_EQ(set.Remove(member), model.erase(member) == 1);
      }
    }
    set.CheckInvariants();
    ASSERT_EQ(set.size(), model.size());
    ASSERT_EQ(ScanAll(LargeSet(set)), model);
  }
  EXPECT_LT(set.MemoryUsage(), 600U);
}

TEST(LargeSet, AScanFindsEachMemberThatStays) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    std::mt19937_64 random(seed);
    LargeSet set(seed);
    std::set<std::string> missing;
    for (int i = 0; i < 300; ++i) set.Add(*missing.insert(LargeSetMember(random, 1000)).first);
    uint64_t cursor = 0;
    do {
      cursor = set.Scan(cursor, [&](auto member) { missing.erase(std::string(member)); });
      const bool grows = random() % 2 == 0;
      for (uint64_t i = random() % 1500; i > 0; --i) {
        const std::string passing = std::to_string(1'000'000'000'000'000'000 + i);
        grows ? set.Add(passing) : set.Remove(passing);
      }
    } while (cursor != 0);
    EXPECT_EQ(missing.size(), 0U) << seed;
  }
}

TEST(LargeSet, IntegersAndTextsAreEquallyLikely) {
  std::mt19937_64 random(1);
  LargeSet set(1);
  while (set.size() < 200) set.Add(LargeSetMember(random, 1000));
  std::map<std::string, int> drawn;
  for (int i = 0; i < 20'000; ++i)
    set.Sample(4, random, [&](auto one) { ++drawn[std::string(one)]; });
  ASSERT_EQ(drawn.size(), set.size());
  for (const auto& [member, count] : drawn) EXPECT_NEAR(count, 400, 100) << member;
}

TEST(LargeSet, AnIdTakesUnderSixBytesAlsoAfterAReservationAndAText) {
  constexpr uint64_t kIds = 20'000;
  LargeSet set(1);
  set.Reserve(kIds);
  for (uint64_t i = 0; i < kIds; ++i) set.Add(static_cast<int64_t>(100'000'000 + i * 44'999));
  set.Add("text");
  EXPECT_LT(set.MemoryUsage(), 6 * kIds);
}

}  // namespace
}  // namespace slotmesh::node
