#include "admin/import/shard_copy.h"

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/import/testing/fake_source.h"
#include "gtest/gtest.h"
#include "node/codec/rdb_format.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

struct DestinationData {
  FakeKeys keys;
  std::set<std::string> unloadable;  // Payloads.
  absl::Status write_error;
  absl::Status scan_error;
};

class FakeDestination final : public CopyDestination {
 public:
  explicit FakeDestination(DestinationData& data) : data_(data) {}

  absl::Status Write(std::vector<KeyState> states, const WriteOptions& options) override {
    RETURN_IF_ERROR(data_.write_error);
    for (const KeyState& state : states) {
      if (data_.unloadable.contains(state.payload)) {
        if (options.unreadable == nullptr) return absl::FailedPreconditionError("bad payload");
        options.unreadable->push_back(state.key);
      } else if (state.payload.empty()) {
        data_.keys.erase({state.database, state.key});
      } else {
        data_.keys[{state.database, state.key}] = state.payload;
      }
    }
    return absl::OkStatus();
  }

  absl::Status ForEachKey(int database, const KeyVisitor& visit) override {
    RETURN_IF_ERROR(data_.scan_error);
    std::vector<node::ReplyValue> names;
    for (const auto& [key, payload] : data_.keys) {
      if (key.first == database) names.emplace_back().text = key.second;
    }
    visit(names);
    return absl::OkStatus();
  }

 private:
  DestinationData& data_;
};

// The test takes the part of ShardCopies: it assigns the slots, and chooses which copy steps.
class ShardCopyTest : public testing::Test {
 protected:
  struct Shard {
    FakeSourceServer server;
    slots::SlotSet slots;
    std::unique_ptr<ShardCopy> copy;
  };

  ShardCopyTest() {
    absl::MutexLock lock(&context_.mutex);
    context_.databases = {0};
    context_.connect = [this](const HostPort& address,
                              std::optional<int>) -> absl::StatusOr<std::unique_ptr<CopySource>> {
      FakeSourceServer& server = ShardAt(address).server;
      if (!server.is_reachable) return absl::UnavailableError("connection refused");
      return std::make_unique<FakeSource>(server, now_);
    };
    context_.forward_keys = [this](const HostPort& address, std::vector<std::string> keys) {
      ShardAt(address).copy->AddForwardedKeys(std::move(keys));
    };
    context_.slots_of = [this](const ShardCopy& copy) { return ShardAt(copy.address()).slots; };
    for (const char* name : {"a", "b", "c", "d", "e"}) source_.keys[{0, name}] = "old";
  }

  Shard& ShardAt(const HostPort& address) {
    return address == first_.server.address ? first_ : second_;
  }
  void CreateCopy(Shard& shard, std::unique_ptr<CopySource> source) {
    shard.copy =
        std::make_unique<ShardCopy>(shard.server.address, std::nullopt, std::move(source),
                                    std::make_unique<FakeDestination>(destination_), context_);
  }
  void Begin() { CreateCopy(first_, std::make_unique<FakeSource>(source_, now_)); }
  void BeginAndCatchUp() {
    Begin();
    ASSERT_EQ(Steps(first_, 2), absl::OkStatus());
    ASSERT_FALSE(first_.copy->copying());
  }
  // Adds the copy of a server that has no slots yet.
  void BeginSecond() {
    CreateCopy(second_, nullptr);
    ASSERT_EQ(Steps(second_), absl::OkStatus());
  }
  // By default, there are enough steps to reconnect, scan and catch up.
  static absl::Status Steps(Shard& shard, int count = 5) {
    for (int i = 0; i < count && !shard.copy->ended(); ++i) RETURN_IF_ERROR(shard.copy->Step());
    return absl::OkStatus();
  }

  static slots::SlotSet SlotOf(const std::string& name) {
    return slots::SlotSet::Of(slots::HashSlot(name), slots::HashSlot(name));
  }
  void AssignToSecond(slots::SlotSet slots) {
    first_.slots -= slots;
    second_.slots |= slots;
    second_.copy->RescanSlots(slots, first_.copy.get());
  }
  // Moves a key of database 0 as a move of its whole slot does, without a report.
  void MoveToSecond(const std::string& name) {
    second_.server.keys.insert(source_.keys.extract({0, name}));
    source_.redirects[name] = second_.server.address;
  }
  // Empty if the destination lacks the key.
  std::string Copied(const std::string& name, int database = 0) const {
    const auto key = destination_.keys.find({database, name});
    return key == destination_.keys.end() ? "" : key->second;
  }

