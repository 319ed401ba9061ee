#include "node/cluster/pubsub/peer_frames.h"

#include <functional>
#include <random>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/link/pubsub_tag.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class PeerFramesTest : public testing::Test {
 protected:
  static constexpr PeerFrames::Limits kLimits{.frame_bytes = 20'000,
                                              .waiting_bytes = 10'000,
                                              .bus_frame_bytes = 100,
                                              .part_bytes = 40,
                                              .batch_bytes = 60};

  bool Send(const std::string& message, uint32_t protocol = PeerFrames::kSince) {
    return sender_.Send(peer_, protocol, message);
  }
  void EndTurn() {
    while (!posted_.empty()) {
      for (const auto& task : std::exchange(posted_, {})) task();
    }
  }
  // Lets the sender finish, and returns what the receiver makes of the frames.
  std::vector<std::string> Receive() {
    EndTurn();
    for (int tick = 0; tick < 100; ++tick) sender_.Tick();
    std::vector<std::string> messages;
    for (const std::string& frame : std::exchange(frames_, {})) {
      EXPECT_LE(frame.size(), kLimits.bus_frame_bytes);
      receiver_.Receive(peer_, frame, [&](std::string_view one) { messages.emplace_back(one); });
    }
    return messages;
  }

  std::mt19937_64 random_{1};
  const slots::NodeId peer_ = slots::NodeId::Random(random_);
  bus::SendResult bus_ = bus::SendResult::kQueued;
  size_t room_ = SIZE_MAX;  // The bus is full at so many frames.
  std::vector<std::string> frames_;
  std::vector<std::function<void()>> posted_;
  int losses_ = 0;
  int backlogs_ = 0;
  int overflows_ = 0;
  PeerFrames sender_{
      {.send_on_bus =
           [this](const slots::NodeId&, std::string frame) {
             if (frames_.size() == room_) return bus::SendResult::kFull;
             if (bus_ == bus::SendResult::kQueued) frames_.push_back(std::move(frame));
             return bus_;
           },
       .post = [this](std::function<void()> task) { posted_.push_back(std::move(task)); },
       .on_lost = [this](const slots::NodeId&) { ++losses_; },
       .on_backlog = [this] { ++backlogs_; },
       .on_overflow = [this](const slots::NodeId&) { ++overflows_; }},
      kLimits};
  PeerFrames receiver_{{}, kLimits};
};

