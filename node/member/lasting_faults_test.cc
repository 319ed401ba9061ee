#include "node/member/lasting_faults.h"

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <vector>

#include "gtest/gtest.h"
#include "node/engine/script_run.h"
#include "node/member/testing/member_world.h"

namespace slotmesh::node {
namespace {

using admin::Symptom;

// Member 1 is the primary of all slots, and has its cluster files.
class LastingFaultsTest : public testing::Test, protected MemberWorld {
 protected:
  LastingFaultsTest() {
    std::filesystem::create_directory("ledger");
    std::ofstream("nodes.conf.record").close();
  }

  // Ticks before and after the time passes.
  admin::HealthReport After(int64_t millis = kNodeTimeoutMillis) {
    faults_.Tick();
    Advance(millis);
    faults_.Tick();
    admin::HealthReport report;
    faults_.AddTo(&report);
    return report;
  }
  void SetLeaseEnd(int64_t until_ns) { primary_.link.lease().Set(/*tenure=*/0, until_ns); }
  void PauseAll(Pause::Purpose purpose) {
    primary_.engine.pause.Start(purpose, Pause::Kind::kAll, INT64_MAX, primary_.engine.now_ms);
  }

  TestMember& primary_ = AddPrimary(1);
  LastingFaults faults_{primary_.health_sources()};
};

TEST_F(LastingFaultsTest, AHealthyPrimaryHasNone) { EXPECT_EQ(After().symptoms, 0U); }

TEST_F(LastingFaultsTest, AFaultCountsAfterANodeTimeoutWithoutABreak) {
  SetLeaseEnd(0);
  EXPECT_FALSE(After(kNodeTimeoutMillis - 1).Has(Symptom::kNoLease));
  EXPECT_TRUE(After(1).Has(Symptom::kNoLease));
  SetLeaseEnd(INT64_MAX);
  EXPECT_FALSE(After(0).Has(Symptom::kNoLease));
  SetLeaseEnd(0);
  EXPECT_FALSE(After(kNodeTimeoutMillis - 1).Has(Symptom::kNoLease));
}

TEST_F(LastingFaultsTest, ALeaseIsNotMissedByANodeThatLoadsIsBusyOrLacksItsData) {
  SetLeaseEnd(0);
  primary_.engine.loading.active = true;
  EXPECT_FALSE(After().Has(Symptom::kNoLease));
  primary_.engine.loading.active = false;
  ScriptRun run;
  primary_.engine.script = &run;
  EXPECT_FALSE(After().Has(Symptom::kNoLease));
  primary_.engine.script = nullptr;
  primary_.link.EditPictures([](ClusterPicture& picture) { picture.data_missing = true; });
  EXPECT_FALSE(After().Has(Symptom::kNoLease));
}

TEST_F(LastingFaultsTest, AFenceAndAMissingMajorityAreFaults) {
  primary_.state.SetFence(slots::SlotSet::Of(0, 0), Fence::kWrites);
  primary_.link.EditPictures([](ClusterPicture& picture) { picture.has_majority = false; });
  const admin::HealthReport report = After();
  EXPECT_TRUE(report.Has(Symptom::kSlotsFenced));
  EXPECT_TRUE(report.Has(Symptom::kNoMajority));
}

TEST_F(LastingFaultsTest, OnlyAClientsPauseIsAFault) {
  PauseAll(Pause::Purpose::kFailover);
  EXPECT_EQ(After().symptoms, 0U);
  primary_.engine.pause.Lift(Pause::Purpose::kFailover);
  PauseAll(Pause::Purpose::kClients);
  const admin::HealthReport report = After();
  EXPECT_TRUE(report.Has(Symptom::kWritesPaused) && report.Has(Symptom::kAllPaused));
}

TEST_F(LastingFaultsTest, AnRdbFileIsMissedOnlyIfTheNodeHasHadOne) {
  EXPECT_FALSE(After().Has(Symptom::kRdbGone));
  primary_.files.rdb.saves = 1;
  After();
  EXPECT_TRUE(After().Has(Symptom::kRdbGone));
  std::ofstream("dump.rdb").close();
  EXPECT_FALSE(After().Has(Symptom::kRdbGone));
}

TEST_F(LastingFaultsTest, AManifestIsMissedOnlyAfterTheFirstRewrite) {
  primary_.files.aof = {.on = true, .beginning = true};
  EXPECT_FALSE(After().Has(Symptom::kAofGone));
  primary_.files.aof.beginning = false;
  After();
  EXPECT_TRUE(After().Has(Symptom::kAofGone));
}

TEST_F(LastingFaultsTest, ARemovedLedgerFolderIsAFault) {
  std::filesystem::remove("ledger");
  EXPECT_TRUE(After().Has(Symptom::kClusterFilesGone));
}

TEST_F(LastingFaultsTest, OnlyALiveReplicaThatDoesNotAcknowledgeIsSilent) {
  AddReplica(2, 1);
  const std::vector<slots::NodeId> replica = {IdOf(2)};
  EXPECT_EQ(After().silent_replicas, replica);
  Replicate();
  EXPECT_TRUE(After(0).silent_replicas.empty());
  Advance(kNodeTimeoutMillis);
  EXPECT_EQ(After().silent_replicas, replica);
  DeclareDead(2);
  EXPECT_TRUE(After().silent_replicas.empty());
}

TEST_F(LastingFaultsTest, ARestartedReplicaGetsANewNodeTimeoutToConnect) {
  AddReplica(2, 1);
  EXPECT_EQ(After().silent_replicas.size(), 1U);
  Restart(2);
  EXPECT_EQ(After(kNodeTimeoutMillis - 1).silent_replicas.size(), 0U);
  EXPECT_EQ(After(1).silent_replicas.size(), 1U);
}

}  // namespace
}  // namespace slotmesh::node
