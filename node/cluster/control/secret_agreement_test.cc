// Nodes that agree on a secret, over a network that knows who may ask whom.
#include "node/cluster/control/secret_agreement.h"

#include <algorithm>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class MemoryFile : public SecretFile {
 public:
  absl::StatusOr<AgreedSecret> Load() override { return kept; }
  absl::Status Save(const AgreedSecret& secret) override {
    if (full) return absl::ResourceExhaustedError("no space left");
    kept = secret;
    return absl::OkStatus();
  }
  AgreedSecret kept;
  bool full = false;
};

slots::NodeId IdOfHost(size_t host) {
  return slots::NodeId::FromBytes(std::string(20, static_cast<char>('a' + host)));
}

struct Host {
  MemoryFile file;
  std::unique_ptr<SecretAgreement> agreement;
  int cluster = 0;
  bool up = true;
  bool old = false;      // Knows none of the questions.
  absl::Status refusal;  // If not OK, its answer to all questions.
  bool leads = false;
  bool joining = false;
  bool wanted = true;
  bool bare = false;
  std::string password = "same";
  std::vector<std::string> notes;
  std::vector<std::string> warnings;
  std::vector<absl::Status> hurried;
  uint64_t next_ask = 0;

  const AgreedSecret& secret() const { return file.kept; }
};

class SecretAgreementTest : public testing::Test {
 protected:
  // Host i is a member of clusters[i]; the first of each cluster leads.
  void Make(const std::vector<int>& clusters) {
    hosts_ = std::vector<Host>(clusters.size());
    for (size_t i = 0; i < clusters.size(); ++i) {
      hosts_[i].cluster = clusters[i];
      hosts_[i].leads = std::find(clusters.begin(), clusters.end(), clusters[i]) ==
                        clusters.begin() + static_cast<ptrdiff_t>(i);
      Start(i);
    }
  }
  // A new process: what is in the file is all that it knows.
  void Start(size_t host) {
    hosts_[host].agreement = std::make_unique<SecretAgreement>(
        hosts_[host].file, hosts_[host].file.kept,
        [this] { return StrCat("secret of at least thirty-two bytes ", random_() % 1000000); });
    ++boot_;
    boots_.resize(hosts_.size());
    boots_[host] = boot_;
    ++sequence_;
  }

  SecretAgreement::Own OwnOf(size_t host) {
    const int cluster = hosts_[host].cluster;
    ledger::View& view = views_[host];
    view = {};
    peers_[host].clear();
    view.map.version = {LogOf(cluster), 1, sequence_};
    SecretAgreement::Own own{.self = IdOfHost(host), .log = LogOf(cluster), .view = &view};
    std::vector<slots::NodeId> absent;
    for (size_t i = 0; i < hosts_.size(); ++i) {
      if (hosts_[i].cluster != cluster) continue;
      view.members.push_back({IdOfHost(i), boots_[i]});
      view.map.nodes.emplace_back().id = IdOfHost(i);
      view.map.nodes.back().ip = StrCat(i);
      if (hosts_[i].leads) own.leader = IdOfHost(i);
      if (!detects_failures_) continue;
      view.voters.push_back(IdOfHost(i));
      peers_[host].push_back({IdOfHost(i), BusAddress(InfoOf(i))});
      if (!hosts_[i].up) absent.push_back(IdOfHost(i));
    }
    own.absent = [absent] { return absent; };
    own.peers = peers_[host];
    own.leads = hosts_[host].leads;
    own.bare = hosts_[host].bare && view.members.size() == 1;
    own.joining = hosts_[host].joining;
    own.wanted = hosts_[host].wanted;
    return own;
  }
  static slots::LogId LogOf(int cluster) {
    return slots::LogId::FromBytes(std::string(20, static_cast<char>('A' + cluster)));
  }

  // What the bus does: who is asked for the secret has to have it, and so has who answers.
  bool MayTalk(const Host& from, const Host& to) {
    const bool same = from.secret().secret == to.secret().secret;
    return same || (!from.secret().required && !to.secret().required);
  }

