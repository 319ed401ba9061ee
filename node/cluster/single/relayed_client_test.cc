// A relayed client on a real link, whose owner the test plays.
#include "node/cluster/single/relayed_client.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Role = RelayedRequest::Role;

struct Sent {
  RelayHead head;
  std::vector<std::string> words;
};

class RelayedClientTest : public testing::Test,
                          private PeerNetwork,
                          private Log,
                          private ClientHost,
                          private OwnerLink::Receiver {
 protected:
  RelayedClientTest() { Open(); }

  void Open(std::string_view login_replies = "+OK\r\n+OK\r\n") {
    engine_.AdvanceMillis(OwnerLink::kReconnectMillis);
    link_.Connect("owner", 1);
    listener_->OnConnected();
    for (const char byte : login_replies) {
      if (listener_ != nullptr) listener_->OnBytes({&byte, 1});
    }
    wire_.clear();
  }

  void Add(Args words, Role role = Role::kPlain, bool may_block = false) {
    relayed_.Add({.role = role,
                  .args = OwnedArgs(words),
                  .watches_at_owner = client_.single.watches_at_owner},
                 may_block);
  }

  // Returns the requests of the run.
  std::vector<Sent> SendRun() {
    relayed_.Attach(link_);
    relayed_.SendRun(/*waits_for_replicas=*/true);
    link_.Flush();
    RequestParser parser;
    RequestBatch batch;
    parser.Feed(std::exchange(wire_, {}));
    parser.Parse(&batch);
    std::vector<Sent> requests;
    for (size_t i = 0; i < batch.size(); ++i) {
      const Args words = batch.args(i);
      const RelayHead head = *DecodeRelayHead(words[0]);
      if (head.kind == RelayKind::kRequest)
        requests.push_back({head, {words.begin() + 1, words.end()}});
    }
    return requests;
  }

  void OwnerSays(RelayKind kind, Args words = {}, int64_t wait_ms = 0) {
    std::string frame;
    AppendRelayFrame(frame, {.kind = kind, .client = client_.id(), .wait_ms = wait_ms}, words);
    listener_->OnBytes(frame);
  }

  TestEngine engine_{{}};
  Client client_{7, this};
  RelayedClient relayed_{engine_.engine(), client_};
  std::string wire_;
  PeerConnection::Listener* listener_ = nullptr;  // Null while there is no connection.
  std::vector<std::string> warnings_;
  const OwnerLink::Dependencies dependencies_{*this, engine_.clock(), *this,
                                              [] { return "secret"; }};
  OwnerLink link_{dependencies_, *this, slots::NodeId(), slots::NodeId()};

 private:
  struct Wire : PeerConnection {
    explicit Wire(RelayedClientTest& fixture) : test(fixture) {}
    ~Wire() override { test.listener_ = nullptr; }
    void Send(std::string bytes) override { test.wire_ += bytes; }
    void SetReading(bool) override {}
    void EndSending() override {}
    RelayedClientTest& test;
  };

  std::unique_ptr<PeerConnection> Connect(const std::string&, uint16_t,
                                          PeerConnection::Listener& listener) override {
    listener_ = &listener;
    return std::make_unique<Wire>(*this);
  }
  void Write(Severity, std::string_view text) override { warnings_.emplace_back(text); }
  void Resume(Client&) override {}
  void Flush(Client&) override {}
  void Close(Client& client, bool) override { client.close_after_reply = true; }
  void OnOpen(OwnerLink&) override {}
  bool OnFrame(OwnerLink&, const RelayHead& head, Args words) override {
    return relayed_.OnFrame(head, words);
  }
  void OnLost(OwnerLink&, bool orderly) override { relayed_.OnLinkLost(orderly); }
};

