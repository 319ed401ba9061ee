#include "admin/cli/view/diagnosis.h"

#include <string>
#include <vector>

#include "admin/rpc/wire.h"
#include "admin/view/testing/test_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// Six members that serve. A test damages `asked_`, the view of node 1, and the members' answers.
class DiagnosisTest : public testing::Test {
 protected:
  using Kind = ProbeResult::Kind;

  DiagnosisTest() {
    for (int number = 1; number <= 6; ++number) {
      TestView own(/*replicas=*/true);
      Answer(number, own);
      member(number).probe = {.kind = Kind::kServed, .id = TestNode(number).ToHex()};
      member(number).settings.emplace();
    }
  }

  SurveyedMember& member(int number) { return survey_[TestNode(number).ToHex()]; }
  void Answer(int number, TestView& own) {
    own.view.myself = TestNode(number);
    member(number).status = ToWire(own.Build());
  }
  void Kill(int number) {
    asked_.node(number).health = NodeHealth::kFailed;
    member(number) = {.probe = {.kind = Kind::kUnreachable}};
  }
  wire::SettingsReply& settings(int number) {
    std::optional<wire::SettingsReply>& settings = member(number).settings;
    return settings.has_value() ? *settings : settings.emplace();
  }
  void AddUser(int number, const std::string& name, uint32_t rules, uint32_t passwords) {
    wire::SettingsReply::User& user = *settings(number).add_users();
    user.set_name(name);
    user.set_rules(rules);
    user.set_passwords(passwords);
  }
  void Configure(int number, const std::string& name, const std::string& value) {
    wire::SettingsReply::Directive& directive = *settings(number).add_directives();
    directive.set_name(name);
    directive.set_value(value);
  }

  // Each finding as "state: command".
  std::vector<std::string> Brief() {
    status_ = ToWire(asked_.Build());
    Diagnose(survey_, absl::FromUnixSeconds(100), &status_);
    std::vector<std::string> lines;
    for (const wire::Finding& finding : status_.findings()) {
      lines.push_back(
          StrCat(finding.state(), finding.command().empty() ? "" : ": ", finding.command()));
    }
    return lines;
  }
  const wire::Finding& First() {
    EXPECT_THAT(Brief(), testing::Not(IsEmpty()));
    return status_.findings().empty() ? wire::Finding::default_instance() : status_.findings(0);
  }

  TestView asked_{/*replicas=*/true};
  Survey survey_;
  wire::ClusterStatus status_;
};

TEST_F(DiagnosisTest, AHealthyClusterHasNoFindings) { EXPECT_THAT(Brief(), IsEmpty()); }

TEST_F(DiagnosisTest, AFailedRequestWithoutACauseIsAnErrorThatSaysWhatFailsWhere) {
  for (const Kind kind : {Kind::kRefused, Kind::kSilent, Kind::kUnreachable, Kind::kLocked}) {
    member(2).probe = {.kind = kind, .request = "a write", .error = "ERR odd"};
    EXPECT_EQ(First().text(), "a write to 127.0.0.1:7001 fails: ERR odd");
    EXPECT_EQ(First().severity(), wire::Finding::ERROR);
    EXPECT_TRUE(HasUnexplainedFailure(status_));
  }
  asked_.report(2).Set(Symptom::kBusyScript);
  EXPECT_THAT(Brief(), ElementsAre("node-busy: slotmesh call 127.0.0.1:7001 SCRIPT KILL"));
  EXPECT_FALSE(HasUnexplainedFailure(status_));
}

TEST_F(DiagnosisTest, ABusyMemberOfAnOlderReleaseIsRecognisedByItsReply) {
  member(2).probe = {.kind = Kind::kRefused, .error = "BUSY You can only call FUNCTION KILL"};
  EXPECT_THAT(Brief(), ElementsAre("node-busy: slotmesh call 127.0.0.1:7001 FUNCTION KILL"));
}

