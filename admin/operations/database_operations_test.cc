#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/operations/database_catalog.h"
#include "admin/operations/operations.h"
#include "admin/view/testing/fake_control.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

constexpr uint64_t kGigabyte = 1'000'000'000;

// Calls `on_move` before each move starts.
class WatchedControl : public FakeControl {
 public:
  using FakeControl::FakeControl;

  absl::StatusOr<std::string> StartMove(const slots::ShardId& from, const slots::ShardId& to,
                                        const slots::SlotSet& slots,
                                        absl::Duration timeout) override {
    on_move();
    return FakeControl::StartMove(from, to, slots, timeout);
  }

  std::function<void()> on_move = [] {};
};

class DatabaseOperationsTest : public testing::Test {
 protected:
  void Create(uint32_t number, int shard, uint64_t bytes = 0) {
    ASSERT_TRUE(control_.CreateDatabase({.number = number}, {}, TestShard(shard), {}).ok());
    control_.database_bytes_[number] = bytes;
  }
  slots::ShardId OwnerOf(uint32_t number) {
    const ClusterView view = *control_.View();
    return view.map->Owner(view.FindDatabase(slots::DatabaseName{.number = number})->slot)->id;
  }
  static std::string Message(const absl::Status& status) { return std::string(status.message()); }

  // The third shard has no hash slots.
  WatchedControl control_{TestMapData({"0-8191", "8192-16383", ""})};
  absl::Time now_ = absl::UnixEpoch();
  ProgressReport last_;
  Operations operations_{control_,
                         {.now = [this] { return now_; },
                          .sleep = [this](absl::Duration duration) { now_ += duration; },
                          .cancelled = [] { return false; },
                          .report = [this](const ProgressReport& report) { last_ = report; }}};
};

TEST_F(DatabaseOperationsTest, NoDatabaseIsCreatedOnOrMovedToOrFromADeadPrimary) {
  Create(1, 1);
  Create(2, 2);
  control_.health_[TestNode(2)] = NodeHealth::kFailed;
  for (const absl::Status& status :
       {DatabaseCatalog(control_).CreateDatabase({.number = 3}, {}, "7001"),
        operations_.MoveDatabase({.number = 1}, "7001"),
        operations_.MoveDatabase({.number = 2}, "7000")}) {
    EXPECT_THAT(Message(status), HasSubstr("127.0.0.1:7001 is down"));
  }
  EXPECT_EQ(control_.databases_.size(), 2);
  EXPECT_TRUE(control_.moves_.empty());
}

TEST_F(DatabaseOperationsTest, AnAbortedMoveNamesTheDatabaseAndCanBeRepeated) {
  Create(5, 1);
  control_.abort_move_ = 1;
  EXPECT_THAT(Message(operations_.MoveDatabase({.number = 5}, "7002")),
              HasSubstr("moving database 5 was aborted"));
  ASSERT_EQ(operations_.MoveDatabase({.number = 5}, "7002"), absl::OkStatus());
  EXPECT_EQ(OwnerOf(5), TestShard(3));
  EXPECT_EQ(last_.databases_done, 1);
  EXPECT_EQ(last_.slots_done, 0);
}

TEST_F(DatabaseOperationsTest, AMoveToTheOwnerCancelsTheMoveThatIsUnderWay) {
  Create(5, 1);
  const slots::SlotSet slot = control_.Shard(TestShard(1)).slots.WholeSlots();
  const std::string id = control_.StartMove(TestShard(1), TestShard(2), slot, {}).value();
  ASSERT_EQ(operations_.MoveDatabase({.number = 5}, "7000"), absl::OkStatus());
  EXPECT_EQ(control_.moves_[id].stage, MoveStage::kAborted);
}

TEST_F(DatabaseOperationsTest, ReshardLeavesDatabasesWhereTheyAre) {
  Create(1, 2);
  ASSERT_EQ(operations_.Reshard("7000", 8192, {"7001"}, /*dry_run=*/false), absl::OkStatus());
  EXPECT_EQ(OwnerOf(1), TestShard(2));
  EXPECT_TRUE(absl::IsInvalidArgument(operations_.Reshard("7000", 1, {"7001"}, false)));
}

TEST_F(DatabaseOperationsTest, AShardGetsItsDatabaseBeforeItLosesItsLastHashSlot) {
  Create(1, 3, 100 * kGigabyte);
  control_.bytes_per_hash_slot_ = 1'000'000;
  control_.on_move = [&] { EXPECT_FALSE(control_.Shard(TestShard(1)).slots.empty()); };
  ASSERT_EQ(operations_.Rebalance({{"7002", 0}}, kEvenPercent, false), absl::OkStatus());
  EXPECT_EQ(control_.Shard(TestShard(1)).slots.ToString(), "16384");
  EXPECT_EQ(last_.text, "moved 8192 slots and 1 whole database");
}

TEST_F(DatabaseOperationsTest, RemovingANodeMovesItsDatabasesEvenIfItHasNoHashSlots) {
  Create(1, 3, kGigabyte);
  Create(2, 3, kGigabyte);
  ASSERT_EQ(operations_.RemoveNode("7002"), absl::OkStatus());
  EXPECT_EQ(OwnerOf(1), TestShard(1));
  EXPECT_EQ(OwnerOf(2), TestShard(2));
}

TEST_F(DatabaseOperationsTest, ADrainAlsoMovesADatabaseThatIsCreatedMeanwhile) {
  Create(1, 3);
  control_.on_move = [&] {
    if (control_.moves_.empty()) Create(2, 3);
  };
  ASSERT_EQ(operations_.Drain("7002"), absl::OkStatus());
  EXPECT_NE(OwnerOf(2), TestShard(3));
}

TEST_F(DatabaseOperationsTest, ADrainEndsIfNewDatabasesKeepArriving) {
  uint32_t number = 0;
  control_.on_move = [&] { Create(++number, 3); };
  control_.on_move();
  EXPECT_THAT(Message(operations_.Drain("7002")), HasSubstr("has gained 1 whole database"));
}

TEST_F(DatabaseOperationsTest, ADeadShardWithOnlyDatabasesIsNotGivenUpSilently) {
  Create(1, 3);
  control_.health_[TestNode(3)] = NodeHealth::kFailed;
  EXPECT_THAT(Message(operations_.RemoveNode("7002")),
              HasSubstr("3000 keys in 1 whole database, and no replica"));
}

}  // namespace
}  // namespace slotmesh::admin
