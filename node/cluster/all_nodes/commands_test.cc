// Commands of the single port on two engines, with frames that the test delivers or loses.
#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/all_nodes/exchange.h"
#include "node/cluster/all_nodes/testing/test_network.h"
#include "node/cluster/pubsub/forwarder.h"
#include "node/commands/connection/client.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/single_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using all_nodes::Exchange;
using all_nodes::Wire;
using ::testing::HasSubstr;
using ::testing::Not;

// The tested commands use no database, so nothing is relayed.
class NoRelay : public SinglePort {
 public:
  void Resolve(Client&) override {}
  bool IsValidNumber(const Client&, int64_t) const override { return true; }
  absl::StatusOr<int> FindHere(const Client&, int) override { return 0; }
  absl::StatusOr<std::vector<int>> FindAllHere(const Client&) override {
    return std::vector<int>();
  }
  int RepresentativeDatabase(const Client& client) const override { return client.database; }
  bool Owns(int) const override { return false; }
  bool HasCurrentKeys(int) const override { return false; }
  std::string_view TenantOf(int) const override { return {}; }
  bool IsInFormedCluster() const override { return true; }
  bool HasMetPeers() override { return true; }
  bool KnowsTenants() const override { return true; }
  bool HasMajority() const override { return true; }
  size_t OtherMembers() const override { return 0; }
  std::string_view OwnIp() const override { return ""; }
  void SendFile(Client&) override {}
  void NoteService(std::string_view) override {}
  Verdict Admit(Request&) override { return std::nullopt; }
  void Relay(const Request&) override {}
  bool RelaysMore(const Client&) const override { return false; }
  bool Unblock(Client&, bool) override { return false; }
  void FollowTracking(Client&) override {}
  void Forget(Client&) override {}
};

TestEngine::Options EngineOptions() {
  const auto make_family = [](TestEngine& engine) {
    return std::make_shared<ClientFamily>(ClientFamily{engine.clients()});
  };
  return {
      .families = {{PubSubCommands(), [](TestEngine&) { return std::make_shared<PubSubFamily>(); }},
                   {ClientCommands(), make_family}}};
}

// A node with one client on its single port. The client's id is the node's number.
class Member : public PubSubNetwork, public ClientHost {
 public:
  Member(Wire& wire, int number) : network(wire, number, /*boot=*/1), client(number, this) {
    Engine& engine = test.engine();
    engine.single_port = &no_relay;
    engine.all_nodes = &exchange;
    engine.messages.pubsub.set_remote(&forwarder);
    ServePubSubToNodes(engine);
    ServeClientsToNodes(engine, test.clients());
    client.single_port = true;
    test.clients().Add(client);
  }
  ~Member() override { Leave(); }

  void Leave() { test.Forget(client); }
  void Run(Args words) { test.dispatcher().Execute(client, words, RequestOrigin::kClient); }
  // The bytes that a connection would send now.
  std::string Sent() {
    if (client.withheld_from != UINT64_MAX) return "";
    std::string bytes = client.output.ToString();
    client.output.Clear();
    return bytes;
  }

  // PubSubNetwork.
  bool Send(const slots::NodeId& to, std::string frame) override {
    return network.Send(to, std::move(frame));
  }
  void ForEachTarget(ChannelKind, std::string_view,
                     absl::FunctionRef<void(const slots::NodeId&)> visit) override {
    network.ForEachLive(visit);
  }
  bool IsMember(const slots::NodeId& node) override { return network.IsMember(node); }
  void WantSpread() override {}
  // ClientHost.
  void Resume(Client&) override {}
  void Flush(Client&) override {}
  void Close(Client&, bool) override { closed = true; }

  TestEngine test{EngineOptions()};
  NoRelay no_relay;
  all_nodes::TestNetwork network;
  Exchange exchange{network, /*boot=*/1};
  PubSubForwarder forwarder{test.engine().messages.pubsub, *this, exchange};
  Client client;
  bool closed = false;
};