TEST_F(DiagnosisTest, AFailedRequestHasAStartOnlyIfGossipMissesTheMemberToo) {
  member(5) = {.probe = {.kind = Kind::kUnreachable}};
  asked_.node(5).heard_ago = absl::Seconds(3);
  EXPECT_EQ(First().since_unix_ms(), 0);
  asked_.node(5).health = NodeHealth::kSuspected;
  EXPECT_EQ(First().state(), "requests-fail");
  EXPECT_EQ(First().since_unix_ms(), 97'000);
}

TEST_F(DiagnosisTest, ACutBeginsWithAnyMembersEventOrElseWithTheLastContact) {
  for (const int number : {5, 6}) asked_.node(number).health = NodeHealth::kFailed;
  EXPECT_EQ(First().state(), "node-cut-off");
  EXPECT_EQ(First().since_unix_ms(), 0);
  asked_.node(6).heard_ago = absl::Seconds(30);
  EXPECT_EQ(First().since_unix_ms(), 70'000);
  wire::Finding& down = *member(2).status->add_findings();
  down.set_state("node-down");
  down.set_node(TestNode(6).ToHex());
  down.set_since_unix_ms(80'000);
  EXPECT_EQ(First().since_unix_ms(), 80'000);
}

TEST_F(DiagnosisTest, AStrangerOnAMembersClientPortIsAnError) {
  member(2).probe.id = "";
  EXPECT_EQ(First().text(), "another server answers at 127.0.0.1:7001");
}

TEST_F(DiagnosisTest, AToolWithoutAPasswordBlamesNoMember) {
  for (auto& [id, answers] : survey_) answers.probe = {.kind = Kind::kLocked, .error = "NOAUTH"};
  EXPECT_THAT(Brief(), IsEmpty());
}

TEST_F(DiagnosisTest, AToolBehindAPortForwardingGetsOneWarning) {
  for (int number = 2; number <= 6; ++number) member(number) = {.probe = {Kind::kUnreachable}};
  EXPECT_THAT(Brief(), ElementsAre("requests-fail"));
  EXPECT_EQ(First().severity(), wire::Finding::WARNING);
}

TEST_F(DiagnosisTest, AMembersOwnFindingsCountBeforeGossipHasBroughtThem) {
  TestView own(/*replicas=*/true);
  own.report(2).Set(Symptom::kClientsFull);
  Answer(2, own);
  const auto once =
      ElementsAre("clients-full: slotmesh unblock 127.0.0.1:7001 --node 127.0.0.1:7000");
  EXPECT_THAT(Brief(), once);
  asked_.report(2).Set(Symptom::kClientsFull);
  EXPECT_THAT(Brief(), once);
}

TEST_F(DiagnosisTest, AMemberThatTakesTheClusterForDownIsAnErrorWithoutItsAdvice) {
  TestView own(/*replicas=*/true);
  own.view.ok = false;
  for (const int number : {1, 2, 3}) own.node(number).health = NodeHealth::kFailed;
  Answer(5, own);
  EXPECT_THAT(Brief(), ElementsAre("not-serving: slotmesh logs --node 127.0.0.1:7004"));
  EXPECT_THAT(First().text(), HasSubstr("reaches 2 of 5 voters"));
}

TEST_F(DiagnosisTest, AFailedMemberThatRunsIsNotToBeStartedOrRemoved) {
  asked_.node(6).health = NodeHealth::kFailed;
  EXPECT_THAT(Brief(), ElementsAre("node-cut-off: slotmesh logs --node 127.0.0.1:7005"));
  Kill(6);
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-down: slotmesh remove-node")));
}

TEST_F(DiagnosisTest, ANewMemberThatNeverGotTheMapIsCutOffButHoldsNothingBack) {
  asked_.node(6).health = NodeHealth::kFailed;
  TestView own(/*replicas=*/true);
  own.map.version.log = slots::LogId::FromBytes(std::string(20, 'x'));
  own.report(6).keys = 0;
  Answer(6, own);
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-cut-off")));
  Kill(3);
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-cut-off"), HasSubstr("--accept-data-loss")));
}

TEST_F(DiagnosisTest, AShardIsNotGivenUpWhileOneOfItsNodesShowsAnySignOfLife) {
  const std::vector<SurveyedMember> signs = {
      member(6),
      {.status = absl::UnauthenticatedError("wrong cluster secret")},
      {.probe = {.kind = Kind::kServed, .id = TestNode(6).ToHex()}},
      {.probe = {.kind = Kind::kRefused, .error = "BUSY"}},
      {.probe = {.kind = Kind::kLocked}}};
  Kill(3);
  Kill(6);
  EXPECT_THAT(First().command(), HasSubstr("--accept-data-loss"));
  for (const SurveyedMember& sign : signs) {
    member(6) = sign;
    EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-cut-off"), "shard-down"));
  }
  member(6) = {.status = absl::UnauthenticatedError(""), .probe = {.id = TestNode(7).ToHex()}};
  EXPECT_THAT(First().command(), HasSubstr("--accept-data-loss")) << "a new node has its address";
}

TEST_F(DiagnosisTest, AnOlderReplicaIsNotPromotedWhileItsPrimaryRuns) {
  asked_.node(3).health = NodeHealth::kFailed;
  asked_.node(6).replication_offset = 0;
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-cut-off"), "failover-pending"));
  Kill(3);
  EXPECT_THAT(First().command(), HasSubstr("--force --accept-data-loss"));
}

TEST_F(DiagnosisTest, RecoveryIsAdvisedOnlyIfNoUnheardMemberRuns) {
  asked_.view.ok = false;
  for (int number = 2; number <= 6; ++number) Kill(number);
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("recover-quorum")));
  member(4).status = absl::UnauthenticatedError("wrong cluster secret");
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("node-cut-off"), "majority-away"));
  EXPECT_THAT(First().text(), HasSubstr("wrong cluster secret"));
}

