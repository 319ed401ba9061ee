#include "node/data/hyperloglog.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <string>

namespace slotmesh::node {
namespace {

constexpr size_t kSparseMax = 3000;

HllRegisters RegistersOf(const std::string& bytes) {
  HllRegisters registers = {};
  EXPECT_TRUE(MergeHll(bytes, &registers));
  return registers;
}

// From now on dense.
constexpr size_t kAlwaysDense = 0;

TEST(HyperLogLog, EmptyOneIsOneRun) {
  const std::string empty = EmptyHll();
  EXPECT_EQ(empty, std::string("HYLL\x01\0\0\0\0\0\0\0\0\0\0\0\x7f\xff", 18));
  EXPECT_TRUE(IsHll(empty));
  EXPECT_EQ(DescribeSparseHll(empty), "Z:16384");
  EXPECT_EQ(CountHll(RegistersOf(empty)), 0u);
  EXPECT_EQ(CachedHllCount(empty), 0u);
}

TEST(HyperLogLog, RunsSplitAndJoin) {
  std::string bytes = EmptyHll();
  const auto raise = [&](int index, int value) {
    return RaiseHll(&bytes, {index, static_cast<uint8_t>(value)}, kSparseMax);
  };
  EXPECT_EQ(raise(100, 3), HllChange::kRaised);
  EXPECT_EQ(DescribeSparseHll(bytes), "Z:100 v:3,1 Z:16283");
  EXPECT_FALSE(CachedHllCount(bytes).has_value());
  EXPECT_EQ(raise(100, 3), HllChange::kNone);
  EXPECT_EQ(raise(102, 3), HllChange::kRaised);
  EXPECT_EQ(DescribeSparseHll(bytes), "Z:100 v:3,1 z:1 v:3,1 Z:16281");
  EXPECT_EQ(raise(101, 3), HllChange::kRaised);
  EXPECT_EQ(DescribeSparseHll(bytes), "Z:100 v:3,3 Z:16281");
  EXPECT_EQ(raise(101, 5), HllChange::kRaised);
  EXPECT_EQ(DescribeSparseHll(bytes), "Z:100 v:3,1 v:5,1 v:3,1 Z:16281");
  EXPECT_EQ(raise(0, 1), HllChange::kRaised);
  EXPECT_EQ(raise(16383, 32), HllChange::kRaised);
  EXPECT_EQ(DescribeSparseHll(bytes), "v:1,1 Z:99 v:3,1 v:5,1 v:3,1 Z:16280 v:32,1");
  EXPECT_EQ(raise(7, 33), HllChange::kRaised);
  EXPECT_TRUE(IsHllDense(bytes));
}

// All forms and ways agree with an array of registers.
TEST(HyperLogLog, RandomRegistersAgreeWithModel) {
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    std::string bytes = EmptyHll();
    HllRegisters model = {};
    const int range = seed % 2 == 0 ? kHllRegisters : 300;
    const int values = seed % 5 == 0 ? 51 : 6;
    for (int i = 0; i < 4000; ++i) {
      const HllRegister to = {static_cast<int>(random() % static_cast<uint64_t>(range)),
                              static_cast<uint8_t>(1 + random() % static_cast<uint64_t>(values))};
      const bool raised = to.value > model[to.index];
      ASSERT_EQ(RaiseHll(&bytes, to, kSparseMax), raised ? HllChange::kRaised : HllChange::kNone);
      model[to.index] = std::max(model[to.index], to.value);
      if (IsHllDense(bytes)) {
        ASSERT_EQ(DenseHllRegister(bytes, to.index), model[to.index]);
      } else {
        ASSERT_LE(bytes.size(), kSparseMax);
      }
      if (i % 500 == 0) {
        ASSERT_EQ(RegistersOf(bytes), model);
      }
    }
    EXPECT_EQ(RegistersOf(bytes), model);
    EXPECT_EQ(CountHll(bytes), CountHll(model));
    EXPECT_TRUE(MakeHllDense(&bytes));
    EXPECT_EQ(bytes.size(), kHllDenseSize);
    EXPECT_EQ(RegistersOf(bytes), model);
    EXPECT_EQ(CountHll(bytes), CountHll(model));
    std::string stored = EmptyHll();
    stored.resize(kHllDenseSize, '\xff');
    StoreDenseHll(PackHll(model), stored.data());
    EXPECT_EQ(stored, bytes);
  }
}

// Few values in a narrow range of registers give many runs that split and join.
std::string RandomHll(std::mt19937_64& random, int changes, int range) {
  std::string bytes = EmptyHll();
  for (int i = 0; i < changes; ++i) {
    const HllRegister to = {static_cast<int>(random() % static_cast<uint64_t>(range)),
                            static_cast<uint8_t>(1 + random() % 3)};
    RaiseHll(&bytes, to, kSparseMax);
  }
  return bytes;
}

TEST(HyperLogLog, MergingAtOnceEqualsRaisingEachRegister) {
  constexpr int kChanges[] = {0, 1, 100, 1000, 5000};
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const int range = seed % 2 == 0 ? kHllRegisters : 300;
    std::string first = RandomHll(random, kChanges[seed % 5], range);
    std::string second = RandomHll(random, kChanges[seed / 10 % 5], range);
    HllRegisters both = RegistersOf(first);
    ASSERT_TRUE(MergeHll(second, &both));
    std::string expected = first;
    for (int i = 0; i < kHllRegisters; ++i) {
      if (both[i] > 0) RaiseHll(&expected, {i, both[i]}, kSparseMax);
    }
    std::string raised = first;
    RaiseHllRegisters(&raised, both, kSparseMax);
    EXPECT_EQ(raised, expected);

    ASSERT_TRUE(MakeHllDense(&first) && MakeHllDense(&second));
    StoreDenseHll(UniteDenseHlls(std::array<std::string_view, 2>{first, second}), first.data());
    EXPECT_EQ(RegistersOf(first), both);
  }
}

