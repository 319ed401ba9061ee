#include "node/cluster/pubsub/forwarder.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "node/clients/messages.h"
#include "node/cluster/all_nodes/exchange.h"
#include "node/cluster/all_nodes/testing/test_network.h"

namespace slotmesh::node {
namespace {

constexpr ChannelKind kChannel = ChannelKind::kChannel;

using all_nodes::IdOf;
using all_nodes::Wire;

// One node: an engine's pub/sub with one client, and its forwarder.
class Member : public PubSubNetwork {
 public:
  Member(Wire& wire, int number, slots::BootId boot)
      : network_(wire, number, boot), exchange_(network_, boot) {
    messages_.pubsub.set_remote(&forwarder_);
  }
  ~Member() override { messages_.Forget(client_); }

  bool Send(const slots::NodeId& to, std::string frame) override {
    return network_.Send(to, std::move(frame));
  }
  // Node 2 is the only one in the shard of every shard channel.
  void ForEachTarget(ChannelKind kind, std::string_view,
                     absl::FunctionRef<void(const slots::NodeId&)> visit) override {
    network_.ForEachLive([&](const slots::NodeId& node) {
      if (kind != ChannelKind::kShard || node == IdOf(2)) visit(node);
    });
  }
  bool IsMember(const slots::NodeId& node) override { return network_.IsMember(node); }
  void WantSpread() override { wants_spread_ = true; }

  void Subscribe(ChannelKind kind, std::string_view name) {
    messages_.pubsub.Subscribe(client_, kind, name);
  }
  void Unsubscribe(ChannelKind kind, std::string_view name) {
    messages_.pubsub.Unsubscribe(client_, kind, name);
  }
  void Publish(std::string_view channel, std::string_view message) {
    messages_.pubsub.Publish({.channel = channel, .text = message});
  }
  void EndTurn(int64_t now_ms) {
    if (std::exchange(wants_spread_, false)) forwarder_.Spread(now_ms);
  }
  // How many messages have come since the last call.
  size_t TakeMessages() {
    const std::string bytes = client_.output.ToString();
    client_.output.Clear();
    size_t count = 0;
    for (size_t at = bytes.find("message\r\n"); at != std::string::npos;
         at = bytes.find("message\r\n", at + 1)) {
      ++count;
    }
    return count;
  }

  all_nodes::TestNetwork network_;
  all_nodes::Exchange exchange_;
  ClientTable clients_;
  Messages messages_{clients_};
  Client client_{1, nullptr};
  PubSubForwarder forwarder_{messages_.pubsub, *this, exchange_};
  bool wants_spread_ = false;
};

// Some nodes and the frames between them.
class World : public Wire {
 public:
  explicit World(int size) {
    for (int i = 1; i <= size; ++i) Start(i, /*boot=*/1);
  }
  void Start(int number, slots::BootId boot) {
    members_[IdOf(number)] = std::make_unique<Member>(*this, number, boot);
  }
  Member& operator[](int number) { return *members_.at(IdOf(number)); }

  // All that is under way arrives.
  void Settle() {
    for (auto& [id, member] : members_) member->EndTurn(now_ms);
    Deliver([&](const Frame& frame) {
      const auto to = members_.find(frame.to);
      if (to == members_.end()) return;
      if (to->second->exchange_.OnFrame({frame.from, frame.boot}, frame.bytes)) return;
      to->second->forwarder_.OnFrame(frame.from, frame.boot, frame.bytes, now_ms);
    });
  }
  void Tick(int64_t millis) {
    now_ms += millis;
    for (auto& [id, member] : members_) member->forwarder_.Tick(now_ms);
    Settle();
  }

  std::map<slots::NodeId, std::unique_ptr<Member>> members_;
};

TEST(Forwarder, AMessageReachesSubscribersOnOtherNodesAndLaterNobodyElse) {
  World world(3);
  world[1].Subscribe(kChannel, "news");
  world[2].Subscribe(ChannelKind::kPattern, "n*");
  world.Settle();
  world[3].Publish("news", "one");
  EXPECT_EQ(world.frames.size(), 2u);
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1u);
  EXPECT_EQ(world[2].TakeMessages(), 1u);
  // By now it knows what they want.
  world[3].Publish("other", "two");
  EXPECT_EQ(world.frames.size(), 0u);
  EXPECT_EQ(world[3].forwarder_.stats().spared, 2u);
  world[3].Publish("nothing", "three");
  EXPECT_EQ(world.frames.size(), 1u);
  world.Settle();
  EXPECT_EQ(world[2].TakeMessages(), 1u);
}

TEST(Forwarder, WhoPublishesNothingHearsNothingOfInterest) {
  World world(3);
  world[1].Subscribe(kChannel, "a");
  world[1].EndTurn(world.now_ms);
  EXPECT_TRUE(world.frames.empty());
}

TEST(Forwarder, ASubscriptionIsToldAtTheEndOfTheTurn) {
  World world(2);
  world[2].Publish("a", "x");
  world.Settle();
  world[1].Subscribe(kChannel, "a");
  world.Settle();
  world[2].Publish("a", "x");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1u);
  world[1].Unsubscribe(kChannel, "a");
  world.Settle();
  world[2].Publish("a", "x");
  EXPECT_TRUE(world.frames.empty());
}

