#include "admin/import/unverified_keys.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

class UnverifiedKeysTest : public testing::Test {
 protected:
  static absl::Time At(int seconds) { return absl::FromUnixSeconds(seconds); }
  size_t Due(int small, int large = 0) { return keys_.TakeDue({At(small), At(large)}).size(); }

  UnverifiedKeys keys_;
  ComparedKey key_{.name = "key", .match = KeyMatch::kOtherValue};
};

TEST_F(UnverifiedKeysTest, AKeyIsDueOnceTheCopyHasItsLastChange) {
  keys_.OnSourceChange("key", At(1));
  keys_.OnSourceChange("key", At(3));
  keys_.OnDestinationChange("key", At(5));
  EXPECT_EQ(Due(2), 0U);
  EXPECT_EQ(Due(4), 1U);
  EXPECT_EQ(keys_.Summarise().all, 0U);
}

TEST_F(UnverifiedKeysTest, ADifferenceCountsOnlyAfterTheCopyHasCaughtUp) {
  keys_.OnCompared(key_, /*was_due=*/false, At(1));
  EXPECT_EQ(keys_.Summarise().undecided, 1U);
  EXPECT_EQ(Due(2), 1U);
  keys_.OnCompared(key_, /*was_due=*/true, At(2));
  EXPECT_EQ(keys_.Summarise().example, "key");
  EXPECT_EQ(Due(9), 0U);
  keys_.OnDestinationChange("key", At(9));
  EXPECT_EQ(Due(10), 1U);
}

TEST_F(UnverifiedKeysTest, AChangeDuringTheComparisonExplainsADifference) {
  keys_.OnSourceChange("key", At(1));
  keys_.OnCompared(key_, /*was_due=*/true, At(2));
  EXPECT_EQ(keys_.Summarise().differing, 0U);
  EXPECT_EQ(keys_.TakeAll(), std::vector<std::string>{"key"});
}

TEST_F(UnverifiedKeysTest, ALargeKeyWaitsForThePacedCopy) {
  key_.large = true;
  keys_.OnCompared(key_, /*was_due=*/true, At(1));
  EXPECT_EQ(keys_.Summarise().differing, 0U);
  EXPECT_EQ(Due(5, 0), 0U);
  EXPECT_EQ(Due(5, 2), 1U);
  keys_.OnCompared(key_, /*was_due=*/true, At(5));
  EXPECT_EQ(keys_.Summarise().differing, 1U);
}

TEST_F(UnverifiedKeysTest, TheGroupsOfAStreamCountOnlyAtTheEnd) {
  key_ = {.name = "jobs", .match = KeyMatch::kOtherGroups, .stream = true};
  keys_.OnCompared(key_, /*was_due=*/true, At(1));
  EXPECT_EQ(keys_.Summarise().all, 0U);
  keys_.OnCopyEnded(At(2));
  EXPECT_EQ(keys_.TakeAll().size(), 1U);
  keys_.OnCompared(key_, /*was_due=*/true, At(3));
  EXPECT_EQ(keys_.TakeAll().size(), 1U);
}

}  // namespace

}  // namespace slotmesh::admin