  absl::Time now_ = absl::UnixEpoch();
  ReadRate rate_{0};
  CopyContext context_{.rate = rate_,
                       .environment = {.now = [this] { return now_; },
                                       .sleep = [this](absl::Duration time) { now_ += time; }},
                       .source_kind = CopySide::Kind::kCluster};
  DestinationData destination_;
  Shard first_{.server = {.address = {"first", 1}}, .slots = slots::SlotSet::All()};
  Shard second_{.server = {.address = {"second", 2}}};
  FakeSourceServer& source_ = first_.server;
};

// The full copy, and the changes after it.

TEST_F(ShardCopyTest, TheFullCopyCoversAllPagesAndDatabases) {
  source_.keys[{3, "a"}] = "other";
  BeginAndCatchUp();
  EXPECT_EQ(destination_.keys, source_.keys);
  EXPECT_EQ(context_.copied, 6U);
  EXPECT_EQ(context_.changed, 0U);
}

TEST_F(ShardCopyTest, AKeyThatChangesBetweenItsReadAndItsWriteIsCopiedAgain) {
  source_.during_dump = [&] {
    source_.Set("a", "new");
    source_.Delete("b");
  };
  BeginAndCatchUp();
  EXPECT_EQ(Copied("a"), "new");
  EXPECT_EQ(destination_.keys, source_.keys);
}

TEST_F(ShardCopyTest, ChangesAreFollowedIntoANewDatabaseAndUpToItsLastKey) {
  BeginAndCatchUp();
  source_.Set("fresh", "new", 7);
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("fresh", 7), "new");
  source_.Delete("fresh", 7);
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, source_.keys);
}

TEST_F(ShardCopyTest, TheFullCopyOfAMirrorRemovesExtraKeys) {
  context_.rules.removes_extras = true;
  destination_.keys[{0, "extra"}] = "own";
  BeginAndCatchUp();
  EXPECT_EQ(destination_.keys, source_.keys);
}

TEST_F(ShardCopyTest, AChangeOfTheSameNameDeletesNothingInASparedDatabase) {
  context_.rules.spared_databases = {7};
  destination_.keys[{7, "a"}] = "own";
  BeginAndCatchUp();
  source_.Set("fresh", "new", 7);
  source_.Set("a", "new");
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("fresh", 7), "new");
  EXPECT_EQ(Copied("a", 7), "own");
}

TEST_F(ShardCopyTest, ReplaceKeepsAKeyWhoseNameChangesInAnotherDatabaseOfTheSource) {
  context_.rules.replace = true;
  source_.keys[{1, "b"}] = "old";
  destination_.keys[{1, "a"}] = "own";
  BeginAndCatchUp();
  source_.Set("a", "new");
  source_.Delete("b", 1);
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a", 1), "own");
  EXPECT_EQ(Copied("b", 1), "");
}

TEST_F(ShardCopyTest, AnUnloadablePayloadIsReadAgainWithCommands) {
  source_.keys[{0, "c"}] = "newer form";
  destination_.unloadable = {"newer form"};
  BeginAndCatchUp();
  EXPECT_EQ(Copied("c"), "rebuilt newer form");
  EXPECT_EQ(context_.read_with_commands.size(), 1U);
}

TEST_F(ShardCopyTest, TheRateLimitPausesTheCopy) {
  source_.keys[{0, "a"}] = std::string(10'000, 'x');
  ReadRate limit(1000);
  CopyContext limited{
      .rate = limit, .environment = context_.environment, .slots_of = context_.slots_of};
  ShardCopy copy(source_.address, std::nullopt, std::make_unique<FakeSource>(source_, now_),
                 std::make_unique<FakeDestination>(destination_), limited);
  ASSERT_EQ(copy.Step(), absl::OkStatus());
  EXPECT_NEAR(absl::ToDoubleSeconds(now_ - absl::UnixEpoch()), 10, 0.5);
}

// Broken connections.

TEST_F(ShardCopyTest, AReconnectionMakesUpForUnreportedChanges) {
  BeginAndCatchUp();
  source_.Disconnect();
  source_.Set("a", "new");
  source_.Delete("b");
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  EXPECT_TRUE(first_.copy->copying());
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, source_.keys);
  EXPECT_FALSE(first_.copy->copying());
}

TEST_F(ShardCopyTest, AFullCopyThatIsInterruptedIsCompleted) {
  source_.during_dump = [&] { source_.Disconnect(); };
  Begin();
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  ASSERT_EQ(Copied("e"), "");
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, source_.keys);
}