TEST_F(RelayedClientTest, HeldRepliesWaitForTheLastReleaseOrTheLinksEnd) {
  for (int i = 0; i < 3; ++i) Add({"INCR", "a"});
  SendRun();
  OwnerSays(RelayKind::kHold);
  OwnerSays(RelayKind::kReply, {":1\r\n"});
  OwnerSays(RelayKind::kHold);
  OwnerSays(RelayKind::kReply, {":2\r\n"});
  OwnerSays(RelayKind::kRelease);
  EXPECT_EQ(client_.output.ToString(), "");
  OwnerSays(RelayKind::kRelease);
  EXPECT_EQ(client_.output.ToString(), ":1\r\n:2\r\n");
  OwnerSays(RelayKind::kHold);
  OwnerSays(RelayKind::kReply, {":3\r\n"});
  listener_->OnClosed();
  EXPECT_EQ(client_.output.ToString(), ":1\r\n:2\r\n:3\r\n");
  EXPECT_FALSE(client_.close_after_reply);
}

TEST_F(RelayedClientTest, AnUnblockHoldsWhileTheWaitIsBetweenTwoOwners) {
  for (const bool crosses_return : {true, false}) {
    Add({"BLPOP", "q", "0"}, Role::kPlain, /*may_block=*/true);
    SendRun();
    OwnerSays(RelayKind::kWaiting, {"BLPOP", "q", "0"});
    if (crosses_return) {
      EXPECT_TRUE(relayed_.Unblock(/*with_error=*/false));
    }
    OwnerSays(RelayKind::kReturned);
    EXPECT_NE(relayed_.Unblock(/*with_error=*/false), crosses_return);
    EXPECT_TRUE(relayed_.idle());
  }
  EXPECT_EQ(client_.output.ToString(), "*-1\r\n*-1\r\n");
}

TEST_F(RelayedClientTest, Safety34OnlyTheReturnedRequestsAreSentAgain) {
  Add({"INCR", "a"});
  Add({"INCR", "b"});
  ASSERT_EQ(SendRun().size(), 2u);
  OwnerSays(RelayKind::kReply, {":1\r\n"});
  OwnerSays(RelayKind::kReturned);
  EXPECT_TRUE(client_.waits());

  const std::vector<Sent> again = SendRun();
  ASSERT_EQ(again.size(), 1u);
  EXPECT_EQ(again[0].words[1], "b");
  EXPECT_TRUE(again[0].head.Has(RelayHead::kFirst));
  OwnerSays(RelayKind::kReply, {":2\r\n"});
  EXPECT_EQ(client_.output.ToString(), ":1\r\n:2\r\n");
  EXPECT_FALSE(client_.waits());
}

TEST_F(RelayedClientTest, Safety34ALostLinkClosesAClientWhoseRequestMayHaveRun) {
  Add({"INCR", "a"});
  SendRun();
  listener_->OnClosed();
  EXPECT_TRUE(client_.close_after_reply);
  EXPECT_EQ(relayed_.unsent(), nullptr);
}

TEST_F(RelayedClientTest, AnOwnerThatSaysGoodbyeLeavesTheRequestToItsSuccessor) {
  Add({"INCR", "a"});
  SendRun();
  OwnerSays(RelayKind::kBye);
  EXPECT_FALSE(client_.close_after_reply);
  EXPECT_NE(relayed_.unsent(), nullptr);
}

TEST_F(RelayedClientTest, AWaitGoesOnElsewhereInItsRewrittenFormWithTheTimeThatIsLeft) {
  Add({"XREAD", "$"}, Role::kPlain, /*may_block=*/true);
  EXPECT_FALSE(relayed_.takes_more());
  SendRun();
  OwnerSays(RelayKind::kWaiting, {"XREAD", "1-1"}, /*wait_ms=*/1000);
  listener_->OnClosed();
  Open();

  const std::vector<Sent> again = SendRun();
  ASSERT_EQ(again.size(), 1u);
  EXPECT_EQ(again[0].words[1], "1-1");
  EXPECT_EQ(again[0].head.wait_ms, 1000 - OwnerLink::kReconnectMillis);
}

