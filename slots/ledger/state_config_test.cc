#include <algorithm>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/ledger/map_codec.h"
#include "slots/ledger/protocol_in_use.h"
#include "slots/ledger/required_modules.h"
#include "slots/ledger/testing/state_fixture.h"

namespace slotmesh::ledger::testing {
namespace {

using ::testing::HasSubstr;

class StateConfigTest : public StateTest {
 protected:
  static ConfigDigest Digest(uint64_t n) { return IdOf<ConfigDigest>(n); }

  // The nodes in `having` report version 2 of the required module, and the others no module.
  void RequireSearch(const std::vector<uint64_t>& having) {
    Must(ModuleRequired{{"search", 2}});
    for (uint64_t n = 1; n <= 3; ++n) {
      ModulesReported report{.member = {Node(n), kBoot}};
      if (std::ranges::contains(having, n)) report.modules = {{"search", 2}};
      Must(report);
    }
  }

  PrimaryChanged PromotionOfNode2() {
    const slots::ShardInfo& shard = ShardOf(1);
    return {Shard(1), shard.epoch, shard.in_sync_version, {Node(2), kBoot}, {{Node(2), kBoot}}};
  }
};

TEST_F(StateConfigTest, OfTwoChangesToOneStateOnlyTheFirstIsDecided) {
  Form();
  Must(ConfigChanged{{}, Digest(1)});
  Must(ConfigChanged{Digest(1), Digest(2)});
  Refused(ConfigChanged{Digest(1), Digest(3)}, Refusal::kConflict);
  EXPECT_EQ(state_.view().config.digest, Digest(2));
}

TEST_F(StateConfigTest, AViewNeedsTheNewProtocolOnlyWhileSomethingIsShared) {
  Form();
  const char encoding = EncodeView(state_.view())[0];
  Must(ConfigChanged{{}, Digest(1)});
  RequireSearch({1});
  EXPECT_EQ(ProtocolInUse(state_.view()), kSharedConfigSince);
  EXPECT_EQ(DecodeView(EncodeView(state_.view())).value_or(View()), state_.view());
  Must(ConfigChanged{Digest(1), {}});
  EXPECT_EQ(ProtocolInUse(state_.view()), kSharedConfigSince);
  Must(ModuleRequired{{"search"}, /*released=*/true});
  EXPECT_EQ(ProtocolInUse(state_.view()), 0u);
  EXPECT_EQ(EncodeView(state_.view())[0], encoding);
}

TEST_F(StateConfigTest, AClusterThatSharesSomethingIsNotJoinedIntoAnother) {
  Form();
  Must(ConfigChanged{{}, Digest(1)});
  EXPECT_THAT(
      Refused(LogSealed{Log(2), absl::FromUnixSeconds(1), false, {"a:1"}}, Refusal::kConflict),
      HasSubstr("config clear"));
}

TEST_F(StateConfigTest, APrimaryWithoutTheModuleGetsNoSlotsButMayGiveThemAway) {
  Form();
  RequireSearch({1, 2});
  const slots::SlotSet free = slots::SlotSet::Of(300, 309);
  EXPECT_THAT(Refused(SlotsAssigned{Shard(2), ShardOf(2).epoch, free}, Refusal::kConflict),
              HasSubstr("lacks the required module 'search' (version 2 or later)"));
  Refused(MoveOf10To19(), Refusal::kConflict);
  Refused(SlotOpened{5, Shard(2), ShardOf(2).epoch, {}, Node(1)}, Refusal::kConflict);
  Refused(DatabaseCreated{{"", 0}, {}, Shard(2)}, Refusal::kConflict);
  Refused(SlotsReassigned{slots::SlotSet::Of(5, 5), Shard(1), ShardOf(1).epoch, Shard(2),
                          ShardOf(2).epoch},
          Refusal::kConflict);
  Must(MovePlanned{Plan(2), slots::SlotSet::Of(100, 199), Side(2), Side(1)});
}

TEST_F(StateConfigTest, AMoveDoesNotCommitOnceItsTargetIsKnownToLackTheModule) {
  Form();
  const MovePlanned plan = MoveOf10To19();
  Must(plan);
  RequireSearch({1, 2});
  Refused(CommitOf(plan), Refusal::kConflict);
}

TEST_F(StateConfigTest, AReplicaWithoutTheModuleIsNeitherPromotedNorAddedToTheSet) {
  Form();
  RequireSearch({1, 3});
  Refused(PromotionOfNode2(), Refusal::kConflict);
  const NodeBoot primary{Node(1), kBoot};
  Must(InSyncChanged{Shard(1), ShardOf(1).epoch, ShardOf(1).in_sync_version, {primary}});
  const InSyncChanged both{
      Shard(1), ShardOf(1).epoch, ShardOf(1).in_sync_version, {primary, {Node(2), kBoot}}};
  Refused(both, Refusal::kConflict);
  Must(ModulesReported{{Node(2), kBoot}, {{"search", 1}}});
  Refused(both, Refusal::kConflict);
  Must(ModulesReported{{Node(2), kBoot}, {{"search", 3}}});
  Must(both);
  Must(PromotionOfNode2());
}

TEST_F(StateConfigTest, AReportCountsOnlyForTheProcessThatMadeIt) {
  Form();
  RequireSearch({1, 2, 3});
  Restart(2);
  EXPECT_FALSE(HasRequiredModules(state_.view(), Node(2)));
  EXPECT_THAT(LackedModules(state_.view(), Node(2)), ::testing::IsEmpty());
  EXPECT_FALSE(Do(ModulesReported{{Node(2), kBoot}, {{"search", 2}}}).ok());
  Must(ModulesReported{{Node(2), kNewBoot}, {{"search", 2}}});
  EXPECT_TRUE(HasRequiredModules(state_.view(), Node(2)));
}

TEST_F(StateConfigTest, RequirementsAreBounded) {
  Form();
  Refused(ModuleRequired{{""}}, Refusal::kInvalid);
  Refused(ModuleRequired{{"unknown"}, /*released=*/true}, Refusal::kInvalid);
  for (size_t i = 0; i < kModulesMax; ++i) Must(ModuleRequired{{std::to_string(i)}});
  Refused(ModuleRequired{{"one more"}}, Refusal::kTooMany);
  Refused(ModulesReported{{Node(1), kBoot}, std::vector<ModuleVersion>(kModulesMax + 1)},
          Refusal::kTooMany);
}

}  // namespace
}  // namespace slotmesh::ledger::testing
