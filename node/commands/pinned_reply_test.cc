// A large reply pins the stored string, and stays the same whatever then happens to the key.
#include <gtest/gtest.h>
#include <malloc.h>

#include <array>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "node/commands/data_families.h"
#include "node/commands/generic/generic.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/keyspace/reclaimers.h"
#include "node/keyspace/relocator.h"
#include "node/resp/split_args.h"
#include "node/snapshot/snapshots.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kBytes = 100'000;
// A string of this size goes to the reclaimer when its key is unlinked.
constexpr size_t kLazyBytes = 5 << 20;

std::string Pattern(size_t size) {
  std::string text(size, '\0');
  for (size_t i = 0; i < size; ++i) text[i] = static_cast<char>('a' + i % 23);
  return text;
}

std::string Bulk(std::string_view text) { return StrCat("$", text.size(), "\r\n", text, "\r\n"); }

// Moves every allocation and overwrites the old one.
class EagerMover : public MemoryMover {
 public:
  void Free(void* memory) override {
    explicit_bzero(memory, malloc_usable_size(memory));
    std::free(memory);
  }

 private:
  void* Copy(const void* memory) override {
    const size_t bytes = malloc_usable_size(const_cast<void*>(memory));
    void* copy = nullptr;
    if (posix_memalign(&copy, 1024, bytes) != 0) return nullptr;
    return std::memcpy(copy, memory, bytes);
  }
};

class PinnedReplyTest : public testing::Test {
 protected:
  ~PinnedReplyTest() override {
    keyspace().set_reclaimer(nullptr);
    engine_.Forget(reader_);
    engine_.Forget(writer_);
  }

  static TestEngine::Options Options() {
    TestEngine::Options options{.families = SessionFamilies()};
    for (const auto& rows : DataCommandFamilies()) options.families.push_back({rows});
    options.families.push_back({GenericCommands()});
    return options;
  }

  Keyspace& keyspace() { return engine_.engine().keyspace; }
  Database& db() { return keyspace().database(0); }
  const Entry& entry() { return *db().FindRaw(keyspace().Hash("k")); }
  std::string_view stored() {
    IntText unused;
    return entry().string_bytes(unused);
  }
  void Set(std::string_view key, std::string_view value) {
    db().SetString(keyspace().Hash(key), value, {}, engine_.engine().now_ms);
  }
  void Run(Client& client, std::string_view line) {
    const std::vector<std::string> words = *SplitArgs(line);
    const std::vector<std::string_view> args(words.begin(), words.end());
    engine_.dispatcher().Execute(client, args, RequestOrigin::kClient);
  }
  std::string Ask(std::string_view line) {
    Run(writer_, line);
    std::string reply = writer_.output.ToString();
    writer_.output.Clear();
    return reply;
  }
  bool ReplyPointsTo(const char* bytes) {
    std::array<std::string_view, OutputBuffer::kPartsMax> parts;
    const size_t count = reader_.output.Peek(absl::MakeSpan(parts));
    for (size_t i = 0; i < count; ++i) {
      if (parts[i].data() == bytes) return true;
    }
    return false;
  }
  // Stores `value` as "k", and leaves the reply to a GET unread.
  void Pin(const std::string& value) {
    Set("k", value);
    Run(reader_, "GET k");
    ASSERT_TRUE(ReplyPointsTo(stored().data()));
  }
  // Reads the reply. First allocates strings of the same size, which would reuse a freed buffer.
  void ExpectReply(const std::string& value) {
    for (const char* key : {"reuse1", "reuse2"}) Set(key, std::string(value.size(), '!'));
    EXPECT_TRUE(reader_.output.ToString() == Bulk(value));
    reader_.output.Clear();
    Ask("DEL reuse1 reuse2");
    keyspace().CheckInvariants();
  }

  const std::string value_ = Pattern(kBytes);
  TestEngine engine_{Options()};
  Client reader_{1, nullptr};
  Client writer_{2, nullptr};
};

TEST_F(PinnedReplyTest, EveryReplyOfALargeStringPinsIt) {
  for (const char* request : {"GET k", "MGET absent k", "GETRANGE k 0 60000", "GETEX k EX 100",
                              "GETDEL k", "GETSET k v", "SET k v GET"}) {
    SCOPED_TRACE(request);
    Set("k", value_);
    const char* const bytes = stored().data();
    Run(reader_, request);
    EXPECT_TRUE(ReplyPointsTo(bytes));
    EXPECT_NE(reader_.output.ToString().find(value_.substr(0, 60001)), std::string::npos);
    reader_.output.Clear();
  }
}

