#include "admin/repository/time_text.h"

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

constexpr int64_t kNoonMillis = 1'800'014'400'000;  // 2027-01-15T12:00:00Z.

TEST(TimeTextTest, ReadsMomentsAsPeopleTypeThem) {
  const absl::Time now = absl::FromUnixMillis(kNoonMillis) + absl::Minutes(90);
  for (const char* const text :
       {"2027-01-15T12:00:00Z", "2027-01-15t12:00:00.000z", "2027-01-15 13:00:00+01:00",
        "2027-01-15 12:00 UTC", "90m ago", " 1h30m ago ", "1.5 hours ago", "1800014400",
        "Fri Jan 15 12:00:00 UTC 2027", "Fri Jan 15 12:00:00 PM UTC 2027"}) {
    EXPECT_EQ(ParseMoment(text, now).value_or(0), kNoonMillis) << text;
  }
  EXPECT_EQ(MomentText(kNoonMillis), "2027-01-15T12:00:00.000Z");
}

TEST(TimeTextTest, ARetentionIsShownAsItWasUnderstood) {
  const auto shown = [](const char* text) {
    return DurationText(absl::ToInt64Seconds(ParseDurationText(text).value()));
  };
  EXPECT_EQ(shown("6M"), "6 minutes");
  EXPECT_EQ(shown("3 months"), "93 days");
  EXPECT_EQ(shown("1y"), "366 days");
  EXPECT_EQ(shown("60m"), "1 hour");
  EXPECT_EQ(shown("90s"), "90 seconds");
}

TEST(TimeTextTest, RefusesWhatCouldMeanSeveralMoments) {
  for (const char* const text : {"", "2027-01-15T12:00:00", "12:00", "10 ago", "10m", "5ms ago",
                                 "1 month ago", "infinite-future", "20270115", "1800014400000"}) {
    EXPECT_FALSE(ParseMoment(text, absl::FromUnixMillis(kNoonMillis)).ok()) << text;
  }
}

}  // namespace
}  // namespace slotmesh::backup
