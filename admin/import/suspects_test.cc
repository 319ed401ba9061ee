#include "admin/import/suspects.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

class SuspectsTest : public testing::Test {
 protected:
  static absl::Time At(int seconds) { return absl::FromUnixSeconds(seconds); }
  size_t Due(int small, int large = 0) { return suspects_.TakeDue({At(small), At(large)}).size(); }

  Suspects suspects_;
  ComparedKey key_{.name = "key", .match = KeyMatch::kOtherValue};
};

TEST_F(SuspectsTest, AKeyIsDueOnceTheCopyHasItsLastChange) {
  suspects_.OnSourceChange("key", At(1));
  suspects_.OnSourceChange("key", At(3));
  suspects_.OnDestinationChange("key", At(5));
  EXPECT_EQ(Due(2), 0U);
  EXPECT_EQ(Due(4), 1U);
  EXPECT_EQ(suspects_.Summarise().all, 0U);
}

TEST_F(SuspectsTest, ADifferenceCountsOnlyAfterTheCopyHasCaughtUp) {
  suspects_.OnCompared(key_, /*was_due=*/false, At(1));
  EXPECT_EQ(suspects_.Summarise().undecided, 1U);
  EXPECT_EQ(Due(2), 1U);
  suspects_.OnCompared(key_, /*was_due=*/true, At(2));
  EXPECT_EQ(suspects_.Summarise().example, "key");
  EXPECT_EQ(Due(9), 0U);
  suspects_.OnDestinationChange("key", At(9));
  EXPECT_EQ(Due(10), 1U);
}

TEST_F(SuspectsTest, AChangeDuringTheComparisonExplainsADifference) {
  suspects_.OnSourceChange("key", At(1));
  suspects_.OnCompared(key_, /*was_due=*/true, At(2));
  EXPECT_EQ(suspects_.Summarise().differing, 0U);
  EXPECT_EQ(suspects_.TakeAll(), std::vector<std::string>{"key"});
}

TEST_F(SuspectsTest, ALargeKeyWaitsForThePacedCopy) {
  key_.large = true;
  suspects_.OnCompared(key_, /*was_due=*/true, At(1));
  EXPECT_EQ(suspects_.Summarise().differing, 0U);
  EXPECT_EQ(Due(5, 0), 0U);
  EXPECT_EQ(Due(5, 2), 1U);
  suspects_.OnCompared(key_, /*was_due=*/true, At(5));
  EXPECT_EQ(suspects_.Summarise().differing, 1U);
}

TEST_F(SuspectsTest, TheGroupsOfAStreamCountOnlyAtTheEnd) {
  key_ = {.name = "jobs", .match = KeyMatch::kOtherGroups, .stream = true};
  suspects_.OnCompared(key_, /*was_due=*/true, At(1));
  EXPECT_EQ(suspects_.Summarise().all, 0U);
  suspects_.OnCopyEnded(At(2));
  EXPECT_EQ(suspects_.TakeAll().size(), 1U);
  suspects_.OnCompared(key_, /*was_due=*/true, At(3));
  EXPECT_EQ(suspects_.TakeAll().size(), 1U);
}

}  // namespace

}  // namespace slotmesh::admin