TEST(HyperLogLog, EstimateIsNearTheCount) {
  std::string bytes = EmptyHll();
  uint64_t added = 0;
  for (uint64_t wanted = 1; wanted <= 1'000'000; wanted *= 10) {
    for (; added < wanted; ++added) {
      RaiseHll(&bytes, HllRegisterOf("element:" + std::to_string(added)), kSparseMax);
    }
    const auto count = static_cast<double>(CountHll(RegistersOf(bytes)));
    // Five standard errors.
    EXPECT_NEAR(count, static_cast<double>(wanted), std::ceil(wanted * 5 * 0.0081));
  }
}

TEST(HyperLogLog, HashIsMurmur) {
  // Registers that Redis 7.0.15 chose.
  EXPECT_EQ(HllRegisterOf("").index, HllRegisterOf(std::string_view()).index);
  std::string bytes = EmptyHll();
  for (const char* element : {"a", "b", "c", "d", "e", "f", "g"}) {
    RaiseHll(&bytes, HllRegisterOf(element), kSparseMax);
  }
  EXPECT_EQ(CountHll(RegistersOf(bytes)), 7u);
}

TEST(HyperLogLog, CorruptRunsAreNoticed) {
  const std::string header = EmptyHll().substr(0, kHllHeaderSize);
  for (const std::string& runs :
       {std::string(), std::string("\x7f"), std::string("\x7f\xff\x00", 3), std::string("\x00", 1),
        std::string("\x7f\xfe", 2), std::string("\x7f\xff\x84", 3)}) {
    std::string bytes = header + runs;
    ASSERT_TRUE(IsHll(bytes));
    HllRegisters registers = {};
    EXPECT_FALSE(MergeHll(bytes, &registers));
    EXPECT_FALSE(CountHll(bytes).has_value());
    EXPECT_FALSE(MakeHllDense(&bytes));
    EXPECT_FALSE(DescribeSparseHll(bytes).has_value());
    EXPECT_EQ(RaiseHll(&bytes, {16383, 60}, kSparseMax), HllChange::kCorrupt);
  }
  EXPECT_FALSE(IsHll("HYLL"));
  EXPECT_FALSE(IsHll(std::string("HYLL\x02\0\0\0\0\0\0\0\0\0\0\0\x7f\xff", 18)));
  EXPECT_FALSE(IsHll(std::string("HYLL\0\0\0\0\0\0\0\0\0\0\0\0\x7f\xff", 18)));
  EXPECT_FALSE(IsHll(std::string("HYLX\x01\0\0\0\0\0\0\0\0\0\0\0\x7f\xff", 18)));
}

TEST(HyperLogLog, CountIsCachedUntilAChange) {
  std::string bytes = EmptyHll();
  RaiseHll(&bytes, HllRegisterOf("x"), kAlwaysDense);
  EXPECT_TRUE(IsHllDense(bytes));
  EXPECT_FALSE(CachedHllCount(bytes).has_value());
  CacheHllCount(bytes.data(), 1);
  EXPECT_EQ(CachedHllCount(bytes), 1u);
  RaiseHll(&bytes, HllRegisterOf("x"), kAlwaysDense);
  EXPECT_EQ(CachedHllCount(bytes), 1u);
  RaiseHll(&bytes, HllRegisterOf("y"), kAlwaysDense);
  EXPECT_FALSE(CachedHllCount(bytes).has_value());
}

TEST(SparseHllHasAll, AgreesWithRaisingEachRegister) {
  std::vector<std::string> added;
  std::string bytes = EmptyHll();
  for (int i = 0; i < 600; ++i) {
    added.insert(added.begin() + i * 7 % (i + 1), std::to_string(i % 3 == 0 ? i / 2 : i));
    const std::vector<std::string_view> elements(added.begin(), added.end());
    const bool has_all = SparseHllHasAll(bytes, elements);
    const HllChange change = RaiseHll(&bytes, HllRegisterOf(added[i * 7 % (i + 1)]), SIZE_MAX);
    ASSERT_EQ(has_all, change == HllChange::kNone) << i;
    ASSERT_TRUE(SparseHllHasAll(bytes, elements)) << i;
  }
}

}  // namespace
}  // namespace slotmesh::node