  // `required`: the asker's bus already asked for the secret when it asked.
  absl::StatusOr<std::string> Deliver(size_t from, const SecretAgreement::Ask& ask, bool required) {
    Host& asker = hosts_[from];
    const auto to = static_cast<size_t>(std::stoi(ask.address));
    Host& host = hosts_[to];
    if (!host.up || random_() % 100 < loss_percent_) return absl::UnavailableError("nobody there");
    const bool introduces = ask.method == kAskIntroduce;
    const bool known = MayTalk(asker, host);
    if (!known && !introduces) return absl::UnauthenticatedError("wrong secret");
    if (!host.refusal.ok()) return host.refusal;
    if (host.old) return absl::UnimplementedError("unknown question");
    if (required && (!introduces || detects_failures_)) {
      EXPECT_THAT(ask.payload, Not(HasSubstr(asker.secret().secret)));
    }
    absl::Status disk;
    const bool proven = known || asker.password == host.password;
    auto answer = introduces
                      ? host.agreement->AnswerIntroduction(OwnOf(to), ask.payload, proven, &disk)
                      : host.agreement->AnswerRequest(OwnOf(to), now_, ask.payload,
                                                      ask.method == kAskPinSecret, &disk);
    EXPECT_TRUE(disk.ok() || host.file.full);
    if (random_() % 100 < loss_percent_) return absl::DeadlineExceededError("no answer");
    return answer;
  }

  // Nobody is turned away by a member of its own cluster. Where the cluster does not wait for dead
  // members, no two members require different secrets.
  void Check() {
    for (const Host& a : hosts_) {
      for (const Host& b : hosts_) {
        if (a.cluster != b.cluster || !a.secret().required) continue;
        if (detects_failures_ && !b.secret().required) continue;
        ASSERT_EQ(a.secret().secret, b.secret().secret);
      }
    }
  }

  void StepHost(size_t i) {
    Host& host = hosts_[i];
    if (!host.up || host.old) return;
    SecretAgreement::Output out;
    ASSERT_TRUE(host.agreement->Step(OwnOf(i), now_, &host.next_ask, &out).ok());
    host.notes.insert(host.notes.end(), out.notes.begin(), out.notes.end());
    host.warnings.insert(host.warnings.end(), out.warnings.begin(), out.warnings.end());
    for (const auto& [ticket, status] : out.hurried) host.hurried.push_back(status);
    const bool required = host.secret().required;
    for (const SecretAgreement::Ask& ask : out.asks) {
      const auto answer = Deliver(i, ask, required);
      absl::Status disk;
      // An answer before this one may have brought another secret, which voids open questions.
      (void)host.agreement->OnAnswer(OwnOf(i), now_, ask.ask, answer, &disk);
      EXPECT_TRUE(disk.ok());
      Check();
    }
  }

  void Run(absl::Duration time) {
    for (const absl::Time end = now_ + time; now_ < end; now_ += SecretAgreement::kTick) {
      for (size_t i = 0; i < hosts_.size(); ++i) StepHost(i);
    }
  }

  bool AllRequire() {
    return std::all_of(hosts_.begin(), hosts_.end(),
                       [](const Host& host) { return host.secret().required; });
  }
  bool AnyRequires() {
    return std::any_of(hosts_.begin(), hosts_.end(),
                       [](const Host& host) { return host.secret().required; });
  }
  void Meet(size_t host, size_t other) {
    hosts_[host].agreement->Introduce(BusAddress(InfoOf(other)), {"proof"}, now_);
  }
  static slots::NodeInfo InfoOf(size_t host) {
    slots::NodeInfo info;
    info.ip = StrCat(host);
    return info;
  }
  // As the ledger does it, if they can talk to each other.
  void Join(size_t host, int cluster) {
    for (const Host& other : hosts_) {
      ASSERT_TRUE(other.cluster != cluster || MayTalk(hosts_[host], other));
    }
    hosts_[host].cluster = cluster;
    hosts_[host].leads = false;
    ++sequence_;
  }

