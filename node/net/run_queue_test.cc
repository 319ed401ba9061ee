// The requests of several clients are prefetched together and run in order.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "node/net/testing/local_server.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using RunQueueTest = LocalServerTest;
using Peer = LocalPeer;

TEST_F(RunQueueTest, ManyRunInTheOrderInWhichTheySent) {
  std::vector<std::unique_ptr<Peer>> peers(35);
  for (auto& peer : peers) peer = Connect();
  for (int round = 0; round < 3; ++round) {
    const uint64_t batches = engine_.engine().stats.prefetch_batches;
    const uint64_t entries = engine_.engine().stats.prefetch_entries;
    for (const auto& peer : peers) peer->Send("INCR n\r\n");
    Loop();
    for (size_t i = 0; i < peers.size(); ++i) {
      const size_t number = static_cast<size_t>(round) * peers.size() + i + 1;
      EXPECT_EQ(peers[i]->Receive(), StrCat(":", number, "\r\n"));
    }
    EXPECT_EQ(engine_.engine().stats.prefetch_batches, batches + 3) << "of 16, 16 and 3";
    EXPECT_EQ(engine_.engine().stats.prefetch_entries, entries + 35);
  }
}

// Batches of 10 run four at a time. The batch of 150 joins the ninth, and needs three Lookaheads.
TEST_F(RunQueueTest, PipelinesOfSeveralClientsArePrefetchedTogether) {
  std::vector<std::unique_ptr<Peer>> peers(10);
  for (auto& peer : peers) peer = Connect();
  std::vector<std::string> replies(peers.size());
  size_t number = 0;
  for (size_t i = 0; i < peers.size(); ++i) {
    std::string requests;
    for (size_t left = i + 1 < peers.size() ? 10 : 150; left > 0; --left) {
      requests += "INCR n\r\n";
      replies[i] += StrCat(":", ++number, "\r\n");
    }
    peers[i]->Send(requests);
  }
  Loop();
  for (size_t i = 0; i < peers.size(); ++i) EXPECT_EQ(peers[i]->Receive(), replies[i]);
  EXPECT_EQ(engine_.engine().stats.prefetch_batches, 5U);
  EXPECT_EQ(engine_.engine().stats.prefetch_entries, number);
}

// The callback removes GET, as the unloading of a module removes its commands.
TEST_F(RunQueueTest, NoPlanOutlivesAChangeOfTheCommands) {
  Registry& registry = engine_.engine().registry;
  engine_.dispatcher().set_on_http_client(
      [&](const Client& /*client*/) { registry.Remove(*registry.Find("get")); });
  const auto before = Connect();
  const auto remover = Connect();
  const auto after = Connect();
  before->Send("GET a\r\n");
  remover->Send("POST\r\n");
  after->Send("GET a\r\n");
  Loop();
  EXPECT_EQ(before->Receive(), "$-1\r\n");
  EXPECT_TRUE(after->Receive().starts_with("-ERR unknown command 'GET'"));
}

// The callback serves the others in the middle of a request, as a long script does.
TEST_F(RunQueueTest, ANestedTurnRunsThePlannedClientsOnce) {
  const auto slow = Connect();
  const auto planned = Connect();
  engine_.dispatcher().set_on_http_client([&](const Client& /*client*/) {
    server_.ServeOthers();
    EXPECT_EQ(planned->Receive(), ":1\r\n:2\r\n");
    planned->Send("GET a\r\n");
    server_.ServeOthers();
  });
  slow->Send("POST\r\n");
  planned->Send("INCR a\r\nINCR a\r\n");
  Loop();
  EXPECT_EQ(planned->Receive(), "$1\r\n2\r\n");
}

TEST_F(RunQueueTest, ALongTurnSendsItsRepliesAndLeavesTheRestToTheNextOne) {
  const auto first = Connect();
  const auto second = Connect();
  const auto third = Connect();
  for (Peer* peer : {first.get(), second.get(), third.get()}) peer->Send("INCR n\r\n");
  engine_.clock().nanos_per_look = Server::kTurnNanos;
  io_.restart();
  io_.poll_one();
  EXPECT_EQ(first->Receive(), ":1\r\n");
  EXPECT_EQ(second->Receive(), "");
  first->Send("INCR n\r\n");
  Loop();
  EXPECT_EQ(second->Receive(), ":2\r\n");
  EXPECT_EQ(third->Receive(), ":3\r\n");
  EXPECT_EQ(first->Receive(), ":4\r\n");
}

TEST_F(RunQueueTest, AStopClosesTheClientsThatALongTurnHasLeft) {
  const size_t clients = engine_.clients().size();
  const auto first = Connect();
  const auto second = Connect();
  first->Send("SET a 1\r\n");
  second->Send("SET b 1\r\n");
  engine_.clock().nanos_per_look = Server::kTurnNanos;
  io_.restart();
  io_.poll_one();
  server_.Stop();
  EXPECT_EQ(second->Receive(), "closed");
  EXPECT_EQ(engine_.engine().keyspace.size(), 1u);
  EXPECT_EQ(engine_.clients().size(), clients);
}

TEST_F(RunQueueTest, NobodyWaitsIfTheBatchIsOfOne) {
  for (const char* most : {"0", "1"}) {
    ASSERT_TRUE(engine_.settings().Set({"prefetch-batch-max-size", most}).ok());
    const auto first = Connect();
    const auto second = Connect();
    first->Send("SET a 1\r\n");
    second->Send("GET a\r\n");
    Loop();
    EXPECT_EQ(first->Receive(), "+OK\r\n");
    EXPECT_EQ(second->Receive(), "$1\r\n1\r\n");
  }
  EXPECT_EQ(engine_.engine().stats.prefetch_batches, 0u);
}

TEST_F(RunQueueTest, WhoIsKilledBeforeItsTurnRunsNothing) {
  const auto killer = Connect();
  const auto victim = Connect();
  victim->Send("CLIENT ID\r\n");
  Loop();
  const std::string id = victim->Receive().substr(1);
  killer->Send(StrCat("CLIENT KILL ID ", id));
  victim->Send("SET k v\r\n");
  Loop();
  EXPECT_EQ(killer->Receive(), ":1\r\n");
  EXPECT_EQ(victim->Receive(), "closed");
  killer->Send("GET k\r\n");
  Loop();
  EXPECT_EQ(killer->Receive(), "$-1\r\n");
}

TEST_F(RunQueueTest, RestsOfRequestsAreKept) {
  const auto first = Connect();
  const auto second = Connect();
  first->Send("SET a 1\r\nGET ");
  second->Send("SET b 2\r\nGET b\r\nGE");
  Loop();
  EXPECT_EQ(first->Receive(), "+OK\r\n");
  EXPECT_EQ(second->Receive(), "+OK\r\n$1\r\n2\r\n");
  first->Send("b\r\n");
  second->Send("T a\r\n");
  Loop();
  EXPECT_EQ(first->Receive(), "$1\r\n2\r\n");
  EXPECT_EQ(second->Receive(), "$1\r\n1\r\n");
}

}  // namespace
}  // namespace slotmesh::node
