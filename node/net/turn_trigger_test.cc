// The trigger together with the poller that it asks.
#include "node/net/turn_trigger.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <functional>
#include <thread>
#include <vector>

namespace slotmesh::node {
namespace {

class TurnTriggerTest : public testing::Test, protected Poller::Watcher {
 protected:
  TurnTriggerTest() {
    EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends_), 0);
    EXPECT_TRUE(poller_.Add(ends_[0], *this));
  }
  ~TurnTriggerTest() override {
    for (const int end : ends_) close(end);
  }

  void OnReady(Poller::Ready ready) override { notified_.push_back(ready); }
  void Send() { ASSERT_EQ(send(ends_[1], "x", 1, 0), 1); }
  void RunOneHandler() {
    io_.restart();
    io_.poll_one();
  }

  int ends_[2] = {};
  std::vector<Poller::Ready> notified_;
  int turns_ = 0;
  std::function<void()> in_turn_ = [] {};
  boost::asio::io_context io_;
  node::Waker posts_;
  Poller poller_;
  TurnTrigger trigger_{io_, poller_, [this] {
                         ++turns_;
                         in_turn_();
                       }};
};

TEST_F(TurnTriggerTest, EachArrivalMakesOneTurn) {
  RunOneHandler();
  EXPECT_EQ(turns_, 0);
  for (int arrivals = 1; arrivals <= 2; ++arrivals) {
    Send();
    RunOneHandler();
    RunOneHandler();
    EXPECT_EQ(turns_, arrivals);
  }
}

TEST_F(TurnTriggerTest, AStayIsSkippedWhileItFindsNothingAndNothingIsLost) {
  for (int i = 0; i < TurnTrigger::kSkipsMax; ++i) {
    Send();
    RunOneHandler();
  }
  turns_ = 0;
  in_turn_ = [this] {
    if (turns_ == 1) Send();
  };
  Send();
  RunOneHandler();
  EXPECT_EQ(turns_, 1);
  RunOneHandler();
  EXPECT_EQ(turns_, 2);
}

TEST_F(TurnTriggerTest, AsioRunsBetweenTheTurnsOfBusySockets) {
  in_turn_ = [this] { Send(); };
  Send();
  RunOneHandler();
  EXPECT_EQ(turns_, TurnTrigger::kTurnsMax);
}

TEST_F(TurnTriggerTest, AWaitingStayEndsWithOrWithoutRequests) {
  trigger_.AllowWaiting(posts_, [] { return true; });
  Send();
  RunOneHandler();
  EXPECT_EQ(turns_, 2);  // The second one follows the alarm.
  in_turn_ = [this] {
    char byte;
    EXPECT_EQ(recv(ends_[0], &byte, 1, 0), 1);
    Send();
  };
  Send();
  for (int stays = 0; stays < 5; ++stays) RunOneHandler();
  EXPECT_GT(turns_, 2 + 5);
}

TEST_F(TurnTriggerTest, APostEndsAStayAlthoughTheSocketsAreBusy) {
  trigger_.AllowWaiting(posts_, [] { return true; });
  in_turn_ = [this] {
    Send();
    if (turns_ == 2) posts_.Wake();
  };
  Send();
  RunOneHandler();
  EXPECT_EQ(turns_, 2);
}

TEST_F(TurnTriggerTest, AStayOnlyPollsWhileItMayNotWait) {
  trigger_.AllowWaiting(posts_, [] { return false; });
  Send();
  RunOneHandler();
  EXPECT_EQ(turns_, 1);
}

TEST_F(TurnTriggerTest, PostsShareATurnUnlessItHasBegun) {
  in_turn_ = [this] {
    if (turns_ == 1) trigger_.Post();
  };
  trigger_.Post();
  trigger_.Post();
  io_.poll();
  EXPECT_EQ(turns_, 2);
}

TEST_F(TurnTriggerTest, AnotherThreadWakesASleepingLoop) {
  std::thread other([this] { trigger_.Wake(); });
  io_.run_one();
  other.join();
  EXPECT_EQ(turns_, 1);
}

TEST_F(TurnTriggerTest, AWakeUpDuringATurnMakesAnotherWithoutTheEventfd) {
  in_turn_ = [this] {
    if (turns_ > 1) return;
    trigger_.Wake();
    EXPECT_FALSE(poller_.Poll());
  };
  trigger_.Wake();
  io_.poll();
  EXPECT_EQ(turns_, 2);
}

TEST_F(TurnTriggerTest, AHangUpIsReportedWithTheBytesBeforeIt) {
  Send();
  shutdown(ends_[1], SHUT_WR);
  RunOneHandler();
  ASSERT_EQ(notified_.size(), 1U);
  EXPECT_TRUE(notified_[0].readable && notified_[0].hung_up);
}

TEST_F(TurnTriggerTest, RoomIsReportedOnlyOnRequest) {
  EXPECT_FALSE(poller_.Poll());
  poller_.WatchRoom(ends_[0], *this, true);
  ASSERT_TRUE(poller_.Poll());
  EXPECT_TRUE(notified_[0].writable && !notified_[0].readable);
}

TEST_F(TurnTriggerTest, ARemovedOrInvalidDescriptorIsNotWatched) {
  Send();
  poller_.Remove(ends_[0]);
  EXPECT_FALSE(poller_.Add(-1, *this));
  EXPECT_FALSE(poller_.Poll());
}

}  // namespace
}  // namespace slotmesh::node
