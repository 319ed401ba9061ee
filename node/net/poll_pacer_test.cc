#include "node/net/poll_pacer.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace slotmesh::node {
namespace {

class PollPacerTest : public testing::Test {
 protected:
  // Each of the first `clients` clients sends `reads` requests.
  void Read(size_t clients, int reads) {
    for (int round = 0; round < reads; ++round) {
      for (size_t i = 0; i < clients; ++i) pacer_.OnRead(tallies_[i]);
    }
  }
  int64_t IntervalAfter(int64_t nanos = PollPacer::kWindowNanos) {
    pacer_.OnPoll(now_ns_ += nanos);
    return pacer_.interval_ns();
  }

  PollPacer pacer_;
  std::vector<PollPacer::Tally> tallies_{1000};
  int64_t now_ns_ = 0;
};

TEST_F(PollPacerTest, AFewClientsNeverWaitHoweverFastTheyAre) {
  for (const int reads : {1, 10, 100, 1000}) {
    Read(14, reads);
    EXPECT_EQ(IntervalAfter(), 0) << reads;
  }
}

TEST_F(PollPacerTest, ManyClientsThatRarelySendNeverWait) {
  Read(200, 1);
  EXPECT_EQ(IntervalAfter(), 0);
}

TEST_F(PollPacerTest, TheIntervalIsAThirdOfTheTimeBetweenTheBusiestClientsRequests) {
  Read(50, 25);
  EXPECT_EQ(IntervalAfter(), 400'000 / 3);
  EXPECT_EQ(pacer_.next_poll_ns(), now_ns_ + 400'000 / 3);
}

TEST_F(PollPacerTest, TheIntervalHasAnUpperBound) {
  Read(1000, 2);
  EXPECT_EQ(IntervalAfter(), PollPacer::kIntervalNanosMax);
}

TEST_F(PollPacerTest, OneFastClientAmongSlowOnesIsNotSlowedDown) {
  Read(1000, 1);
  Read(1, 200);
  EXPECT_EQ(IntervalAfter(), 0);
}

TEST_F(PollPacerTest, TheIntervalChangesOnlyAtTheEndOfAWindow) {
  Read(1000, 1);
  EXPECT_EQ(IntervalAfter(PollPacer::kWindowNanos - 1), 0);
  EXPECT_GT(IntervalAfter(1), 0);
  EXPECT_GT(IntervalAfter(PollPacer::kWindowNanos - 1), 0);
  EXPECT_EQ(IntervalAfter(1), 0);
}

TEST_F(PollPacerTest, ABurstBeforeAQuietTimeDoesNotCount) {
  Read(1000, 10);
  EXPECT_EQ(IntervalAfter(1'000'000'000), 0);
}

TEST_F(PollPacerTest, ReadsOfEarlierWindowsDoNotMakeAClientBusy) {
  Read(1, 1000);
  EXPECT_EQ(IntervalAfter(), 0);
  Read(1000, 1);
  EXPECT_EQ(IntervalAfter(), PollPacer::kIntervalNanosMax);
}

}  // namespace
}  // namespace slotmesh::node
