// Connections behave alike with and without I/O threads. The parameter is `io-threads`.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <deque>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/synchronization/notification.h"
#include "node/engine/shard_role.h"
#include "node/net/io_thread.h"
#include "node/net/poll_pacer.h"
#include "node/net/testing/local_server.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The engine finds a lease, and that lease ends at `end_ns`.
class LeasedRole : public StandaloneRole {
 public:
  int64_t LeaseEndNanos() const override { return end_ns; }
  int64_t end_ns = INT64_MAX;
};

class IoThreadsTest : public LocalServerTest, public testing::WithParamInterface<int> {
 protected:
  IoThreadsTest() {
    engine_.engine().role = &role_;
    SetThreads(GetParam());
  }
  ~IoThreadsTest() override { server_.Stop(); }

  void SetThreads(int count) {
    ASSERT_TRUE(engine_.settings().Set({"io-threads", std::to_string(count)}).ok());
    ASSERT_TRUE(server_.FollowIoThreads().ok());
  }
  // Runs the engine until the peer has `size` bytes or is closed. The engine does not block,
  // because a short send does not wake it.
  std::string Await(LocalPeer& peer, size_t size) {
    std::string received;
    while (received.size() < size && !received.ends_with("closed")) {
      const std::string more = peer.Receive();
      received += more;
      if (more.empty() && io_.poll_one() == 0) std::this_thread::yield();
    }
    return received;
  }
  void Expect(LocalPeer& peer, const std::string& replies) {
    EXPECT_TRUE(Await(peer, replies.size()) == replies) << replies.substr(0, 80);
  }
  std::vector<std::unique_ptr<LocalPeer>> ConnectMany(size_t count) {
    std::vector<std::unique_ptr<LocalPeer>> peers;
    while (peers.size() < count) peers.push_back(Connect());
    return peers;
  }
  Client& NewestClient() {
    Client* found = nullptr;
    engine_.clients().ForEach([&found](Client& one) {
      if (one.socket >= 0 && (found == nullptr || one.id() > found->id())) found = &one;
    });
    return *found;
  }

  LeasedRole role_;
};

std::string Bulk(const std::string& text) { return StrCat("$", text.size(), "\r\n", text, "\r\n"); }

TEST_P(IoThreadsTest, ThreadsDoTheReadingAndWritingIfThereAreAny) {
  const auto peer = Connect();
  peer->Send("PING\r\n");
  Expect(*peer, "+PONG\r\n");
  const ServerStats& stats = engine_.engine().stats;
  while (stats.writes == 0) {
    server_.Housekeep();
    Loop();
  }
  EXPECT_EQ(stats.threaded_reads, GetParam() > 1 ? 1U : 0U);
  EXPECT_EQ(stats.threaded_writes, stats.threaded_reads);
  EXPECT_EQ(stats.net_input_bytes, 6U);
  EXPECT_EQ(stats.net_output_bytes, 7U);
}

TEST_P(IoThreadsTest, APeerThatHasEndedItsRequestsGetsItsReplies) {
  const auto peer = Connect();
  peer->Send("SET a 1\r\nGET a\r\n");
  peer->EndSending();
  Expect(*peer, "+OK\r\n$1\r\n1\r\nclosed");
}

// Only the second push makes the engine collect the event::Sent of the first.
TEST_P(IoThreadsTest, MessagesThatFollowAnUnreportedSendLeave) {
  const auto peer = Connect();
  peer->Send("PING\r\n");
  Expect(*peer, "+PONG\r\n");
  Client& client = NewestClient();
  std::string messages;
  for (int i = 0; i < 2000; ++i) {
    client.output.Append("m");
    messages += "m";
    client.host()->Flush(client);
    io_.poll_one();
    if (i % 2 == 1) Expect(*peer, std::exchange(messages, ""));
  }
}

TEST_P(IoThreadsTest, Safety07TheSocketChecksTheLeaseBeforeAWritesReplyLeaves) {
  const auto peer = Connect();
  role_.end_ns = engine_.clock().MonotonicNanos() + 1;
  peer->Send("SET a 1\r\n");
  Expect(*peer, "+OK\r\n");
  role_.end_ns -= 1;
  peer->Send("GET a\r\n");
  Expect(*peer, Bulk("1"));
  peer->Send("SET a 2\r\n");
  Expect(*peer, "closed");
}

TEST_P(IoThreadsTest, MoreMessagesThanAQueueHoldsAllArrive) {
  const size_t count = SpscQueue<SocketEvent>::kCapacity * 3 / 2;
  rlimit files{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &files), 0);
  files.rlim_cur = files.rlim_max;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &files), 0);
  const auto peers = ConnectMany(count);
  for (int round = 0; round < 3; ++round) {
    for (size_t i = 0; i < count; ++i) peers[i]->Send(StrCat("ECHO ", i, "\r\n"));
    for (size_t i = 0; i < count; ++i) Expect(*peers[i], Bulk(std::to_string(i)));
  }
}