TEST_F(PeerFramesTest, MessagesOfAllSizesArriveInOrderAfterTheBusWasFull) {
  bus_ = bus::SendResult::kFull;
  std::vector<std::string> sent;
  for (const size_t size : {15'000, 99, 100, 101, 1, 120, 3000, 7}) {
    std::string& message = sent.emplace_back("m");
    while (message.size() < size) message += static_cast<char>(random_());
    EXPECT_TRUE(Send(message));
  }
  EXPECT_THAT(Receive(), IsEmpty());
  bus_ = bus::SendResult::kQueued;
  EXPECT_EQ(Receive(), sent);
}

TEST_F(PeerFramesTest, AnOlderNodeGetsNoParts) {
  EXPECT_FALSE(Send(std::string(101, 'x'), 3));
  EXPECT_TRUE(Send("hi", 3));
  EXPECT_THAT(frames_, ElementsAre("hi"));
}

TEST_F(PeerFramesTest, AFrameAndTheQueueHaveLimits) {
  EXPECT_FALSE(Send(std::string(kLimits.frame_bytes + 1, 'x')));
  bus_ = bus::SendResult::kFull;
  size_t taken = 0;
  while (Send(std::string(99, 'x'))) ASSERT_LT(++taken, 200u);
  EXPECT_FALSE(Send(std::string(99, 'x')));
  EXPECT_EQ(overflows_, 1);
  bus_ = bus::SendResult::kQueued;
  EXPECT_EQ(Receive().size(), taken);
  EXPECT_TRUE(Send("again"));
}

TEST_F(PeerFramesTest, ALargeFrameResumesWhereTheBusWasFull) {
  room_ = 2;
  EXPECT_TRUE(Send(std::string(200, 'a')));
  EXPECT_EQ(frames_.size(), 2u);
  EXPECT_EQ(backlogs_, 1);
  EXPECT_TRUE(sender_.has_backlog());
  room_ = 5;
  EXPECT_THAT(Receive(), ElementsAre(std::string(200, 'a')));
  EXPECT_FALSE(sender_.has_backlog());
}

TEST_F(PeerFramesTest, AMessageWithAMissingPartIsDiscarded) {
  Send(std::string(120, 'a'));
  Send(std::string(120, 'b'));
  sender_.Tick();
  frames_.erase(frames_.begin() + 1);
  EXPECT_THAT(Receive(), ElementsAre(std::string(120, 'b')));
}

TEST_F(PeerFramesTest, MalformedPartsDeliverNothing) {
  frames_ = {"\x09", "\x09\x05", std::string("\x09\x01\0too long", 11), "\x09\x05\x09x",
             std::string("\x09\xff\xff\x7f\0x", 6)};
  EXPECT_THAT(Receive(), IsEmpty());
}

TEST_F(PeerFramesTest, NothingWaitsForANodeThatCannotBeReached) {
  bus_ = bus::SendResult::kNotConnected;
  EXPECT_FALSE(Send("lost"));
  bus_ = bus::SendResult::kQueued;
  EXPECT_THAT(Receive(), IsEmpty());
}

TEST_F(PeerFramesTest, AQuietLinkSendsAtOnceAndABusyOneInBatches) {
  for (const char* message : {"one", "two", "three"}) EXPECT_TRUE(Send(message));
  EXPECT_THAT(frames_, ElementsAre("one"));
  EndTurn();
  EXPECT_THAT(frames_, ElementsAre("one", "\x0d\x03two\x05three"));
  EXPECT_THAT(Receive(), ElementsAre("one", "two", "three"));

  Send("pending");
  EXPECT_THAT(frames_, IsEmpty());
  sender_.ResetBusyLinks();
  Send("quiet");
  EXPECT_THAT(frames_, ElementsAre("\x0d\x07pending", "quiet"));
}

TEST_F(PeerFramesTest, AnOlderNodeGetsNoBatches) {
  for (const char* message : {"one", "two", "three"}) Send(message, 3);
  EXPECT_THAT(frames_, ElementsAre("one", "two", "three"));
}

TEST_F(PeerFramesTest, AnUrgentFrameTravelsAloneBehindTheBatch) {
  const std::string urgent(1, ByteOf(PubSubTag::kAllNodesUrgent));
  for (const std::string& message : {std::string("one"), std::string("two"), urgent}) Send(message);
  EXPECT_THAT(frames_, ElementsAre("one", "\x0d\x03two", urgent));
}

TEST_F(PeerFramesTest, ALostBatchIsReportedAndLaterFramesFailAtOnce) {
  Send("one");
  bus_ = bus::SendResult::kNotConnected;
  EXPECT_TRUE(Send("two"));
  EndTurn();
  EXPECT_EQ(losses_, 1);
  EXPECT_FALSE(Send("three"));
  EXPECT_FALSE(Send("four"));
}

TEST_F(PeerFramesTest, ABatchEndsAtAMalformedSize) {
  frames_ = {"\x0d", "\x0d\x02ok\x09short", "\x0d\xff"};
  EXPECT_THAT(Receive(), ElementsAre("ok"));
}

TEST_F(PeerFramesTest, RandomTrafficArrivesWholeAndInOrder) {
  for (int round = 0; round < 300; ++round) {
    std::vector<std::string> sent;
    while (sent.size() < 40) {
      std::string& message = sent.emplace_back("m");
      const size_t size = random_() % (random_() % 8 == 0 ? 200 : 20);
      while (message.size() < size) message += static_cast<char>(random_());
      ASSERT_TRUE(Send(message));
      bus_ = random_() % 4 == 0 ? bus::SendResult::kFull : bus::SendResult::kQueued;
      if (random_() % 5 == 0) EndTurn();
      if (random_() % 7 == 0) sender_.Tick();
      if (random_() % 20 == 0) sender_.ResetBusyLinks();
    }
    bus_ = bus::SendResult::kQueued;
    ASSERT_EQ(Receive(), sent) << "round " << round;
  }
  EXPECT_EQ(losses_, 0);
}

}  // namespace
}  // namespace slotmesh::node
