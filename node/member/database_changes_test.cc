#include "node/member/database_changes.h"

#include <functional>
#include <optional>
#include <utility>

#include "admin/view/health_report.h"
#include "gtest/gtest.h"
#include "node/engine/testing/absent_peers.h"
#include "node/member/testing/member_world.h"

namespace slotmesh::node {
namespace {

// The other members confirm a map when the test calls `confirm`.
struct SlowMembers : AbsentPeers {
  void AwaitMapKnown(slots::MapVersion version, std::function<void()> done) override {
    awaited = version;
    confirm = std::move(done);
  }

  slots::MapVersion awaited;
  std::function<void()> confirm;
};

// Member 1 takes the requests. No slot has an owner at first.
class DatabaseChangesTest : public testing::Test, protected MemberWorld {
 protected:
  // Returns the code of the outcome, or nothing while the change is not done.
  template <typename Change>
  std::optional<absl::StatusCode> Request(Change change) {
    outcome_.reset();
    ChangeDatabase(self_.engine, self_.state, std::move(change),
                   [this](const absl::Status& status) { outcome_ = status.code(); });
    Settle();
    return outcome_;
  }
  void Form() { AddPrimary(2); }

  const slots::DatabaseName name_{"tenant", 0};
  SlowMembers others_;
  TestMember& self_ = AddPrimary(1, {});
  std::optional<absl::StatusCode> outcome_;
};

TEST_F(DatabaseChangesTest, Safety31ALogThatMayStillJoinAnotherGetsNoDatabaseAndNoNamespace) {
  const ledger::DatabaseCreated created{.name = name_, .shard = shard(1).id};
  const ledger::NamespaceChanged changed{.record = {.user = "tenant"}};
  EXPECT_EQ(Request(created), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(Request(changed), absl::StatusCode::kFailedPrecondition);
  Form();
  EXPECT_EQ(Request(created), absl::StatusCode::kOk);
  EXPECT_EQ(Request(changed), absl::StatusCode::kOk);
}

TEST_F(DatabaseChangesTest, AnUnknownEvictionPolicyNeverReachesTheLedger) {
  Form();
  const slots::DatabaseLimit bad{.policy = "lru"};
  const slots::DatabaseLimit good{.policy = "allkeys-lru"};
  EXPECT_EQ(Request(ledger::DatabaseCreated{name_, bad}), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(Request(ledger::DatabaseCreated{name_, good}), absl::StatusCode::kOk);
  const slots::Slot slot = decided().databases.at(0).slot;
  EXPECT_EQ(Request(ledger::DatabaseLimited{slot, name_, bad}), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(Request(ledger::NamespaceChanged{.record = {.user = "tenant", .limit = bad}}),
            absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(decided().databases.at(0).limit, good);
}

TEST_F(DatabaseChangesTest, ADatabaseGoesToTheLivePrimaryThatUsesTheLeastMemory) {
  AddPrimary(2, slots::SlotSet::Of(0, 9));
  AddPrimary(3, slots::SlotSet::Of(10, 19));
  self_.link.EditPictures([](ClusterPicture& picture) {
    picture.peers[0].report = admin::EncodeHealthReport({.version = "1", .memory_bytes = 1U << 30});
  });
  EXPECT_EQ(Request(ledger::DatabaseCreated{.name = {"a", 0}}), absl::StatusCode::kOk);
  EXPECT_EQ(shard(3).slots.WholeSlots().count(), 1);
  DeclareDead(3);
  EXPECT_EQ(Request(ledger::DatabaseCreated{.name = {"b", 0}}), absl::StatusCode::kOk);
  EXPECT_EQ(shard(2).slots.WholeSlots().count(), 1);
  DeclareDead(2);
  EXPECT_EQ(Request(ledger::DatabaseCreated{.name = {"c", 0}}),
            absl::StatusCode::kFailedPrecondition);
}

TEST_F(DatabaseChangesTest, AChangeIsDoneOnceAllMembersKnowTheMapThatContainsIt) {
  Form();
  self_.engine.all_nodes = &others_;
  ASSERT_EQ(Request(ledger::DatabaseCreated{.name = name_}), std::nullopt);
  EXPECT_TRUE(others_.awaited == decided().map.version);
  others_.confirm();
  EXPECT_EQ(outcome_, absl::StatusCode::kOk);
}

TEST_F(DatabaseChangesTest, ARefusalWaitsForNoMember) {
  Form();
  EXPECT_EQ(Request(ledger::DatabaseCreated{.name = name_}), absl::StatusCode::kOk);
  self_.engine.all_nodes = &others_;
  EXPECT_EQ(Request(ledger::DatabaseCreated{.name = name_}), absl::StatusCode::kFailedPrecondition);
}

}  // namespace
}  // namespace slotmesh::node
