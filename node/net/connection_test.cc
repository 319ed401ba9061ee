// What one client's bytes bring about.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/net/testing/local_server.h"
#include "node/stats/memory.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using ConnectionTest = LocalServerTest;

constexpr std::string_view kWebPage =
    "POST / HTTP/1.1\r\nHost: 127.0.0.1:6379\r\nContent-Length: 9\r\n\r\nSET x 1\r\n";

TEST_F(ConnectionTest, AWebPageCannotRunCommands) {
  int notes = 0;
  engine_.dispatcher().set_on_http_client([&](const Client&) { ++notes; });
  const auto user = Connect();
  EXPECT_EQ(Ask(*user, "SET x 0\r\n"), "+OK\r\n");
  // Headers of another method come first; as a pipeline of RESP; after a command that was fine.
  const std::string resp = "*1\r\n$5\r\nhOST:\r\n";
  const std::string more = "SET x 3\r\nSET x 4\r\nSET x 5\r\nSET x 6\r\n";
  for (const std::string& request :
       {std::string(kWebPage), StrCat("PUT / HTTP/1.1\r\nHost: a\r\n\r\n", more),
        StrCat(resp, more), StrCat("GET x\r\n", resp, more)}) {
    const auto page = Connect();
    EXPECT_EQ(Ask(*page, request), "closed") << request;
    EXPECT_EQ(Ask(*user, "GET x\r\n"), "$1\r\n0\r\n") << request;
  }
  EXPECT_EQ(notes, 1) << "once a minute";
  engine_.AdvanceMillis(Dispatcher::kHttpNoteMillis);
  EXPECT_EQ(Ask(*Connect(), kWebPage), "closed");
  EXPECT_EQ(notes, 2);
}

TEST_F(ConnectionTest, DataBehindALengthThatDoesNotFitRunsNot) {
  const auto user = Connect();
  const auto wrong = Connect();
  EXPECT_EQ(Ask(*wrong, "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\n123\r\nSET x 1\r\n"),
            "-ERR Protocol error: invalid CRLF in request\r\n");
  EXPECT_EQ(wrong->Receive(), "closed");
  EXPECT_EQ(Ask(*user, "GET x\r\n"), "$-1\r\n");
}

TEST_F(ConnectionTest, AWriteThatArrivesDuringATurnSharesItsSync) {
  engine_.settings().OnChange({"appendonly"}, [](const Config&) { return absl::OkStatus(); });
  ASSERT_TRUE(engine_.settings().Set({"appendonly", "yes", "appendfsync", "always"}).ok());
  const auto first = Connect();
  const auto late = Connect();
  server_.hooks().on_protocol_error = [&](auto&&...) { late->Send("SET b 1\r\n"); };
  std::vector<uint64_t> synced_changes;
  server_.set_before_replies([&] {
    synced_changes.push_back(engine_.engine().stats.keyspace_changes);
    return true;
  });
  Ask(*first, "SET a 1\r\n*x\r\n");
  EXPECT_EQ(synced_changes.at(0), 2U);
  EXPECT_EQ(late->Receive(), "+OK\r\n");
}

class IdleTimeoutTest : public LocalServerTest {
 protected:
  IdleTimeoutTest() { EXPECT_TRUE(engine_.settings().Set({"timeout", "1"}).ok()); }

  void PassMillis(int64_t millis) {
    engine_.AdvanceMillis(millis);
    server_.Housekeep();
    Loop();
  }
  uint64_t TimedOut() { return engine_.engine().stats.timed_out_clients; }
};

TEST_F(IdleTimeoutTest, ItStartsAgainWithTheReplyAfterAWait) {
  const auto user = Connect();
  EXPECT_EQ(Ask(*user, "CLIENT PAUSE 3000 WRITE\r\nSET k v\r\n"), "+OK\r\n");
  PassMillis(3001);
  EXPECT_EQ(user->Receive(), "+OK\r\n");
  PassMillis(900);
  EXPECT_EQ(user->Receive(), "");
  PassMillis(200);
  EXPECT_EQ(user->Receive(), "closed");
}

TEST_F(IdleTimeoutTest, ItSparesAClientWhoseWaitHasJustEnded) {
  const auto user = Connect();
  EXPECT_EQ(Ask(*user, "BLPOP jobs 3\r\n"), "");
  PassMillis(3001);
  EXPECT_EQ(user->Receive(), "*-1\r\n");
}

TEST_F(IdleTimeoutTest, ItClosesASlowReaderOnlyOnceThatStopsReading) {
  const auto user = Connect();
  Ask(*user, "SETRANGE k 20000000 x\r\nGET k\r\n");
  for (int round = 0; round < 3; ++round) {
    PassMillis(600);
    ASSERT_EQ(TimedOut(), 0U);
    while (!user->Receive().empty()) {
    }
    Loop();
  }
  PassMillis(1100);
  EXPECT_EQ(TimedOut(), 1U);
}

// A primary whose replicas never confirm a write.
class UnconfirmedRole : public StandaloneRole {
 public:
  UnconfirmedRole() : StandaloneRole(/*in_cluster=*/true) {}
  bool HoldsReply(uint64_t /*offset*/) override { return true; }
  bool IsSafe(uint64_t /*offset*/) override { return false; }
};

TEST_F(IdleTimeoutTest, AHeldReplySparesOnlyAClientThatReads) {
  const auto reading = Connect();
  const auto stuck = Connect();
  Ask(*stuck, "SETRANGE k 20000000 x\r\nGET k\r\n");
  ASSERT_TRUE(engine_.settings().Set({"write-safety", "synced"}).ok());
  UnconfirmedRole role;
  ShardRole* const usual_role = std::exchange(engine_.engine().role, &role);
  stuck->Send("GET a\r\n");
  EXPECT_EQ(Ask(*reading, "GET a\r\n"), "");
  PassMillis(1100);
  EXPECT_EQ(TimedOut(), 1U);
  EXPECT_EQ(reading->Receive(), "");
  engine_.engine().role = usual_role;
}

TEST_F(ConnectionTest, AnIdleConnectionTakesLittleMemory) {
  constexpr uint64_t kPeers = 300;
  constexpr uint64_t kBytesEach = 2300;
  (void)Ask(*Connect(), "PING\r\n");  // Makes what all connections share.
  std::vector<std::unique_ptr<LocalPeer>> peers;
  peers.reserve(kPeers);
  const uint64_t before = ReadMemoryUse().allocated_bytes;
  for (uint64_t i = 0; i < kPeers; ++i) {
    peers.push_back(Connect());
    ASSERT_EQ(Ask(*peers.back(), "PING\r\n"), "+PONG\r\n");
  }
  EXPECT_LE(ReadMemoryUse().allocated_bytes, before + kPeers * kBytesEach);
}

}  // namespace
}  // namespace slotmesh::node