TEST(Forwarder, AChangeThatWasLostIsMadeUpForByTheNextTick) {
  World world(2);
  world[2].Publish("a", "x");
  world.Settle();
  world.full = true;
  world[1].Subscribe(kChannel, "a");
  world.Settle();
  world[2].Publish("a", "x");
  world.full = false;
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 0u);
  world.Tick(PubSubForwarder::kTellAgainMillis);
  world[2].Publish("a", "x");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1u);
}

TEST(Forwarder, ABrokenConnectionOrANewProcessMeansThatNothingIsKnown) {
  World world(2);
  world[2].Publish("a", "x");
  world.Settle();
  world[2].forwarder_.OnLost(IdOf(1));
  world[2].Publish("b", "x");
  EXPECT_EQ(world.frames.size(), 1u);
  world.now_ms += PubSubForwarder::kTellAgainMillis;
  world.Settle();
  world[2].Publish("b", "x");
  EXPECT_EQ(world.frames.size(), 0u);
  // The publisher starts anew: it is told at its first message.
  world.Start(2, /*boot=*/2);
  world[2].Publish("b", "x");
  EXPECT_EQ(world.frames.size(), 1u);
  world.Settle();
  world[2].Publish("b", "x");
  EXPECT_EQ(world.frames.size(), 0u);
  // So does the subscriber, which the publisher's connection shows.
  world.Start(1, /*boot=*/2);
  world[2].forwarder_.OnLost(IdOf(1));
  world[1].Subscribe(kChannel, "b");
  world[2].Publish("b", "x");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1u);
}

TEST(Forwarder, TooManyChannelsMeanEverything) {
  World world(2);
  world[2].Publish("a", "x");
  world.Settle();
  for (size_t i = 0; i <= kHashesMax; ++i) world[1].Subscribe(kChannel, std::to_string(i));
  world.Settle();
  world[2].Publish("other", "x");
  EXPECT_EQ(world.frames.size(), 1u);
  world.Settle();
  world[1].Unsubscribe(kChannel, "0");
  world.Settle();
  world[2].Publish("other", "x");
  EXPECT_EQ(world.frames.size(), 0u);
  world[2].Publish("1", "x");
  EXPECT_EQ(world.frames.size(), 1u);
}

TEST(Forwarder, StrangersAndGarbageAreCounted) {
  World world(2);
  world[1].forwarder_.OnFrame(IdOf(9), 1, EncodePubSub(MessageFrame{}), 0);
  world[1].forwarder_.OnFrame(IdOf(2), 1, "\x01", 0);
  world[1].forwarder_.OnFrame(IdOf(2), 1, "", 0);
  EXPECT_EQ(world[1].forwarder_.stats().bad_frames, 3u);
}

// Whatever happened before: once all has settled, whoever listens hears every message.
TEST(Forwarder, RandomSubscriptionsAndFaultsLoseNoMessageOnceSettled) {
  std::mt19937 random(11);
  const auto below = [&](size_t n) { return random() % n; };
  World world(4);
  std::map<int, std::set<std::string>> model;
  slots::BootId boot = 1;
  for (int step = 0; step < 3000; ++step) {
    const int number = static_cast<int>(1 + below(4));
    const std::string name(1, static_cast<char>('a' + below(8)));
    switch (below(12)) {
      case 0:
        world.Start(number, ++boot);
        model[number].clear();
        for (int other = 1; other <= 4; ++other) {
          if (other != number) world[other].forwarder_.OnLost(IdOf(number));
        }
        break;
      case 1: {
        const int other = static_cast<int>(1 + below(4));
        if (other == number) break;
        world.frames.clear();
        for (int a = 1; a <= 4; ++a) {
          for (int b = 1; b <= 4; ++b) {
            if (a != b) world[a].forwarder_.OnLost(IdOf(b));
          }
        }
        break;
      }
      case 2:
        world.full = below(2) == 0;
        break;
      case 3:
      case 4:
        world.Settle();
        break;
      case 5:
      case 6:
        world[number].Publish(name, "x");
        break;
      case 7:
      case 8:
      case 9:
        world[number].Subscribe(kChannel, name);
        model[number].insert(name);
        break;
      default:
        world[number].Unsubscribe(kChannel, name);
        model[number].erase(name);
    }
    if (step % 50 != 49) continue;
    world.full = false;
    world.Settle();
    world.Tick(PubSubForwarder::kTellAgainMillis);
    world.Tick(PubSubForwarder::kTellAgainMillis);
    for (int other = 1; other <= 4; ++other) world[other].TakeMessages();
    const int publisher = static_cast<int>(1 + below(4));
    for (char c = 'a'; c < 'i'; ++c) world[publisher].Publish(std::string(1, c), "x");
    world.Settle();
    for (int other = 1; other <= 4; ++other) {
      ASSERT_EQ(world[other].TakeMessages(), model[other].size()) << "step " << step;
    }
  }
}