TEST_F(RelayedClientTest, ALaterWatchDoesNotMakeUpForALostOne) {
  Add({"WATCH", "a"}, Role::kWatch);
  SendRun();
  OwnerSays(RelayKind::kReply, {"+OK\r\n"});
  listener_->OnClosed();
  Open();
  Add({"WATCH", "b"}, Role::kWatch);
  SendRun();
  OwnerSays(RelayKind::kReply, {"+OK\r\n"});

  Add({"EXEC"}, Role::kExec);
  EXPECT_TRUE(SendRun().at(0).head.Has(RelayHead::kWatchLost));
}

TEST_F(RelayedClientTest, AReturnedExecHasLostItsWatch) {
  Add({"WATCH", "a"}, Role::kWatch);
  SendRun();
  OwnerSays(RelayKind::kReply, {"+OK\r\n"});
  Add({"EXEC"}, Role::kExec);
  EXPECT_FALSE(SendRun().at(0).head.Has(RelayHead::kWatchLost));
  OwnerSays(RelayKind::kReturned);
  EXPECT_TRUE(SendRun().at(0).head.Has(RelayHead::kWatchLost));
}

TEST_F(RelayedClientTest, TheFirstErrorEndsFlushAll) {
  for (const Role role : {Role::kFlushPart, Role::kFlushPart, Role::kFlushLast})
    Add({"FLUSHALL"}, role);
  SendRun();
  OwnerSays(RelayKind::kReply, {"+OK\r\n"});
  SendRun();
  OwnerSays(RelayKind::kReply, {"-NOREPLICAS\r\n"});
  EXPECT_EQ(client_.output.ToString(), "-NOREPLICAS\r\n");
  EXPECT_TRUE(relayed_.idle());
}

TEST_F(RelayedClientTest, AReplyInPartsReachesTheClientWhole) {
  Add({"GET", "k"});
  SendRun();
  OwnerSays(RelayKind::kPart, {"$4\r\na"});
  OwnerSays(RelayKind::kPart, {"b"});
  EXPECT_TRUE(client_.output.empty());
  OwnerSays(RelayKind::kReply, {"-c\r\n"});
  EXPECT_EQ(client_.output.ToString(), "$4\r\nab-c\r\n");
}

TEST_F(RelayedClientTest, AWaitWhoseReplyHasBegunIsNotRepeated) {
  Add({"BLPOP", "k", "0"}, Role::kPlain, /*may_block=*/true);
  SendRun();
  OwnerSays(RelayKind::kWaiting, {"BLPOP", "k", "0"});
  OwnerSays(RelayKind::kPart, {"*2\r\n"});
  listener_->OnClosed();
  EXPECT_TRUE(client_.close_after_reply);
  EXPECT_TRUE(client_.output.empty());
}

TEST_F(RelayedClientTest, AMarkGetsItsCreditAlsoAfterTheLastReply) {
  Add({"GET", "k"});
  SendRun();
  OwnerSays(RelayKind::kReply, {":1\r\n"});
  OwnerSays(RelayKind::kMark);
  link_.Flush();
  std::string credit;
  AppendRelayFrame(credit, {.kind = RelayKind::kCredit, .client = client_.id()});
  EXPECT_EQ(wire_, credit);
}

TEST_F(RelayedClientTest, AReplyWithoutARequestEndsTheLink) {
  relayed_.Attach(link_);
  OwnerSays(RelayKind::kReply, {":1\r\n"});
  EXPECT_FALSE(link_.open());
  EXPECT_TRUE(client_.output.empty());
}

TEST_F(RelayedClientTest, ARefusedLoginIsLoggedOnce) {
  link_.Close();
  Open("-WRONGPASS no\r\n");
  Open("+OK\r\n-ERR another node\r\n");
  EXPECT_FALSE(link_.open());
  EXPECT_EQ(warnings_, std::vector<std::string>{
                           "The single port cannot relay requests to owner:1: WRONGPASS no"});
}

}  // namespace
}  // namespace slotmesh::node
