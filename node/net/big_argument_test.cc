// The keyspace stores the buffer into which a connection has read a big value.
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/journal/journal.h"
#include "node/net/testing/local_server.h"
#include "node/resp/request_text.h"
#include "node/stats/memory.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Words = std::vector<std::string_view>;

std::string Multibulk(const Words& words) {
  std::string text;
  AppendRequest(text, words);
  return text;
}

class BigArgumentTest : public LocalServerTest, private JournalSink {
 protected:
  BigArgumentTest() { engine_.engine().journal.Subscribe(*this); }
  ~BigArgumentTest() override { engine_.engine().journal.Unsubscribe(*this); }

  bool wants_resp() const override { return false; }
  void OnUnit(const JournalUnit&) override {
    if (within_batch_) std::exchange(within_batch_, nullptr)();
  }

  // Sends a write. Only a buffer that the key shares with the running batch is pinned.
  bool SharesBuffer(const std::string& requests, std::string_view key) {
    std::optional<bool> pinned;
    within_batch_ = [&] { pinned = entry(key).is_pinned(); };
    Ask(*peer_, requests);
    EXPECT_TRUE(pinned.has_value());
    return pinned.value_or(false);
  }
  const Entry& entry(std::string_view key) {
    Keyspace& keyspace = engine_.engine().keyspace;
    return *keyspace.database(0).FindRaw(keyspace.Hash(key));
  }
  std::string stored(std::string_view key) {
    IntText scratch;
    return std::string(entry(key).string_bytes(scratch));
  }

  const std::string value_ = std::string(kBigArgument + kReadChunk, 'v');
  const std::unique_ptr<LocalPeer> peer_ = Connect();
  std::function<void()> within_batch_;  // Runs once, at the end of the next write.
};

TEST_F(BigArgumentTest, EveryFormOfSetSharesTheBufferUntilItsBatchHasRun) {
  for (const Words& request : std::vector<Words>{{"SETNX", "k", value_},
                                                 {"MSETNX", "k", value_},
                                                 {"SET", "k", value_},
                                                 {"SET", "k", value_, "XX", "KEEPTTL"},
                                                 {"SETEX", "k", "100", value_},
                                                 {"GETSET", "k", value_},
                                                 {"MSETEX", "1", "k", value_, "EX", "100"},
                                                 {"MSET", "other", value_, "k", value_}}) {
    SCOPED_TRACE(request[0]);
    if (request[0].ends_with("NX")) Ask(*peer_, "SET k small\r\nGETDEL k\r\n");
    EXPECT_TRUE(SharesBuffer(Multibulk(request), "k"));
    EXPECT_FALSE(entry("k").is_pinned());
    EXPECT_TRUE(stored("k") == value_);
  }
}

TEST_F(BigArgumentTest, AParkedRequestHoldsItsValueOnlyOnce) {
  const std::unique_ptr<LocalPeer> admin = Connect();
  ASSERT_EQ(Ask(*admin, "CLIENT PAUSE 100000 WRITE\r\n"), "+OK\r\n");
  const std::string value(1 << 20, 'v');
  const std::string requests = Multibulk({"SET", "k", value}) + "PING\r\n";
  const ThreadAllocations allocations;
  const int64_t before = allocations.net_bytes();
  for (size_t sent = 0; sent < requests.size(); sent += kReadChunk)
    ASSERT_EQ(Ask(*peer_, std::string_view(requests).substr(sent, kReadChunk)), "");
  EXPECT_LT(allocations.net_bytes() - before, 2 * std::ssize(value));
  Ask(*admin, "CLIENT UNPAUSE\r\n");
  EXPECT_EQ(peer_->Receive(), "+OK\r\n+PONG\r\n");
  EXPECT_TRUE(stored("k") == value);
}

TEST_F(BigArgumentTest, AQuietOrClosedConnectionReleasesTheBuffer) {
  Ask(*peer_, Multibulk({"SET", "quiet", value_}));
  server_.Housekeep();
  server_.Housekeep();
  EXPECT_FALSE(entry("quiet").is_pinned());
  Ask(*Connect(), Multibulk({"SET", "closed", value_}));
  Loop();
  EXPECT_FALSE(entry("closed").is_pinned());
  EXPECT_TRUE(stored("quiet") == value_ && stored("closed") == value_);
}

TEST_F(BigArgumentTest, AChangeOfASharedValueWorksOnACopy) {
  std::shared_ptr<const void> pin;
  within_batch_ = [&] { pin = entry("k").PinString(value_.size()); };
  Ask(*peer_, Multibulk({"SET", "k", value_}));
  IntText scratch;
  const std::string_view argument = entry("k").string_bytes(scratch);
  Ask(*Connect(), "SETRANGE k 0 x\r\nAPPEND k y\r\n");
  EXPECT_TRUE(argument == value_);
  EXPECT_TRUE(stored("k") == StrCat("x", value_.substr(1), "y"));
}

TEST_F(BigArgumentTest, MemoryUsageIsThatOfACopiedValue) {
  Ask(*peer_, Multibulk({"SET", "a", value_}));
  EXPECT_FALSE(SharesBuffer("MULTI\r\n" + Multibulk({"SET", "b", value_}) + "EXEC\r\n", "b"))
      << "a transaction queues copies";
  EXPECT_TRUE(stored("b") == value_);
  EXPECT_EQ(entry("a").MemoryUsage(0), entry("b").MemoryUsage(0));
}

}  // namespace
}  // namespace slotmesh::node