  std::vector<Host> hosts_;
  std::map<size_t, ledger::View> views_;
  std::map<size_t, std::vector<KnownPeer>> peers_;
  bool detects_failures_ = false;  // Hosts know which members are down, and where the others are.
  std::vector<slots::BootId> boots_;
  slots::BootId boot_ = 0;
  uint64_t sequence_ = 1;
  uint64_t loss_percent_ = 0;
  std::mt19937_64 random_{1};
  absl::Time now_ = absl::FromUnixSeconds(1'700'000'000);
};

TEST_F(SecretAgreementTest, MembersAskForTheSecretOnceAllHaveItAndNobodyComesOrGoes) {
  Make({0, 0, 0});
  Run(absl::Seconds(8));
  EXPECT_FALSE(AnyRequires());
  Start(2);  // A rolling restart goes on.
  Run(absl::Seconds(8));
  EXPECT_FALSE(AnyRequires());
  Run(absl::Seconds(4));
  EXPECT_TRUE(AllRequire());
  EXPECT_THAT(hosts_[0].notes, testing::ElementsAre(HasSubstr("have agreed on a secret")));
  EXPECT_THAT(hosts_[1].warnings, IsEmpty());
  for (size_t i = 0; i < 3; ++i) Start(i);  // All at once.
  EXPECT_TRUE(AllRequire());
  Run(absl::Minutes(1));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, WithoutAPasswordNothingHappens) {
  Make({0, 0});
  for (Host& host : hosts_) host.wanted = false;
  Run(absl::Minutes(5));
  EXPECT_EQ(hosts_[0].secret(), AgreedSecret());
  EXPECT_EQ(hosts_[1].secret(), AgreedSecret());
}

TEST_F(SecretAgreementTest, OneMemberWithAPasswordIsEnough) {
  Make({0, 0, 0});
  hosts_[0].wanted = hosts_[1].wanted = false;
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, TheClusterWaitsForOldAndSilentMembersAndSaysSo) {
  Make({0, 0, 0});
  hosts_[1].old = true;
  Run(absl::Minutes(5));
  EXPECT_FALSE(AnyRequires());
  ASSERT_EQ(hosts_[0].warnings.size(), 1u);
  EXPECT_THAT(hosts_[0].warnings[0], HasSubstr("The member at 1:0 runs an older version"));
  EXPECT_THAT(hosts_[2].warnings[0], HasSubstr("leader"));

  hosts_[1].old = false;
  hosts_[1].up = false;
  Run(absl::Hours(1));
  EXPECT_FALSE(AnyRequires());
  EXPECT_THAT(hosts_[0].warnings.back(), HasSubstr("The member at 1:0 does not answer"));

  hosts_[1].up = true;
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, AnyMemberThatIsInAHurryClosesTheBusOfAllAtOnce) {
  Make({0, 0, 0});
  hosts_[1].agreement->Hurry(7, now_);
  for (int tick = 0; tick < 8 && hosts_[1].hurried.empty(); ++tick) Run(SecretAgreement::kTick);
  EXPECT_THAT(hosts_[1].hurried, testing::ElementsAre(absl::OkStatus()));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, AHurryThatFailsNamesTheMember) {
  Make({0, 0, 0});
  hosts_[2].up = false;
  hosts_[0].agreement->Hurry(7, now_);
  Run(SecretAgreement::kHurryFor + absl::Seconds(1));
  hosts_[2].up = hosts_[2].old = true;
  hosts_[0].agreement->Hurry(8, now_);
  Run(absl::Seconds(1));
  EXPECT_THAT(
      hosts_[0].hurried,
      testing::ElementsAre(
          absl::DeadlineExceededError("The member at 2:0 does not answer."),
          absl::UnimplementedError("The member at 2:0 runs an older version of slotmesh.")));
}

TEST_F(SecretAgreementTest, AHurryInAClosedClusterWaitsNeitherForSilentNorForOldMembers) {
  Make({0, 0, 0, 0});
  Run(absl::Seconds(12));
  hosts_[2].up = false;
  hosts_[3].old = true;
  hosts_[1].agreement->Hurry(7, now_);
  Run(absl::Seconds(1));
  EXPECT_THAT(hosts_[1].hurried, testing::ElementsAre(absl::OkStatus()));
}

TEST_F(SecretAgreementTest, OnlyTheCodeOfARefusalDecidesWhetherAHurryWaits) {
  Make({0, 0, 0});
  Run(absl::Seconds(12));
  hosts_[2].refusal = absl::AbortedError(kSecretIsConfigured);
  hosts_[1].agreement->Hurry(7, now_);
  Run(absl::Seconds(1));
  EXPECT_TRUE(hosts_[1].hurried.empty());
  hosts_[2].refusal = absl::FailedPreconditionError("in other words");
  Run(absl::Seconds(1));
  EXPECT_THAT(hosts_[1].hurried, testing::ElementsAre(absl::OkStatus()));
}

TEST_F(SecretAgreementTest, ADeadMemberDoesNotKeepTheBusOpenAndFetchesTheSecretWithAPassword) {
  detects_failures_ = true;
  Make({0, 0, 0});
  hosts_[2].up = false;
  Run(absl::Seconds(12));
  EXPECT_TRUE(hosts_[0].secret().required && hosts_[1].secret().required);
  EXPECT_THAT(hosts_[0].warnings, testing::ElementsAre(HasSubstr("The member at 2:0 is down")));
  hosts_[2].up = true;
  hosts_[2].password = "another";
  Run(absl::Seconds(30));
  EXPECT_EQ(hosts_[2].secret(), AgreedSecret());
  EXPECT_THAT(hosts_[2].notes, testing::ElementsAre(HasSubstr("Send CLUSTER MEET")));
  hosts_[2].password = "same";
  Run(absl::Seconds(7));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, ARestartedMemberWithoutAViewTakesTheSecretOnlyFromItsOwnCluster) {
  Make({0, 0, 0});
  const SecretAgreement::Own own = OwnOf(2);
  views_[2] = {};
  const auto introduce = [&](int cluster, const AgreedSecret& secret) {
    const std::string payload = Encode(Introduction{.log = LogOf(cluster), .secret = secret});
    absl::Status disk;
    return hosts_[2].agreement->AnswerIntroduction(own, payload, /*proven=*/true, &disk).status();
  };
  const AgreedSecret agreed{std::string(32, 'b'), true};
  EXPECT_TRUE(absl::IsUnavailable(introduce(1, agreed)));
  EXPECT_EQ(hosts_[2].secret(), AgreedSecret());
  EXPECT_EQ(introduce(0, agreed), absl::OkStatus());
  EXPECT_TRUE(absl::IsUnavailable(introduce(0, {std::string(32, 'a'), true})));
  EXPECT_EQ(hosts_[2].secret(), agreed);
}

TEST_F(SecretAgreementTest, AReturningMemberCannotReplaceASecretThatADeadOneRequires) {
  detects_failures_ = true;
  Make({0, 0, 0});
  hosts_[2].file.kept = {std::string(32, 'a'), false};  // Smaller than any that the test makes.
  hosts_[2].up = false;
  Start(2);
  while (!hosts_[0].secret().required) Run(SecretAgreement::kTick);
  ASSERT_FALSE(hosts_[1].secret().required);
  hosts_[0].up = hosts_[0].leads = false;
  hosts_[2].up = hosts_[2].leads = true;
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, AMemberThatWasAwayAtTheLastStepIsTold) {
  Make({0, 0, 0});
  Run(SecretAgreement::kQuiet + 2 * SecretAgreement::kTick);
  hosts_[2].file.kept.required = false;
  Start(2);
  hosts_[0].leads = false;
  hosts_[1].leads = true;
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, AFullDiskOnlyDelaysTheAgreement) {
  Make({0, 0});
  hosts_[1].file.full = true;
  Run(absl::Minutes(2));
  EXPECT_FALSE(AnyRequires());
  EXPECT_THAT(hosts_[0].warnings.back(), HasSubstr("no space left"));
  hosts_[1].file.full = false;
  Run(absl::Seconds(30));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, NodeAloneMakesASecretOfItsOwnAndOpensWhenItIsEmpty) {
  Make({0});
  hosts_[0].file.kept = {"a secret that somebody may have given to it", false};
  Start(0);
  Run(absl::Seconds(12));
  EXPECT_TRUE(AllRequire());
  EXPECT_THAT(hosts_[0].secret().secret, Not(HasSubstr("somebody")));
  hosts_[0].bare = true;
  Run(absl::Seconds(12));
  EXPECT_FALSE(AnyRequires());
}

TEST_F(SecretAgreementTest, AMemberGivesTheSecretToWhomItMeets) {
  Make({0, 0, 1});
  hosts_[2].bare = true;
  hosts_[2].password = "another";
  Run(absl::Seconds(12));
  Meet(0, 2);
  Run(absl::Seconds(2));
  Join(2, 0);
  Run(absl::Seconds(12));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, WhoMeetsAMemberNeedsAPassword) {
  Make({0, 0, 1, 2});
  hosts_[2].bare = true;
  hosts_[3].password = "another";
  Run(absl::Seconds(12));
  Meet(2, 1);
  Meet(3, 1);
  Run(absl::Seconds(4));
  EXPECT_FALSE(MayTalk(hosts_[3], hosts_[1]));
  EXPECT_THAT(hosts_[3].notes.back(), HasSubstr("asks for its cluster's secret"));
  Join(2, 0);
  Run(absl::Seconds(12));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, NodesAloneThatMeetInARingEndWithOneSecret) {
  Make({0, 1, 2});
  Run(absl::Seconds(12));
  EXPECT_TRUE(AllRequire());
  for (size_t i = 0; i < 3; ++i) Meet(i, (i + 1) % 3);
  Run(absl::Seconds(5));
  Join(1, 0);
  Join(2, 0);
  Run(absl::Seconds(1));
  EXPECT_TRUE(AllRequire());
}

TEST_F(SecretAgreementTest, NodeAloneOpensForAnOldOneAndForAnOpenCluster) {
  Make({0, 1, 2, 2});
  hosts_[1].old = hosts_[3].old = true;
  Run(absl::Seconds(12));
  ASSERT_TRUE(hosts_[0].secret().required);
  hosts_[0].joining = true;
  Meet(0, 1);
  Run(absl::Seconds(1));
  EXPECT_FALSE(hosts_[0].secret().required);
  hosts_[0].joining = false;  // It gave up.
  Run(absl::Seconds(12));
  ASSERT_TRUE(hosts_[0].secret().required);
  hosts_[0].joining = true;
  Meet(0, 2);
  Run(absl::Seconds(1));
  Join(0, 2);
}

TEST_F(SecretAgreementTest, TwoClustersWithSecretsCannotJoinAndSayWhy) {
  Make({0, 0, 1, 1});
  Run(absl::Seconds(12));
  Meet(0, 2);
  Run(absl::Seconds(5));
  EXPECT_THAT(hosts_[0].notes.back(), HasSubstr("the same cluster-secret"));
  EXPECT_TRUE(AllRequire());
}

// Leaders change, messages are lost, processes restart, two nodes believe to lead: Check() holds
// after each message, and in the end all ask for one secret.
class SecretAgreementSim : public SecretAgreementTest, public testing::WithParamInterface<int> {
 protected:
  void RunFaults();
};

void SecretAgreementSim::RunFaults() {
  SCOPED_TRACE(testing::Message() << "seed=" << GetParam());
  random_.seed(static_cast<uint64_t>(GetParam()));
  Make({0, 0, 0, 0, 0});
  loss_percent_ = 20;
  for (int round = 0; round < 60; ++round) {
    Host& host = hosts_[random_() % hosts_.size()];
    switch (random_() % 4) {
      case 0:
        host.leads = !host.leads;
        break;
      case 1:
        host.up = !host.up;
        break;
      case 2:
        host.wanted = !host.wanted;
        break;
      default:
        if (random_() % 4 == 0) Start(random_() % hosts_.size());
        break;
    }
    Run(absl::Milliseconds(random_() % 8000));
    if (HasFatalFailure()) return;
  }
  loss_percent_ = 0;
  for (Host& host : hosts_) {
    host.up = host.wanted = true;
    host.leads = &host == &hosts_[2];
  }
  Run(absl::Minutes(1));
  EXPECT_TRUE(AllRequire());
}

TEST_P(SecretAgreementSim, NoMemberIsEverTurnedAway) { RunFaults(); }

TEST_P(SecretAgreementSim, MembersThatSkipTheDeadNeverRequireDifferentSecrets) {
  detects_failures_ = true;
  RunFaults();
}
INSTANTIATE_TEST_SUITE_P(Seeds, SecretAgreementSim, testing::Range(0, 200));

TEST_F(SecretAgreementTest, MalformedAndForeignRequestsAreRefused) {
  Make({0, 1});
  absl::Status disk;
  SecretAgreement& agreement = *hosts_[0].agreement;
  EXPECT_FALSE(agreement.AnswerRequest(OwnOf(0), now_, "x", false, &disk).ok());
  EXPECT_FALSE(agreement.AnswerIntroduction(OwnOf(0), "x", true, &disk).ok());
  const std::string secret(32, 's');
  for (const SecretRequest& bad :
       {SecretRequest{.log = LogOf(0), .secret = "short"}, {.log = LogOf(1), .secret = secret}}) {
    EXPECT_FALSE(agreement.AnswerRequest(OwnOf(0), now_, Encode(bad), false, &disk).ok());
  }
  const std::string foreign = Encode(SecretRequest{.log = LogOf(1)});
  EXPECT_EQ(agreement.AnswerRequest(OwnOf(0), now_, foreign, false, &disk).status().code(),
            absl::StatusCode::kAborted);
  const Introduction empty{.log = LogOf(1), .secret = {"", true}};
  EXPECT_FALSE(agreement.AnswerIntroduction(OwnOf(0), Encode(empty), true, &disk).ok());
  EXPECT_EQ(hosts_[0].secret(), AgreedSecret());
  EXPECT_TRUE(disk.ok());
}

}  // namespace
}  // namespace slotmesh::node
