#include "node/cluster/pubsub/module_messages.h"

#include <random>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class ModuleMessagesTest : public testing::Test {
 protected:
  static constexpr ModuleMessages::Limits kLimits{
      .waiting_bytes = 10'000, .frame_bytes = 100, .part_bytes = 40, .bytes_per_tick = 200};

  bool Send(const std::string& message, uint32_t protocol = ModuleMessages::kSince) {
    return sender_.Send(peer_, protocol, message);
  }
  // Lets the sender finish, and returns what the receiver makes of the frames.
  std::vector<std::string> Receive() {
    for (int tick = 0; tick < 100; ++tick) sender_.Tick();
    std::vector<std::string> messages;
    for (const std::string& frame : std::exchange(frames_, {})) {
      EXPECT_LE(frame.size(), kLimits.frame_bytes);
      EXPECT_TRUE(receiver_.OnFrame(peer_, frame,
                                    [&](std::string_view one) { messages.emplace_back(one); }));
    }
    return messages;
  }

  std::mt19937_64 random_{1};
  const slots::NodeId peer_ = slots::NodeId::Random(random_);
  bus::SendResult bus_ = bus::SendResult::kQueued;
  std::vector<std::string> frames_;
  ModuleMessages sender_{[this](const slots::NodeId&, std::string frame) {
                           if (bus_ == bus::SendResult::kQueued)
                             frames_.push_back(std::move(frame));
                           return bus_;
                         },
                         kLimits};
  ModuleMessages receiver_{nullptr, kLimits};
};

TEST_F(ModuleMessagesTest, MessagesOfAllSizesArriveInOrderAfterTheBusWasFull) {
  bus_ = bus::SendResult::kFull;
  std::vector<std::string> sent;
  for (const size_t size : {0, 99, 100, 1, 120, 3000, 7}) {
    std::string& message = sent.emplace_back();
    while (message.size() < size) message += static_cast<char>(random_());
    EXPECT_TRUE(Send(message));
  }
  EXPECT_THAT(Receive(), IsEmpty());
  bus_ = bus::SendResult::kQueued;
  EXPECT_EQ(Receive(), sent);
}

TEST_F(ModuleMessagesTest, AnOlderNodeGetsItsOwnFrameAndNoParts) {
  EXPECT_FALSE(Send(std::string(100, 'x'), 3));
  EXPECT_TRUE(Send("hi", 3));
  EXPECT_THAT(frames_, ElementsAre("\4hi"));
}

TEST_F(ModuleMessagesTest, ABurstLeavesRoomOnTheBusAndHasALimit) {
  EXPECT_FALSE(Send(std::string(kLimits.waiting_bytes + 1, 'x')));
  size_t taken = 0;
  while (Send(std::string(99, 'x'))) ASSERT_LT(++taken, 200u);
  EXPECT_EQ(frames_.size(), 2u);
  EXPECT_EQ(Receive().size(), taken);
  EXPECT_TRUE(Send("again"));
}

TEST_F(ModuleMessagesTest, AMessageWithAMissingPartIsDiscarded) {
  Send(std::string(120, 'a'));
  Send(std::string(120, 'b'));
  sender_.Tick();
  frames_.erase(frames_.begin() + 1);
  EXPECT_THAT(Receive(), ElementsAre(std::string(120, 'b')));
}

TEST_F(ModuleMessagesTest, MalformedPartsDeliverNothing) {
  frames_ = {"\x09", "\x09\x05", std::string("\x09\x01\0too long", 11), "\x09\x05\x09x",
             std::string("\x09\xff\xff\x7f\0x", 6)};
  EXPECT_THAT(Receive(), IsEmpty());
}

TEST_F(ModuleMessagesTest, NothingWaitsForANodeThatCannotBeReached) {
  bus_ = bus::SendResult::kNotConnected;
  EXPECT_FALSE(Send("lost"));
  bus_ = bus::SendResult::kQueued;
  EXPECT_THAT(Receive(), IsEmpty());
}

}  // namespace
}  // namespace slotmesh::node