TEST_F(ShardCopyTest, ARescanRemovesNoKeyOfOtherSlotsAndNoneThatTheSourceNeverHad) {
  context_.rules.replace = true;
  first_.slots -= SlotOf("foreign");
  context_.copied_names.Add(0, "foreign");
  destination_.keys = {{{0, "own"}, "kept"}, {{0, "foreign"}, "kept"}};
  BeginAndCatchUp();
  source_.Disconnect();
  source_.Delete("a");
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "");
  EXPECT_EQ(Copied("own"), "kept");
  EXPECT_EQ(Copied("foreign"), "kept");
}

TEST_F(ShardCopyTest, AServerThatStaysAwayFailsTheCopyAfterTheTimeout) {
  BeginAndCatchUp();
  source_.Disconnect();
  source_.is_reachable = false;
  const absl::Time begin = now_;
  EXPECT_EQ(
      Steps(first_, 10'000),
      absl::UnavailableError("slots 0-16383 of the source are not copied: connection refused"));
  EXPECT_NEAR(absl::FDivDuration(now_ - begin, kOutageTimeout), 1, 0.01);
  EXPECT_FALSE(first_.copy->ended());
}

TEST_F(ShardCopyTest, OnlyDisconnectsWithoutCatchingUpFailTheCopy) {
  BeginAndCatchUp();
  for (int i = 0; i < 20; ++i) {
    source_.Disconnect();
    ASSERT_EQ(Steps(first_), absl::OkStatus());
  }
  source_.Disconnect();
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  for (int i = 0; i < 10; ++i) {
    source_.during_dump = [&] { source_.Disconnect(); };
    ASSERT_EQ(Steps(first_, 2), absl::OkStatus()) << i;
  }
  EXPECT_TRUE(absl::IsUnavailable(Steps(first_, 1)));
}

// Restarts, flushes and failovers of the source.

TEST_F(ShardCopyTest, AStandaloneSourceThatRestartsStopsTheCopy) {
  context_.source_kind = CopySide::Kind::kServer;
  BeginAndCatchUp();
  source_.Disconnect();
  source_.run_id = "second";
  source_.keys.erase({0, "a"});
  EXPECT_TRUE(absl::IsDataLoss(Steps(first_)));
  EXPECT_EQ(Copied("a"), "old");
}

TEST_F(ShardCopyTest, AFlushOfAStandaloneSourceStopsTheCopy) {
  context_.source_kind = CopySide::Kind::kServer;
  BeginAndCatchUp();
  source_.Flush();
  EXPECT_TRUE(absl::IsDataLoss(Steps(first_)));
  EXPECT_EQ(destination_.keys.size(), 5U);
}

TEST_F(ShardCopyTest, AFlushOfAClustersPrimaryIsCopied) {
  BeginAndCatchUp();
  source_.Flush();
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, FakeKeys());
}

TEST_F(ShardCopyTest, APrimaryThatRestartsEmptyChangesNothingAtTheDestination) {
  BeginAndCatchUp();
  const FakeKeys before = destination_.keys;
  source_.Disconnect();
  source_.run_id = "second";
  source_.keys = {{{0, "a"}, "written since"}};
  EXPECT_TRUE(absl::IsDataLoss(Steps(first_)));
  EXPECT_EQ(destination_.keys, before);
}

TEST_F(ShardCopyTest, APrimaryThatRestartsWithItsKeysIsCopiedAgain) {
  BeginAndCatchUp();
  source_.Disconnect();
  source_.run_id = "second";
  source_.keys.erase({0, "a"});
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, source_.keys);
}

TEST_F(ShardCopyTest, AfterAFailoverTheNewPrimaryDecidesWhatTheDestinationHas) {
  BeginAndCatchUp();
  source_.Disconnect();
  source_.is_reachable = false;
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  second_.server.keys = {{{0, "a"}, "new"}, {{0, "b"}, "old"}};
  CreateCopy(second_, nullptr);
  AssignToSecond(first_.slots);
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_TRUE(first_.copy->ended());
  ASSERT_EQ(Steps(second_), absl::OkStatus());
  EXPECT_EQ(destination_.keys, second_.server.keys);
}

TEST_F(ShardCopyTest, APrimaryThatBecomesAReplicaAndDiscardsItsKeysDeletesNone) {
  BeginAndCatchUp();
  source_.is_replica = true;
  source_.Flush();
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_TRUE(first_.copy->ended());
  EXPECT_EQ(destination_.keys.size(), 5U);
}

TEST_F(ShardCopyTest, AScanThatEndsBecauseOfAFailoverRemovesNothing) {
  BeginAndCatchUp();
  first_.copy->RescanSlots(first_.slots, nullptr);
  source_.during_dump = [&] {
    source_.is_replica = true;
    source_.keys.clear();
    first_.copy->CheckRole();
  };
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_TRUE(first_.copy->ended());
  EXPECT_EQ(destination_.keys.size(), 5U);
}