TEST_F(DiagnosisTest, RecoveryIsNotAdvisedWhileAHeardMemberHasTheMajority) {
  for (int number = 2; number <= 5; ++number) Kill(number);
  EXPECT_THAT(Brief(), ElementsAre("majority-away"));
}

TEST_F(DiagnosisTest, MembersThatHaveLostTheirLedgerDoNotPreventARecovery) {
  asked_.view.remembered = true;
  for (int number = 2; number <= 6; ++number) {
    TestView own(/*replicas=*/true);
    own.view.ledger.missing = true;
    Answer(number, own);
    asked_.node(number).health = NodeHealth::kUnreachable;
  }
  EXPECT_THAT(Brief(), ElementsAre(HasSubstr("majority-away: slotmesh recover-quorum")));
}

TEST_F(DiagnosisTest, UsersAreComparedByPresenceRulesAndPasswords) {
  for (int number = 1; number <= 6; ++number) {
    if (number <= 3) AddUser(number, "app", 1, 1);
    AddUser(number, "other-password", 1, number == 5 ? 3 : 1);
    AddUser(number, "other-rules", number == 1 ? 3 : 1, 1);
    AddUser(number, "same", 1, number == 2 ? 0 : 1);
  }
  ASSERT_EQ(Brief().size(), 3u);
  EXPECT_EQ(status_.findings(0).text(),
            "the user 'app' is missing on 127.0.0.1:7003, 127.0.0.1:7004 and 127.0.0.1:7005");
  EXPECT_THAT(status_.findings(1).text(), HasSubstr("other passwords on 127.0.0.1:7004 than"));
  EXPECT_THAT(status_.findings(2).text(), HasSubstr("other rules on 127.0.0.1:7000 than"));
}

TEST_F(DiagnosisTest, UserFindingsAreBoundedAndPrintable) {
  for (int i = 0; i < 50; ++i) AddUser(1, StrCat("\x1b[2J", i), 1, 1);
  EXPECT_EQ(Brief().size(), 10u);
  EXPECT_EQ(status_.findings(0).SerializeAsString().find("\x1b["), std::string::npos);
}

TEST_F(DiagnosisTest, AModuleThatIsMissingOrOlderSomewhereIsAWarning) {
  const auto load = [this](int number, int version) {
    wire::Module& module = *member(number).modules.emplace().add_modules();
    module.set_name("graph");
    module.set_version(version);
  };
  for (int number = 1; number <= 5; ++number) load(number, 2);
  EXPECT_THAT(Brief(), IsEmpty()) << "a member that has not answered is not blamed";
  member(6).modules.emplace();
  EXPECT_THAT(Brief(), ElementsAre("modules-differ: slotmesh modules --node 127.0.0.1:7000"));
  EXPECT_EQ(First().text(), "the module 'graph' is missing on 127.0.0.1:7005");
  load(6, 1);
  EXPECT_THAT(First().text(), HasSubstr("is older on 127.0.0.1:7005 than on"));
  load(6, 2);
  EXPECT_THAT(Brief(), IsEmpty());
}

TEST_F(DiagnosisTest, AReplicaIsComparedWithItsOwnPrimary) {
  for (int number = 1; number <= 6; ++number) {
    Configure(number, "appendonly", number == 5 || number % 3 == 0 ? "no" : "yes");
    Configure(number, "maxmemory", number == 5 ? "1000" : number == 4 ? "9500" : "10000");
  }
  EXPECT_THAT(Brief(), ElementsAre("settings-differ: slotmesh call 127.0.0.1:7004 CONFIG SET "
                                   "appendonly yes maxmemory 10000"));
  Configure(6, "appendonly", "yes");
  EXPECT_EQ(Brief().at(1), "settings-differ") << "no command turns persistence off";
}

}  // namespace
}  // namespace slotmesh::admin