// The test's engine collects events only when it is woken, and does so on the I/O thread.
TEST(IoThreadTest, TheEngineIsWokenForEventsThatDidNotFitAtFirst) {
  constexpr size_t kCount = SpscQueue<SocketEvent>::kCapacity + 1;
  const IoSettings settings;
  FakeClock clock;
  AllocatorGauge gauge;
  std::unique_ptr<IoThread> thread;
  std::deque<SocketEvent> inbox;
  absl::Notification all_collected;
  const auto collect = [&] {
    thread->CollectEvents(inbox);
    if (inbox.size() == kCount) all_collected.Notify();
  };
  thread = IoThread::Create({settings, clock, gauge, collect}).value();
  thread->state().events.resize(kCount);
  thread->state().wakes_engine = true;
  ASSERT_TRUE(thread->Start(1).ok());
  EXPECT_TRUE(all_collected.WaitForNotificationWithTimeout(absl::Seconds(30)));
  thread->Stop(inbox);
}

// Each round leaves sockets in all states when the threads change: with half a request, with a full
// batch, and with more replies than the socket takes.
TEST_P(IoThreadsTest, NoReplyIsLostOrReorderedWhileTheThreadsChange) {
  std::mt19937 random(GetParam());
  const auto peers = ConnectMany(6);
  peers[0]->Send("SETRANGE big 99999 x\r\n");
  Expect(*peers[0], ":100000\r\n");
  const std::string big = Bulk(std::string(99999, '\0') + "x");
  for (int round = 0; round < 40; ++round) {
    std::vector<std::string> rests;
    std::vector<std::string> replies;
    for (const auto& peer : peers) {
      std::string requests;
      std::string& expected = replies.emplace_back();
      for (size_t left = 1 + random() % 1200; left > 0; --left) {
        const bool gets = random() % 200 == 0;
        requests += gets ? "GET big\r\n" : StrCat("ECHO ", left, "\r\n");
        expected += gets ? big : Bulk(std::to_string(left));
      }
      const size_t cut = random() % requests.size();
      peer->Send(requests.substr(0, cut));
      rests.push_back(requests.substr(cut));
    }
    for (size_t handlers = random() % 4; handlers > 0; --handlers) io_.poll_one();
    SetThreads(1 + static_cast<int>(random() % 4));
    for (size_t i = 0; i < peers.size(); ++i) peers[i]->Send(rests[i]);
    for (size_t i = 0; i < peers.size(); ++i) Expect(*peers[i], replies[i]);
  }
}

INSTANTIATE_TEST_SUITE_P(Threads, IoThreadsTest, testing::Values(1, 2, 4));

// The clock stands still, so a pause lasts until the test ends it.
class BusyIoThreadTest : public IoThreadsTest {
 protected:
  BusyIoThreadTest() {
    for (int round = 0; round < 10; ++round) {
      for (const auto& peer : peers_) Ping(*peer);
    }
    Advance(PollPacer::kWindowNanos);
    Ping(*peers_[0]);  // The poll for this request ends the window and starts the first pause.
  }
  void Advance(int64_t nanos) { engine_.clock().wall_micros += nanos / 1000; }
  void Ping(LocalPeer& peer) {
    peer.Send("PING\r\n");
    Expect(peer, "+PONG\r\n");
  }

  const std::vector<std::unique_ptr<LocalPeer>> peers_ = ConnectMany(40);
};

TEST_P(BusyIoThreadTest, RequestsGatherDuringAPauseWhileMessagesLeave) {
  const uint64_t batches = engine_.engine().stats.prefetch_batches;
  for (size_t i = 1; i <= 8; ++i) peers_[i]->Send("PING\r\n");
  Client& client = NewestClient();
  for (int message = 0; message < 3; ++message) {
    client.output.Append("m");
    client.host()->Flush(client);
    Expect(*peers_.back(), "m");
  }
  EXPECT_EQ(engine_.engine().stats.commands_processed, 401U);
  Advance(PollPacer::kIntervalNanosMax);
  for (size_t i = 1; i <= 8; ++i) Expect(*peers_[i], "+PONG\r\n");
  EXPECT_EQ(engine_.engine().stats.prefetch_batches, batches + 1);
}

TEST_P(BusyIoThreadTest, AThreadThatIsAlwaysActiveDoesNotPause) {
  ASSERT_TRUE(engine_.settings().Set({"io-threads-always-active", "yes"}).ok());
  server_.Housekeep();
  for (const auto& peer : peers_) Ping(*peer);
}

INSTANTIATE_TEST_SUITE_P(Threads, BusyIoThreadTest, testing::Values(2));

}  // namespace
}  // namespace slotmesh::node