// Redirects and slot moves.

TEST_F(ShardCopyTest, ARedirectedKeyIsCopiedFromItsNewServerAndNotDeleted) {
  BeginAndCatchUp();
  BeginSecond();
  source_.Set("a", "new");
  MoveToSecond("a");
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "old");
  ASSERT_EQ(Steps(second_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "new");
}

TEST_F(ShardCopyTest, RedirectedKeysAreForwardedOnlyAfterTheirBatchIsWritten) {
  BeginAndCatchUp();
  source_.Set("a", "new");
  source_.Set("b", "new");
  MoveToSecond("a");
  std::string copied_when_forwarded;
  context_.forward_keys = [&](const HostPort&, const std::vector<std::string>&) {
    copied_when_forwarded = Copied("b");
  };
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(copied_when_forwarded, "new");
}

TEST_F(ShardCopyTest, TheNewOwnerOfASlotCopiesAndRemovesOnlyInThatSlot) {
  source_.keys[{0, "{a}gone"}] = "old";
  BeginAndCatchUp();
  BeginSecond();
  MoveToSecond("a");
  second_.server.keys[{0, "a"}] = "new";
  second_.server.keys[{0, "b"}] = "stale";
  AssignToSecond(SlotOf("a"));
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  ASSERT_EQ(Steps(second_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "new");
  EXPECT_EQ(Copied("{a}gone"), "");
  EXPECT_EQ(Copied("b"), "old");
  EXPECT_EQ(Copied("c"), "old");
}

TEST_F(ShardCopyTest, AReadInFlightAtTheOldOwnerDoesNotOverwriteTheNewOwnersValue) {
  BeginAndCatchUp();
  BeginSecond();
  source_.Set("a", "older");
  source_.during_dump = [&] {
    MoveToSecond("a");
    second_.server.keys[{0, "a"}] = "newer";
    AssignToSecond(SlotOf("a"));
    EXPECT_EQ(Steps(second_), absl::OkStatus());
    EXPECT_TRUE(second_.copy->copying());
  };
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  ASSERT_EQ(Steps(second_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "newer");
  EXPECT_FALSE(second_.copy->copying());
}

TEST_F(ShardCopyTest, AnImportingServerCopiesTheKeysThatHaveArrivedAndRemovesNoOthers) {
  source_.keys[{0, "{a}stays"}] = "old";
  BeginAndCatchUp();
  BeginSecond();
  for (const char* name : {"a", "{a}stays"}) {
    second_.server.redirects[name] = source_.address;
    second_.server.importing.insert(name);
  }
  MoveToSecond("a");
  second_.server.keys[{0, "a"}] = "new";
  second_.copy->RescanSlots(SlotOf("a"), nullptr);
  ASSERT_EQ(Steps(second_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "new");
  EXPECT_EQ(Copied("{a}stays"), "old");
}

TEST_F(ShardCopyTest, AKeyThatNoServerServesIsRetriedAndDelaysTheCutover) {
  BeginAndCatchUp();
  source_.Set("a", "new");
  source_.redirects["a"] = std::nullopt;
  context_.cutover_round = 1;
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_FALSE(first_.copy->finished(1));
  source_.redirects.clear();
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "new");
  EXPECT_TRUE(first_.copy->finished(1));
}

TEST_F(ShardCopyTest, AKeyThatStaysUnservedFailsTheCopy) {
  source_.redirects["a"] = std::nullopt;
  Begin();
  EXPECT_EQ(Steps(first_, 10'000),
            absl::UnavailableError("1 key of the source at first:1 is not copied: TRYAGAIN"));
  EXPECT_GT(now_ - absl::UnixEpoch(), kOutageTimeout);
}

// Errors that are final.

TEST_F(ShardCopyTest, AFailedWriteFailsTheCopyWhichNeverLooksFinished) {
  BeginAndCatchUp();
  source_.Set("a", "new");
  destination_.write_error = absl::UnavailableError("the cluster does not take writes");
  context_.cutover_round = 1;
  EXPECT_EQ(Steps(first_, 1), destination_.write_error);
  EXPECT_FALSE(first_.copy->finished(1));
}

TEST_F(ShardCopyTest, AFailedListingOfTheDestinationFailsAMirror) {
  context_.rules.removes_extras = true;
  destination_.scan_error = absl::UnavailableError("no answer");
  Begin();
  EXPECT_EQ(Steps(first_, 1), destination_.scan_error);
}

TEST_F(ShardCopyTest, ARefusalOfTheSourceIsNotRetriedAndDeletesNothing) {
  BeginAndCatchUp();
  source_.Set("a", "new");
  source_.dump_error = absl::FailedPreconditionError("NOPERM");
  EXPECT_EQ(Steps(first_, 1), source_.dump_error);
  EXPECT_EQ(Copied("a"), "old");
}

// The cut-over.

TEST_F(ShardCopyTest, TheCutoverCopiesEarlierChangesAndOnlyNamesLaterOnes) {
  BeginAndCatchUp();
  source_.Set("a", "in time");
  source_.during_dump = [&] { source_.Set("b", "late"); };
  context_.cutover_round = 1;
  EXPECT_FALSE(first_.copy->finished(1));
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_TRUE(first_.copy->finished(1));
  EXPECT_FALSE(first_.copy->finished(2));
  EXPECT_EQ(Copied("a"), "in time");
  EXPECT_EQ(Copied("b"), "old");
  EXPECT_EQ(first_.copy->LateKeys(), std::vector<std::string>{"b"});
}

TEST_F(ShardCopyTest, APassThatBeganBeforeTheCutoverDoesNotFinishIt) {
  BeginAndCatchUp();
  source_.Set("a", "new");
  source_.during_dump = [&] { context_.cutover_round = 1; };
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  EXPECT_FALSE(first_.copy->finished(1));
}

TEST_F(ShardCopyTest, ACutoverDuringTheFullCopyCancelsIt) {
  source_.during_dump = [&] { context_.cutover_round = 1; };
  Begin();
  EXPECT_TRUE(absl::IsCancelled(Steps(first_)));
  EXPECT_FALSE(first_.copy->finished(1));
}

TEST_F(ShardCopyTest, TheCutoverCopiesStreamsAgainAlthoughNoChangeIsReported) {
  const std::string stream(1, static_cast<char>(node::RdbType::kStreamListpacks3));
  source_.keys[{0, "a"}] = stream + "pending";
  BeginAndCatchUp();
  source_.keys[{0, "a"}] = stream + "acknowledged";
  context_.cutover_round = 1;
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a"), stream + "acknowledged");
}

TEST_F(ShardCopyTest, ALargeKeyIsPacedUntilTheCutover) {
  source_.keys[{0, "a"}] = std::string(kLargeKeyBytes, 'x');
  source_.during_dump = [&] { now_ += absl::Seconds(1); };
  BeginAndCatchUp();
  source_.Set("a", "new");
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_EQ(Copied("a").size(), kLargeKeyBytes);
  const CopyBacklog backlog = first_.copy->backlog();
  EXPECT_EQ(backlog.keys, 1U);
  EXPECT_LT(backlog.copied.large_keys, backlog.copied.small_keys);
  context_.cutover_round = 1;
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  EXPECT_EQ(Copied("a"), "new");
}

TEST_F(ShardCopyTest, ADisconnectOrAMovedSlotReopensAFinishedRound) {
  BeginAndCatchUp();
  context_.cutover_round = 1;
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  first_.copy->RescanSlots(SlotOf("a"), nullptr);
  EXPECT_FALSE(first_.copy->finished(1));
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  EXPECT_TRUE(first_.copy->finished(1));
  source_.Disconnect();
  ASSERT_EQ(Steps(first_, 1), absl::OkStatus());
  EXPECT_FALSE(first_.copy->finished(1));
}

TEST_F(ShardCopyTest, StoppingEndsACopyThatCannotConnect) {
  second_.server.is_reachable = false;
  BeginSecond();
  EXPECT_FALSE(second_.copy->ended());
  context_.stopping = true;
  ASSERT_EQ(Steps(second_, 1), absl::OkStatus());
  EXPECT_TRUE(second_.copy->ended());
}

TEST_F(ShardCopyTest, LateRemovalsAreFollowedOnlyIfTheServersCountersExplainAll) {
  BeginAndCatchUp();
  context_.cutover_round = 1;
  ASSERT_EQ(Steps(first_), absl::OkStatus());
  source_.Delete("a");
  source_.Delete("b");
  source_.removals = {.evicted = 1};
  KeyHashSet evicted;
  ASSERT_EQ(first_.copy->FollowEvictions(&evicted), absl::OkStatus());
  EXPECT_EQ(destination_.keys.size(), 5U);
  source_.removals = {.evicted = 1, .expired = 1};
  ASSERT_EQ(first_.copy->FollowEvictions(&evicted), absl::OkStatus());
  EXPECT_EQ(destination_.keys, source_.keys);
  EXPECT_EQ(evicted.size(), 2U);
}

}  // namespace
}  // namespace slotmesh::admin