TEST(Forwarder, AnAnnouncementMakesUpForALostChange) {
  World world(2);
  world[2].Publish("news", "teaches node 2 that nobody listens");
  world.Settle();
  world[1].Subscribe(kChannel, "news");
  world[1].EndTurn(world.now_ms);
  world.frames.clear();
  const uint64_t ticket = world[1].forwarder_.AnnounceInterest();
  EXPECT_NE(ticket, 0U);
  EXPECT_EQ(world[1].forwarder_.AnnounceInterest(), ticket);
  world.Settle();
  EXPECT_EQ(world[1].forwarder_.AnnounceInterest(), 0U);
  world[2].Publish("news", "arrives");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1U);
}

TEST(Forwarder, ASubscriptionWaitsOnlyForNodesThatFilter) {
  World world(3);
  world[1].Subscribe(kChannel, "first");
  EXPECT_EQ(world[1].forwarder_.AnnounceInterest(), 0U);
  EXPECT_TRUE(world.frames.empty());
  world[2].Publish("other", "x");
  world.Settle();
  world[1].Subscribe(kChannel, "second");
  EXPECT_NE(world[1].forwarder_.AnnounceInterest(), 0U);
  for (const Wire::Frame& frame : world.frames) EXPECT_EQ(frame.to, IdOf(2));
}

TEST(Forwarder, ABurstOfSubscriptionsSuspendsTheFilterInsteadOfWaiting) {
  World world(2);
  world[2].Publish("other", "x");
  world.Settle();
  int waits = 0;
  for (int i = 0; i < 1000; ++i) {
    const std::string channel = std::to_string(i);
    world[1].Subscribe(kChannel, channel);
    if (world[1].forwarder_.AnnounceInterest() != 0) {
      ++waits;
      world.Settle();
    }
    world[2].Publish(channel, "x");
  }
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1000U);
  EXPECT_EQ(waits, PubSubForwarder::kBurstSubscriptions);

  world.Tick(PubSubForwarder::kBurstPeriodMillis);
  world.Tick(PubSubForwarder::kBurstPeriodMillis);
  world[2].Publish("other", "x");
  EXPECT_TRUE(world.frames.empty());
  world[2].Publish("999", "x");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1U);
}

TEST(Forwarder, ShardMessagesLeaveTheirShardOnlyForSubscribersOfTheSinglePort) {
  World world(3);
  const auto publish = [&] {
    world[2].messages_.pubsub.Publish({ChannelKind::kShard, "news", "x"});
    const size_t sent = world.frames.size();
    world.Settle();
    return sent;
  };
  EXPECT_EQ(publish(), 0U);
  world[1].client_.single_port = true;
  world[1].Subscribe(ChannelKind::kShard, "news");
  world[1].forwarder_.AnnounceInterest();
  world.Settle();
  EXPECT_EQ(publish(), 1U);
  world.Start(2, /*boot=*/2);
  world.Tick(2 * PubSubForwarder::kAnnounceAgainMillis);
  EXPECT_EQ(publish(), 1U);
  EXPECT_EQ(world[1].TakeMessages(), 2U);
  world[1].Unsubscribe(ChannelKind::kShard, "news");
  world.Tick(PubSubForwarder::kAnnounceAgainMillis);
  world[2].forwarder_.OnLost(IdOf(1));
  EXPECT_EQ(publish(), 0U);
}

TEST(Forwarder, AnEventReachesOnlySinglePortSubscribersOfItsNamespace) {
  World world(3);
  world[1].client_.single_port = true;
  for (const int number : {1, 2}) world[number].Subscribe(kChannel, "event");
  world[3].forwarder_.PublishEvent("", "event", "x");
  world[3].forwarder_.PublishEvent("another user", "event", "x");
  world.Settle();
  EXPECT_EQ(world[1].TakeMessages(), 1U);
  EXPECT_EQ(world[2].TakeMessages(), 0U);
}

}  // namespace
}  // namespace slotmesh::node
