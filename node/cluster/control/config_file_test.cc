#include "node/cluster/control/config_file.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gossip/sim/disk.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/testing/ids.h"
#include "slots/base/strings.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {
namespace {

class ConfigFileTest : public testing::Test {
 protected:
  static constexpr char kName[] = "nodes.conf.shared";

  void SetUp() override { ASSERT_EQ(Reopen(), absl::OkStatus()); }

  absl::Status Reopen() {
    folder_ = std::make_unique<ledger::SimLogDisk>(*disk_);
    absl::StatusOr<std::unique_ptr<ConfigFile>> file = ConfigFile::Open(*folder_, kName);
    if (!file.ok()) return file.status();
    file_ = *std::move(file);
    return absl::OkStatus();
  }

  // An encoded change that sets one user in the current state.
  std::string Setting(const std::string& user, const std::string& rules) const {
    return Encode(ConfigChange{.parent = file_->config()->digest(),
                               .written = {{{ConfigKind::kUser, user}, rules}}});
  }

  absl::Status Reach(const ledger::ConfigDigest& digest) {
    return file_->Reach(digest, {test_ids::IdOf<slots::LogId>('l'), 1, ++sequence_});
  }

  absl::Status Decide(const std::string& change) {
    const absl::Status staged = file_->Stage(change);
    return staged.ok() ? Reach(LibraryDigestOf(change)) : staged;
  }

  std::unique_ptr<sim::SimDisk> disk_ = std::make_unique<sim::SimDisk>(sim::Random(1));
  std::unique_ptr<ledger::SimLogDisk> folder_;
  std::unique_ptr<ConfigFile> file_;
  uint64_t sequence_ = 0;
};

TEST_F(ConfigFileTest, ThereIsNoFileUntilSomethingIsShared) {
  EXPECT_THAT(disk_->List(), testing::IsEmpty());
  EXPECT_TRUE(absl::IsInvalidArgument(file_->Stage("not a change")));
  EXPECT_THAT(disk_->List(), testing::IsEmpty());
}

TEST_F(ConfigFileTest, AStagedChangeSurvivesACrashAndHasNoEffectUntilItIsReached) {
  const std::string winner = Setting("app", "on");
  const std::string loser = Setting("app", "off");
  ASSERT_TRUE(file_->Stage(winner).ok() && file_->Stage(loser).ok() && file_->Sync().ok());
  disk_->Crash();
  ASSERT_EQ(Reopen(), absl::OkStatus());
  EXPECT_TRUE(file_->config()->empty());
  ASSERT_EQ(Reach(LibraryDigestOf(winner)), absl::OkStatus());
  EXPECT_EQ(file_->config()->Find(ConfigKind::kUser, "app")->value, "on");
  EXPECT_FALSE(file_->CanReach(LibraryDigestOf(loser)));
}

TEST_F(ConfigFileTest, OnlyTheNewestStagedChangesAreKept) {
  for (size_t i = 0; i <= ConfigFile::kStagedMax; ++i) {
    ASSERT_EQ(file_->Stage(Setting("app", StrCat(i))), absl::OkStatus());
  }
  EXPECT_FALSE(file_->CanReach(LibraryDigestOf(Setting("app", "0"))));
  EXPECT_TRUE(file_->CanReach(LibraryDigestOf(Setting("app", "1"))));
}

TEST_F(ConfigFileTest, ItKnowsRecentChangesAndDoesNotGrowWithOldOnes) {
  std::vector<ledger::ConfigDigest> digests;
  for (size_t i = 0; i < 3 * ConfigFile::kRecentMax; ++i) {
    ASSERT_EQ(Decide(Setting("app", StrCat(i))), absl::OkStatus());
    digests.push_back(file_->config()->digest());
  }
  EXPECT_THAT(file_->ChangesSince(digests[digests.size() - 3]),
              testing::Optional(testing::SizeIs(2)));
  EXPECT_EQ(file_->ChangesSince(digests[0]), std::nullopt);
  EXPECT_LT(disk_->used_bytes(), 128 * ConfigFile::kFramesMax);
}

TEST_F(ConfigFileTest, ClearingLeavesNoPasswordBehind) {
  ASSERT_EQ(Decide(Setting("app", "#hash")), absl::OkStatus());
  ASSERT_EQ(Reach({}), absl::OkStatus());
  EXPECT_THAT(disk_->Read(kName).value_or("#hash"), testing::Not(testing::HasSubstr("#hash")));
}

TEST_F(ConfigFileTest, DamageInTheMiddleIsRefusedWithItsPlace) {
  ASSERT_EQ(Decide(Setting("app", "on")), absl::OkStatus());
  const uint64_t size = disk_->used_bytes();
  ASSERT_EQ(Decide(Setting("app", "off")), absl::OkStatus());
  ASSERT_TRUE(disk_->Corrupt(kName, size + 10));
  const absl::Status status = Reopen();
  EXPECT_TRUE(absl::IsDataLoss(status));
  EXPECT_THAT(std::string(status.message()), testing::HasSubstr(StrCat("at byte ", size)));
}

TEST_F(ConfigFileTest, ACrashAtAnyCallLeavesTheOldStateOrTheNewOne) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(40);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    SCOPED_TRACE(StrCat("seed=", seed));
    sim::Random random(seed);
    disk_ = std::make_unique<sim::SimDisk>(random.Fork(1));
    ASSERT_EQ(Reopen(), absl::OkStatus());
    for (int round = 0; round < 20; ++round) {
      folder_->StopAfter(random.Below(20));
      std::shared_ptr<const SharedConfig> durable;
      do {
        durable = file_->config();
      } while (Decide(Setting(StrCat(random.Below(5)), StrCat(random()))).ok());
      const std::shared_ptr<const SharedConfig> attempted = file_->config();
      disk_->Crash();
      ASSERT_EQ(Reopen(), absl::OkStatus());
      ASSERT_THAT(file_->config()->AsChange(),
                  testing::AnyOf(durable->AsChange(), attempted->AsChange()));
    }
  }
}

}  // namespace
}  // namespace slotmesh::node
