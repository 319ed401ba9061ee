#include "admin/operations/eviction_guard.h"

#include "admin/operations/operations.h"
#include "admin/view/testing/fake_control.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// Two caches with 9 MB each and a limit of 10 MB. Slot 0 has 8 MB, and slot 1 the rest.
class TwoCaches : public FakeControl {
 public:
  TwoCaches() : FakeControl(TestMapData({"0-8191", "8192-16383"})) {
    slot_loads_ = {{0, {.keys = 8000, .bytes = 8'000'000}},
                   {1, {.keys = 1000, .bytes = 1'000'000}}};
  }

  absl::StatusOr<DataSizes> SizesOf(const slots::NodeId& node) override {
    if (node == TestNode(2) && second_is_silent) return absl::UnavailableError("silent");
    return DataSizes{.hash_slot_bytes = 9'000'000,
                     .hash_slot_keys = 9000,
                     .counted_bytes = 9'000'000,
                     .limit = {10'000'000, "allkeys-lru"},
                     .own_limit = {8'500'000, "noeviction"}};
  }

  bool second_is_silent = false;
};

class EvictionGuardTest : public testing::Test {
 protected:
  using Kind = node::SharedEdit::Kind;

  std::string RefusalOfMove(slots::Slot first, slots::Slot last) {
    return std::string(Operations(cluster_, environment_)
                           .MoveSlots("7001", slots::SlotSet::Of(first, last))
                           .message());
  }
  std::string RefusalOfEdit(const node::SharedEdit& edit) {
    return std::string(EvictionGuard(cluster_, environment_).CheckEdits({edit}).message());
  }

  TwoCaches cluster_;
  absl::Time now_;
  std::string reported_;
  OperationEnvironment environment_{
      .now = [this] { return now_; },
      .sleep = [this](absl::Duration time) { now_ += time; },
      .cancelled = [] { return false; },
      .report = [this](const ProgressReport& report) { reported_ += report.text; },
      .forecasts_evictions = true};
};

TEST_F(EvictionGuardTest, AMoveIsJudgedByTheBytesOfItsOwnSlots) {
  EXPECT_THAT(RefusalOfMove(0, 0), testing::HasSubstr("10000 keys (10.0 MB) on 127.0.0.1:7001"));
  EXPECT_TRUE(cluster_.moves_.empty());
  // These keys alone would just fit, but not with the buffer that they leave behind.
  EXPECT_THAT(RefusalOfMove(1, 9000), testing::HasSubstr("about 1000 keys"));
  EXPECT_EQ(RefusalOfMove(2, 9000), "");
  EXPECT_EQ(cluster_.Shard(TestShard(1)).slots.ToString(), "0-1");
}

// The first part of the plan has no keys. The second has those of slot 1000.
TEST(EvictionGuard, Safety62APlanIsJudgedAgainOnceAnotherMoveHasFilledItsTarget) {
  class Caches : public FakeControl {
   public:
    Caches() : FakeControl(TestMapData({"0-8191", "8192-16382", "16383"})) {
      slot_loads_ = {{1000, {.keys = 4000, .bytes = 4'000'000}}};
    }
    absl::StatusOr<DataSizes> SizesOf(const slots::NodeId& node) override {
      const bool is_filled = node == TestNode(2) && Shard(TestShard(2)).slots.Contains(16383);
      const uint64_t bytes = is_filled ? 9'000'000 : 4'000'000;
      return DataSizes{.hash_slot_bytes = bytes,
                       .hash_slot_keys = bytes / 1000,
                       .counted_bytes = bytes,
                       .limit = {12'000'000, "allkeys-lru"}};
    }
  } cluster;
  const auto move_beside = [&](const ProgressReport& report) {
    if (report.slots_done != kSlotsPerMove) return;
    cluster.Shard(TestShard(3)).slots = {};
    cluster.Shard(TestShard(2)).slots.Add(16383);
  };
  Operations operations(cluster, {.now = [] { return absl::UnixEpoch(); },
                                  .sleep = [](absl::Duration) {},
                                  .cancelled = [] { return false; },
                                  .report = move_beside,
                                  .forecasts_evictions = true});
  const absl::Status status = operations.MoveSlots("7001", slots::SlotSet::Of(0, 1023));
  EXPECT_THAT(std::string(status.message()),
              testing::AllOf(testing::HasSubstr("after 512 of 1024"), testing::HasSubstr("evict")));
  EXPECT_TRUE(cluster.Shard(TestShard(1)).slots.Contains(1000));
}

TEST_F(EvictionGuardTest, SlotsThatCannotBeMeasuredCountAsEquallyLarge) {
  cluster_.silent_about_load_ = TestNode(1);
  EXPECT_THAT(RefusalOfMove(4096, 8191), testing::HasSubstr("(6.50 MB)"));
}

TEST_F(EvictionGuardTest, AnAcceptedLossIsStillReported) {
  environment_.accepted = {Loss::kEvictions};
  EXPECT_EQ(RefusalOfMove(0, 0), "");
  EXPECT_THAT(reported_, testing::HasSubstr("warning: this change evicts about 10000 keys"));
}

TEST_F(EvictionGuardTest, AResetIsJudgedByTheNodesOwnValues) {
  EXPECT_THAT(RefusalOfEdit({Kind::kResetSetting, "maxmemory"}),
              testing::HasSubstr("about 1000 keys"));
  EXPECT_EQ(RefusalOfEdit({Kind::kClear}), "");
  EXPECT_THAT(reported_, testing::HasSubstr("OOM"));
  EXPECT_EQ(RefusalOfEdit({Kind::kSetUser, "maxmemory", "8"}), "");
}

TEST_F(EvictionGuardTest, ASilentMemberIsJudgedByGossip) {
  cluster_.second_is_silent = true;
  EXPECT_THAT(RefusalOfEdit({Kind::kSetSetting, "MAXMEMORY", "8"}),
              testing::HasSubstr("2000 on 127.0.0.1:7001"));
}

}  // namespace
}  // namespace slotmesh::admin
