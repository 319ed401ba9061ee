#include "admin/import/pacer.h"

#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

absl::Time PacerTime(int ms) { return absl::FromUnixMillis(ms); }
constexpr Pacer::Cost kTenMillisDump{absl::Milliseconds(10), absl::Milliseconds(30)};

TEST(PacerTest, ALargeKeyWaitsFiftyTimesItsDump) {
  Pacer pacer;
  pacer.OnCopied(PacerTime(0), 0, "big", kLargeKeyBytes, kTenMillisDump);
  EXPECT_TRUE(pacer.Defer("big", PacerTime(1)));
  EXPECT_TRUE(pacer.Defer("big", PacerTime(2)));
  EXPECT_EQ(pacer.OldestChange(), PacerTime(1));
  EXPECT_EQ(pacer.WaitingCost(), kTenMillisDump.copy);
  EXPECT_EQ(pacer.TakeDue(PacerTime(499)), std::nullopt);
  EXPECT_EQ(pacer.TakeDue(PacerTime(500)), "big");
  EXPECT_EQ(pacer.NextDue(), absl::InfiniteFuture());
}

TEST(PacerTest, ANameIsPacedWhileItIsLargeInAnyDatabase) {
  Pacer pacer;
  EXPECT_FALSE(pacer.Defer("key", PacerTime(0)));
  pacer.OnCopied(PacerTime(0), 0, "key", kLargeKeyBytes, kTenMillisDump);
  pacer.OnCopied(PacerTime(0), 1, "key", 0, {});
  EXPECT_TRUE(pacer.Defer("key", PacerTime(1)));
  pacer.OnCopied(PacerTime(2), 0, "key", kLargeKeyBytes - 1, kTenMillisDump);
  EXPECT_FALSE(pacer.Defer("key", PacerTime(3)));
  EXPECT_EQ(pacer.TakeAll(), std::vector<std::string>{"key"});
  EXPECT_EQ(pacer.OldestChange(), absl::InfiniteFuture());
}

TEST(PacerTest, BusyKeysShareTwoPercentOfTheTimeEvenly) {
  Pacer pacer;
  std::map<std::string, int> copies;
  for (int i = 0; i < 10; ++i) copies[absl::StrCat(i)] = 0;
  for (const auto& [name, count] : copies)
    pacer.OnCopied(PacerTime(0), 0, name, kLargeKeyBytes, kTenMillisDump);
  for (int ms = 0; ms <= 50'000; ms += 10) {
    for (const auto& [name, count] : copies) pacer.Defer(name, PacerTime(ms));
    const std::optional<std::string> due = pacer.TakeDue(PacerTime(ms));
    if (!due.has_value()) continue;
    ++copies[*due];
    pacer.OnCopied(PacerTime(ms), 0, *due, kLargeKeyBytes, kTenMillisDump);
  }
  for (const auto& [name, count] : copies) EXPECT_EQ(count, 10) << name;
}

}  // namespace

}  // namespace slotmesh::admin
