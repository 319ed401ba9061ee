#include "admin/import/restart_guard.h"

#include <optional>
#include <string>

#include "admin/import/testing/fake_source.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

class RestartGuardTest : public testing::Test {
 protected:
  // Returns a guard that has counted 10 keys.
  RestartGuard GuardFor(CopySide::Kind kind, std::optional<int> whole_database = std::nullopt) {
    RestartGuard guard(server_.address, kind, whole_database);
    SetKeyCount(10);
    EXPECT_TRUE(guard.Tick(source_, now_).ok());
    return guard;
  }
  void SetKeyCount(int count) {
    server_.keys.clear();
    for (int i = 0; i < count; ++i) server_.keys[{0, "key" + std::to_string(i)}] = "value";
  }
  void RestartOwner() { server_.owner_info = {{"rdb_last_save_time", "200"}}; }
  absl::Status CheckBatch(RestartGuard& guard) {
    return guard.CheckBatch(source_, now_, /*has_keys=*/true);
  }

  absl::Time now_ = absl::UnixEpoch();
  FakeSourceServer server_{.address = {"source", 1}};
  FakeSource source_{server_, now_};
};

TEST_F(RestartGuardTest, AStandaloneServerMayNotRestartAtAll) {
  RestartGuard guard = GuardFor(CopySide::Kind::kServer);
  EXPECT_TRUE(guard.OnReconnected("first", "first").ok());
  EXPECT_TRUE(absl::IsDataLoss(guard.OnReconnected("first", "second")));
}

TEST_F(RestartGuardTest, ARestartedPrimaryNeedsHalfOfItsKeys) {
  RestartGuard guard = GuardFor(CopySide::Kind::kCluster);
  ASSERT_TRUE(guard.OnReconnected("first", "second").ok());
  SetKeyCount(4);
  EXPECT_TRUE(absl::IsDataLoss(CheckBatch(guard)));
  SetKeyCount(5);
  EXPECT_TRUE(CheckBatch(guard).ok());
  SetKeyCount(0);  // Clients may delete keys of the process that has passed the check.
  EXPECT_TRUE(CheckBatch(guard).ok());
}

TEST_F(RestartGuardTest, ARestartedPrimaryIsJudgedWhenItServesAKeyAndByTheOldCount) {
  RestartGuard guard = GuardFor(CopySide::Kind::kCluster);
  ASSERT_TRUE(guard.OnReconnected("first", "second").ok());
  SetKeyCount(0);
  now_ += absl::Minutes(1);
  EXPECT_TRUE(guard.Tick(source_, now_).ok());
  EXPECT_TRUE(guard.CheckBatch(source_, now_, /*has_keys=*/false).ok());
  EXPECT_TRUE(absl::IsDataLoss(CheckBatch(guard)));
}

TEST_F(RestartGuardTest, AServerThatHidesItsIdIsCheckedAfterEachReconnection) {
  RestartGuard guard = GuardFor(CopySide::Kind::kServer);
  ASSERT_TRUE(guard.OnReconnected("", "").ok());
  SetKeyCount(0);
  EXPECT_TRUE(absl::IsDataLoss(CheckBatch(guard)));
}

TEST_F(RestartGuardTest, AFlushOfAWholeDatabaseIsNoRestart) {
  RestartGuard guard = GuardFor(CopySide::Kind::kWholeDatabases, 0);
  SetKeyCount(0);
  EXPECT_TRUE(guard.OnWholeDatabaseChanged(source_, now_).ok());
  EXPECT_TRUE(CheckBatch(guard).ok());
}

TEST_F(RestartGuardTest, AnOwnerThatRestartsEmptyIsNoticedWithoutAReconnectionOrAReport) {
  RestartGuard guard = GuardFor(CopySide::Kind::kWholeDatabases, 0);
  RestartOwner();
  SetKeyCount(0);
  EXPECT_TRUE(absl::IsDataLoss(CheckBatch(guard)));
}

TEST_F(RestartGuardTest, AFlushAfterAFailoverOfTheOwnerIsNoLoss) {
  RestartGuard guard = GuardFor(CopySide::Kind::kWholeDatabases, 0);
  RestartOwner();
  EXPECT_TRUE(guard.OnWholeDatabaseChanged(source_, now_).ok());
  SetKeyCount(0);
  EXPECT_TRUE(guard.OnWholeDatabaseChanged(source_, now_).ok());
}

}  // namespace
}  // namespace slotmesh::admin