TEST_F(PinnedReplyTest, SmallStringsAndSmallPartsOfLargeOnesAreCopied) {
  Set("k", value_);
  Run(reader_, "GETRANGE k 5 20004");
  EXPECT_FALSE(entry().is_pinned());
  ExpectReply(value_.substr(5, 20000));
  Set("k", Pattern(OutputBuffer::kAttachMin - 1));
  Run(reader_, "GET k");
  EXPECT_FALSE(entry().is_pinned());
}

TEST_F(PinnedReplyTest, AStringThatHasJustGrownIsPinned) {
  Set("k", value_);
  Ask("SETRANGE k 199999 x");
  Run(reader_, "GET k");
  EXPECT_TRUE(entry().is_pinned());
}

TEST_F(PinnedReplyTest, ThePinEndsWithTheLastReplyAndWritesAreInPlaceAgain) {
  Pin(value_);
  Run(reader_, "GET k");
  const char* const bytes = stored().data();
  reader_.output.Consume(Bulk(value_).size());
  EXPECT_TRUE(entry().is_pinned());
  reader_.output.Clear();
  EXPECT_FALSE(entry().is_pinned());
  Ask("SETRANGE k 0 x");
  EXPECT_EQ(stored().data(), bytes);
}

TEST_F(PinnedReplyTest, AWriteHasItsUsualEffectAndLeavesTheReplyAlone) {
  for (const char* request : {"APPEND k tail",
                              "SETRANGE k 7 changed",
                              "SETRANGE k 500000 far",
                              "SETBIT k 0 1",
                              "SETBIT k 800100 1",
                              "BITFIELD k SET u8 0 0 INCRBY u8 800 1",
                              "BITOP NOT k k",
                              "SET k v",
                              "SET k 1",
                              "MSET k v",
                              "DEL k",
                              "UNLINK k",
                              "GETDEL k",
                              "RENAME k other",
                              "MOVE k 1",
                              "COPY small k REPLACE",
                              "SUNIONSTORE k set",
                              "EXPIRE k 100",
                              "PEXPIREAT k 1",
                              "SWAPDB 0 1",
                              "FLUSHALL SYNC"}) {
    SCOPED_TRACE(request);
    std::vector<std::string> results;
    for (const bool pinned : {false, true}) {
      Ask("FLUSHALL SYNC");
      Ask("SET small v");
      Ask("SADD set a");
      pinned ? Pin(value_) : Set("k", value_);
      const std::string reply = Ask(request);
      ASSERT_NE(reply[0], '-') << reply;
      results.push_back(reply + Ask("MGET k other"));
    }
    EXPECT_TRUE(results[0] == results[1]);
    ExpectReply(value_);
  }
}

TEST_F(PinnedReplyTest, AHyperLogLogIsCopiedBeforeItChanges) {
  // Only a sparse one with a byte for each register is large enough. Its cached count is invalid.
  const std::string sparse =
      StrCat(std::string_view("HYLL\1\0\0\0\0\0\0\0\0\0\0\x80", 16), std::string(16384, '\x80'));
  Ask("PFADD other a b c d e f g h");
  for (const char* request : {"PFCOUNT k", "PFADD k a b c d e f g h", "PFMERGE k other"}) {
    SCOPED_TRACE(request);
    Pin(sparse);
    ASSERT_NE(Ask(request)[0], '-');
    EXPECT_TRUE(stored() != sparse);
    ExpectReply(sparse);
  }
}

// RedisModule_StringDMA and RedisModule_StringTruncate use these two methods.
TEST_F(PinnedReplyTest, DirectAccessAndTruncationWorkOnACopy) {
  const HashedKey key = keyspace().Hash("k");
  Pin(value_);
  EntryRef ref = db().FindWrite(key, 0);
  std::memset(db().MutableString(ref), 'x', kBytes);
  EXPECT_TRUE(stored() == std::string(kBytes, 'x'));
  ExpectReply(value_);

  Pin(value_);
  ref = db().FindWrite(key, 0);
  db().ResizeString(ref, key, 3);
  db().ResizeString(ref, key, 5);
  EXPECT_EQ(stored(), std::string_view("abc\0\0", 5));
  ExpectReply(value_);
}

