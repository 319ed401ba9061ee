#include "admin/import/read_limits.h"

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(ReadRateTest, ChargesAddUpAndIdleTimeGivesLittleCredit) {
  ReadRate rate(1000);
  const absl::Time now = absl::UnixEpoch();
  EXPECT_EQ(rate.Charge(now, 1000), now + absl::Seconds(1) - ReadRate::kCredit);
  EXPECT_EQ(rate.Charge(now, 2000), now + absl::Seconds(3) - ReadRate::kCredit);
  EXPECT_EQ(rate.Charge(now + absl::Seconds(60), 1000),
            now + absl::Seconds(61) - ReadRate::kCredit);
}

TEST(ReadRateTest, LiftingEndsAPause) {
  ReadRate rate(1000);
  const absl::Time now = absl::UnixEpoch();
  const absl::Time until = rate.Charge(now, 1'000'000);
  EXPECT_GT(rate.NextPause(now, until), absl::ZeroDuration());
  EXPECT_EQ(rate.NextPause(until, until), absl::ZeroDuration());
  rate.Lift();
  EXPECT_EQ(rate.NextPause(now, until), absl::ZeroDuration());
  EXPECT_EQ(rate.batch_bytes(), ReadRate::kBatchBytesMax);
}

TEST(ReadBatchSizeTest, StaysBetweenOneKeyAndItsLimit) {
  ReadBatchSize batch;
  for (int i = 0; i < 20; ++i) batch.OnRead(101, 100);
  EXPECT_EQ(batch.keys(), 1U);
  for (int i = 0; i < 20; ++i) batch.OnRead(1, 100);
  EXPECT_EQ(batch.keys(), ReadBatchSize::kKeysMax);
}

}  // namespace

}  // namespace slotmesh::admin
