// When a walk hands its rest to a forked child, and what happens if it cannot.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <set>
#include <string>
#include <thread>
#include <vector>

#include "node/snapshot/snapshots.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class StringSaver : public SnapshotConsumer {
 public:
  void OnEntry(const SnapshotItem& item) override { saved.insert(LineOf(item)); }
  uint64_t surplus_bytes() const override { return surplus; }
  void EncodeRest(ChildEncoder::Send send) override {
    walk->ForEachUnsaved(
        [&](const SnapshotItem& item) { send(EncodedPiece::Kind::kClosed, 1, LineOf(item)); });
  }
  void OnEncoded(EncodedPiece&& piece) override { saved.insert(piece.bytes); }

  const std::multiset<std::string>& Finish() {
    while (!walk->Step([] { return false; })) std::this_thread::yield();
    return saved;
  }

  std::unique_ptr<SnapshotWalk> walk;
  std::multiset<std::string> saved;
  uint64_t surplus = 0;

 private:
  static std::string LineOf(const SnapshotItem& item) {
    return std::string(item.entry.key()) + "=" + std::to_string(item.entry.string_length());
  }
};

class HandoverTest : public testing::Test {
 protected:
  static constexpr SnapshotLimits kLimits = {.burst_weight = 500'000, .keeps_flushed_keys = false};

  HandoverTest() {
    Set("huge", 500'001);
    Set("big", 500'000);
    Set("small", 1);
    EXPECT_TRUE(Begin(saver_));
  }
  void Set(std::string_view key, size_t bytes) {
    keyspace_.database(0).SetString(keyspace_.Hash(key), std::string(bytes, 'v'), {}, 0);
  }
  bool Begin(StringSaver& saver) {
    saver.walk = snapshots_.Begin(std::nullopt, saver).value_or(nullptr);
    return saver.walk != nullptr;
  }
  // Retries each second. Returns the seconds that it has waited, or -1 after a minute.
  int BeginPatiently(StringSaver& saver) {
    for (int seconds = 0; seconds < 60; ++seconds, now_ += absl::Seconds(1)) {
      if (Begin(saver)) return seconds;
    }
    return -1;
  }
  void ExpectTheStateOfTheCut() {
    EXPECT_THAT(saver_.Finish(), ElementsAre("big=500000", "huge=500001", "small=1"));
    EXPECT_TRUE(saver_.walk->status().ok());
    EXPECT_EQ(snapshots_.buffers().bytes(), 0U);
  }

  absl::Time now_;
  bool can_fork_ = true;
  bool in_module_ = false;
  std::vector<std::string> causes_;
  Keyspace keyspace_{{.databases = 1, .hash_seed = 1}};
  Journal journal_;
  Snapshots snapshots_{keyspace_,
                       journal_,
                       {.now = [this] { return now_; },
                        .limits = [] { return kLimits; },
                        .may_fork = [this] { return !in_module_; },
                        .fork =
                            [this](std::string_view cause) {
                              causes_.emplace_back(cause);
                              return can_fork_ ? fork() : -1;
                            }}};
  StringSaver saver_;
};

TEST_F(HandoverTest, OnlyAWriteToAHugeValueForks) {
  Set("big", 2);
  EXPECT_THAT(causes_, IsEmpty());
  Set("huge", 2);
  Set("small", 2);
  EXPECT_THAT(causes_, ElementsAre(HasSubstr("big value")));
  EXPECT_THAT(saver_.saved, ElementsAre("big=500000"));
  ExpectTheStateOfTheCut();
}

TEST_F(HandoverTest, AFlushUnderMaxmemoryLeavesItsKeysToAChild) {
  Set("small", 2);
  keyspace_.Flush();
  EXPECT_THAT(causes_, ElementsAre(HasSubstr("flushed keys")));
  Set("big", 2);
  ExpectTheStateOfTheCut();
}

TEST_F(HandoverTest, WithinAModulesCallTheWriteSavesTheValueAndTheNextStepForks) {
  in_module_ = true;
  Set("huge", 2);
  keyspace_.Flush();
  EXPECT_THAT(causes_, IsEmpty());
  EXPECT_THAT(saver_.saved, ElementsAre("huge=500001"));
  in_module_ = false;
  ExpectTheStateOfTheCut();
  EXPECT_THAT(causes_, ElementsAre(HasSubstr("flushed keys")));
}

TEST_F(HandoverTest, WithoutAChildTheWriteSavesTheValue) {
  can_fork_ = false;
  Set("huge", 2);
  EXPECT_THAT(saver_.saved, ElementsAre("huge=500001"));
  ExpectTheStateOfTheCut();
}

TEST_F(HandoverTest, AFloodedConsumerGetsNoFurtherEntryFromWrites) {
  saver_.surplus = kLimits.surplus_bytes + 1;
  Set("small", 2);
  Set("big", 2);
  EXPECT_THAT(saver_.saved, ElementsAre("small=1"));
  ExpectTheStateOfTheCut();
}

TEST_F(HandoverTest, WithoutAChildAFloodEndsTheWalkAtItsLimit) {
  can_fork_ = false;
  saver_.surplus = SnapshotWalk::kSurplusFactorMax * kLimits.surplus_bytes;
  Set("small", 2);
  EXPECT_FALSE(saver_.walk->done());
  ++saver_.surplus;
  Set("big", 2);
  EXPECT_TRUE(absl::IsResourceExhausted(saver_.walk->status()));
  EXPECT_EQ(snapshots_.running(), 0U);
  EXPECT_EQ(causes_.size(), 1U);
}

TEST_F(HandoverTest, AnotherWalkOvertakesASlowOne) {
  Set("small", 2);
  StringSaver second;
  EXPECT_EQ(BeginPatiently(second), 8);
  EXPECT_TRUE(snapshots_.has_waiters());
  Set("big", 3);
  EXPECT_THAT(second.Finish(), ElementsAre("big=500000", "huge=500001", "small=2"));
  ExpectTheStateOfTheCut();
  now_ += absl::Seconds(2);
  EXPECT_FALSE(snapshots_.has_waiters());
}

TEST_F(HandoverTest, OnlyAFewWalksAreOvertakenAtATime) {
  StringSaver others[Snapshots::kOvertakenMax];
  for (StringSaver& other : others) EXPECT_GT(BeginPatiently(other), 0);
  StringSaver last;
  EXPECT_EQ(BeginPatiently(last), -1);
  saver_.walk.reset();
  EXPECT_TRUE(Begin(last));
}

TEST_F(HandoverTest, ReadsLeaveTheEntriesAloneWhileAChildSharesThem) {
  const auto read_at = [this](UnixMillis now) {
    return keyspace_.database(0).FindRead(keyspace_.Hash("small"), now)->access_clock();
  };
  const uint32_t before = read_at(5000);
  Set("huge", 2);
  EXPECT_EQ(read_at(9000), before);
  saver_.Finish();
  EXPECT_NE(read_at(9000), before);
}

}  // namespace
}  // namespace slotmesh::node