TEST_F(PinnedReplyTest, TheReclaimerThreadLeavesThePinnedBytes) {
  const std::string value = Pattern(kLazyBytes);
  BackgroundReclaimer reclaimer;
  keyspace().set_reclaimer(&reclaimer);
  for (const char* request : {"UNLINK k", "SET k v", "FLUSHALL ASYNC"}) {
    SCOPED_TRACE(request);
    Pin(value);
    const uint64_t freed = reclaimer.freed();
    Ask(request);
    while (reclaimer.pending() > 0) std::this_thread::yield();
    EXPECT_GT(reclaimer.freed(), freed);
    ExpectReply(value);
    while (reclaimer.pending() > 0) std::this_thread::yield();
  }
}

// The sanitizers report a double free, a leak or a race here.
TEST_F(PinnedReplyTest, ReplyAndReclaimerMayReleaseAtTheSameTime) {
  BackgroundReclaimer reclaimer;
  keyspace().set_reclaimer(&reclaimer);
  for (int i = 0; i < 1000; ++i) {
    Pin(value_);
    keyspace().Flush();
    ASSERT_TRUE(reader_.output.ToString() == Bulk(value_));
    reader_.output.Clear();
  }
}

TEST_F(PinnedReplyTest, DefragmentationMovesTheStringOnlyAfterTheReply) {
  EagerMover mover;
  Relocator relocator(keyspace());
  Pin(value_);
  const char* const bytes = stored().data();
  ASSERT_TRUE(relocator.Step(mover, [] { return false; }));
  EXPECT_EQ(stored().data(), bytes);
  ExpectReply(value_);
  ASSERT_TRUE(relocator.Step(mover, [] { return false; }));
  EXPECT_NE(stored().data(), bytes);
  EXPECT_TRUE(stored() == value_);
}

TEST_F(PinnedReplyTest, ASnapshotAndTheReplyBothKeepTheOldValue) {
  struct Saver : SnapshotConsumer {
    void OnEntry(const SnapshotItem& item) override {
      IntText unused;
      saved = item.entry.string_bytes(unused);
    }
    std::string saved;
  };
  Snapshots snapshots(keyspace(), engine_.engine().journal);
  for (const char* request : {"SETRANGE k 0 changed", "FLUSHALL"}) {
    SCOPED_TRACE(request);
    Pin(value_);
    Saver saver;
    std::unique_ptr<SnapshotWalk> walk = *snapshots.Begin(std::nullopt, saver);
    Ask(request);
    ASSERT_TRUE(walk->Step([] { return false; }));
    walk.reset();
    EXPECT_TRUE(saver.saved == value_);
    ExpectReply(value_);
  }
}

TEST_F(PinnedReplyTest, ThePinOutlivesASlotThatMovesAway) {
  Pin(value_);
  keyspace().database(1).AdoptSlot(db().TakeSlot(0));
  keyspace().database(1).FlushSlot(0);
  EXPECT_EQ(keyspace().size(), 0);
  ExpectReply(value_);
}

TEST_F(PinnedReplyTest, OutputLimitsCountPinnedBytesAndAnOverflowReleasesThem) {
  reader_.output.set_limit(kBytes * 5 / 2);
  Pin(value_);
  Run(reader_, "GET k");
  EXPECT_GE(reader_.output.limited_bytes(), 2 * kBytes);
  EXPECT_FALSE(reader_.output.overflowed());
  Run(reader_, "GET k");
  EXPECT_TRUE(reader_.output.overflowed());
  EXPECT_FALSE(entry().is_pinned());
}

TEST_F(PinnedReplyTest, EvictionSkipsAPinnedKeyAndStopsWhenNoOtherIsLeft) {
  uint64_t used = 0;
  engine_.gauge().bytes = [&] { return used; };
  MemoryLimit& limit = engine_.memory_limit();
  for (const char* policy : {"allkeys-lru", "allkeys-lfu", "allkeys-random", "volatile-ttl"}) {
    SCOPED_TRACE(policy);
    used = 0;
    ASSERT_TRUE(engine_.settings().Set({"maxmemory", "1000", "maxmemory-policy", policy}).ok());
    Pin(value_);
    Ask("EXPIRE k 10");
    for (int i = 0; i < 20; ++i) Ask(StrCat("SET other", i, " v EX 100"));
    used = 2000;
    for (int i = 0; i < 100 && limit.Enforce() != MemoryLimit::State::kFull; ++i) continue;
    EXPECT_EQ(limit.state(), MemoryLimit::State::kFull);
    ASSERT_EQ(keyspace().size(), 1);
    EXPECT_TRUE(reader_.output.ToString() == Bulk(value_));
    reader_.output.Clear();
    limit.Enforce();
    EXPECT_EQ(keyspace().size(), 0);
  }
}

}  // namespace
}  // namespace slotmesh::node