class AllNodesTest : public testing::Test {
 protected:
  void Deliver() {
    wire_.Deliver([&](const Wire::Frame& frame) {
      Member& to = frame.to == all_nodes::IdOf(1) ? one_ : two_;
      if (to.exchange.OnFrame({frame.from, frame.boot}, frame.bytes)) return;
      to.forwarder.OnFrame(frame.from, frame.boot, frame.bytes, wire_.now_ms);
    });
  }
  std::string Call(Member& member, Args words) {
    ++member.client.input_bytes;
    member.Run(words);
    const bool waited = member.client.waits();
    Deliver();
    if (waited) member.test.dispatcher().ExecuteParked(member.client);
    return member.Sent();
  }
  void TrackWithRedirect() {
    two_.client.reply().set_protocol(Protocol::kResp3);
    ASSERT_EQ(Call(one_, {"CLIENT", "TRACKING", "on", "REDIRECT", "2", "BCAST", "PREFIX", "k"}),
              "+OK\r\n");
  }
  void Touch(std::string_view key) {
    Tracking& tracking = one_.test.engine().messages.tracking;
    tracking.OnTouched(key);
    tracking.SendWaiting();
  }

  Wire wire_;
  Member one_{wire_, 1};
  Member two_{wire_, 2};
};

TEST_F(AllNodesTest, SubscribeIsConfirmedOnlyAfterTheOtherNodeKnowsAndBeforeAnyMessage) {
  EXPECT_EQ(Call(two_, {"PUBLISH", "news", "unheard"}), ":0\r\n");
  one_.Run({"SUBSCRIBE", "news"});
  one_.test.engine().messages.pubsub.Deliver(ChannelKind::kChannel, "news", "early");
  EXPECT_EQ(one_.Sent(), "");
  Deliver();
  EXPECT_EQ(one_.Sent(),
            "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n"
            "*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$5\r\nearly\r\n");
  EXPECT_EQ(Call(two_, {"PUBLISH", "news", "heard"}), ":1\r\n");
}

TEST_F(AllNodesTest, TheOrdinaryPortAwaitsANodeThatFiltersOnlyBriefly) {
  one_.client.single_port = false;
  Call(two_, {"PUBLISH", "news", "unheard"});
  one_.Run({"SUBSCRIBE", "news"});
  EXPECT_EQ(one_.Sent(), "");
  Deliver();
  EXPECT_EQ(one_.Sent(), "*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
  one_.test.dispatcher().ExecuteParked(one_.client);

  one_.Run({"SUBSCRIBE", "more"});
  EXPECT_EQ(one_.Sent(), "");
  Engine& engine = one_.test.engine();
  engine.blocked.EndDue(engine.now_ms + 50);
  EXPECT_EQ(one_.Sent(), "*3\r\n$9\r\nsubscribe\r\n$4\r\nmore\r\n:2\r\n");
  Deliver();
  EXPECT_EQ(one_.Sent(), "");
}

TEST_F(AllNodesTest, PublishDoesNotWaitForANodeWithoutSubscribers) {
  Call(two_, {"PUBLISH", "news", "first"});
  two_.Run({"PUBLISH", "news", "second"});
  EXPECT_EQ(two_.Sent(), ":0\r\n");
}

TEST_F(AllNodesTest, PipelinedPublishesToOneChannelWaitOnlyOnce) {
  Call(one_, {"SUBSCRIBE", "news", "other"});
  EXPECT_EQ(Call(two_, {"PUBLISH", "news", "first"}), ":1\r\n");
  two_.Run({"PUBLISH", "news", "second"});
  two_.Run({"PUBLISH", "news", "third"});
  EXPECT_EQ(two_.Sent(), ":1\r\n:1\r\n");
  two_.Run({"PUBLISH", "other", "fourth"});
  EXPECT_TRUE(two_.client.waits());
  Deliver();
  EXPECT_THAT(one_.Sent(), HasSubstr("third"));
}

TEST_F(AllNodesTest, APublishThatArrivesLaterIsCountedAgain) {
  Call(one_, {"SUBSCRIBE", "news"});
  EXPECT_EQ(Call(two_, {"PUBLISH", "news", "first"}), ":1\r\n");
  Call(one_, {"UNSUBSCRIBE"});
  EXPECT_EQ(Call(two_, {"PUBLISH", "news", "second"}), ":0\r\n");
}

TEST_F(AllNodesTest, AClientMayLeaveWhileItAwaitsAnswers) {
  one_.Run({"CLIENT", "LIST"});
  one_.Leave();
  Deliver();
  EXPECT_EQ(one_.Sent(), "");
}

TEST_F(AllNodesTest, ClientCommandsPassOverTheOrdinaryPortOfOtherNodes) {
  EXPECT_THAT(Call(one_, {"CLIENT", "LIST"}), HasSubstr("id=2 "));
  two_.client.single_port = false;
  EXPECT_THAT(Call(one_, {"CLIENT", "LIST"}), Not(HasSubstr("id=2 ")));
  EXPECT_EQ(Call(one_, {"CLIENT", "KILL", "ID", "2"}), ":0\r\n");
  EXPECT_THAT(Call(one_, {"CLIENT", "TRACKING", "on", "REDIRECT", "2"}), HasSubstr("not exist"));
  EXPECT_FALSE(two_.closed);
}

TEST_F(AllNodesTest, NonsenseInAnAnswerCountsAsNothing) {
  two_.exchange.Serve(Topic::kSubscribers, [](const AllNodes::Caller&, Args) {
    return AllNodes::Answer{"-3", StrCat(INT64_MAX), "x"};
  });
  const std::string zero = "$1\r\nc\r\n:0\r\n";
  EXPECT_EQ(Call(one_, {"PUBSUB", "NUMSUB", "c", "c", "c", "c"}),
            StrCat("*8\r\n", zero, zero, zero, zero));
}

TEST_F(AllNodesTest, NonsenseInARequestHasNoEffect) {
  const std::vector<std::vector<std::string_view>> requests = {{"x"}, {"x", "y"}, {"", "", ""}};
  for (int topic = 0; topic <= UINT8_MAX; ++topic) {
    for (const auto& words : requests) one_.exchange.Call(static_cast<Topic>(topic), words);
  }
  Deliver();
  EXPECT_FALSE(two_.closed);
  EXPECT_EQ(two_.Sent(), "");
}

TEST_F(AllNodesTest, AnInvalidationReachesTheTargetOnTheOtherNodeUntilThatLeaves) {
  TrackWithRedirect();
  Touch("other");
  Touch("key");
  Deliver();
  EXPECT_EQ(two_.Sent(), ">2\r\n$10\r\ninvalidate\r\n*1\r\n$3\r\nkey\r\n");
  EXPECT_FALSE(one_.client.tracking->broken_redirect);
  two_.Leave();
  Touch("key");
  Deliver();
  EXPECT_TRUE(one_.client.tracking->broken_redirect);
  EXPECT_FALSE(one_.closed);
}

TEST_F(AllNodesTest, AnUnconfirmedInvalidationClosesTheTrackingConnection) {
  TrackWithRedirect();
  Touch("key");
  wire_.frames.clear();
  EXPECT_FALSE(one_.closed);
  wire_.now_ms += Exchange::kWaitMillis;
  one_.exchange.Poll();
  EXPECT_TRUE(one_.closed);
}

TEST_F(AllNodesTest, AnInvalidationThatCannotBeSentClosesTheTrackingConnection) {
  TrackWithRedirect();
  wire_.full = true;
  Touch("key");
  EXPECT_TRUE(one_.closed);
}

}  // namespace
}  // namespace slotmesh::node
