// A seeded search over operators' commands on a cluster with faults. e2e/operator_search does the
// same with real processes.
#include <algorithm>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "admin/diagnosis/check.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/member/testing/operator_desk.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Faults strike the shard of node 0. Operators ask nodes 1 and 2.
class OperatorSequence {
 public:
  explicit OperatorSequence(uint64_t seed) : random_(seed) {}

  // Returns the first violation, or an empty text.
  std::string Run() {
    ShapeShard();
    for (int faults = Draw(3); faults > 0; --faults) InjectFault();
    for (int commands = 1 + Draw(2); commands > 0; --commands) {
      if (std::string wrong = RunCommand(); !wrong.empty()) return wrong;
    }
    if (std::string stuck = FollowAdvice(); !stuck.empty()) return stuck;
    std::set<OperatorWorld::Key> missing = world_.MissingKeys();
    // The diagnosis of a removed node advises to import what it retains.
    for (int number = 0; number < world_.size(); ++number) {
      if (world_.IsMember(number) || !world_.Runs(number)) continue;
      std::erase_if(missing,
                    [&](const auto& key) { return world_.node(number).keys.contains(key); });
    }
    return missing.empty() ? "" : "an acknowledged key is lost, although a copy has survived";
  }

  const std::string& story() const { return story_; }

 private:
  using Process = OperatorWorld::Process;
  struct Command {
    std::string line;
    std::function<bool()> has_result = [] { return true; };
  };

  int Draw(int choices) { return static_cast<int>(random_() % choices); }
  int DrawReplica() { return replicas_[Draw(static_cast<int>(replicas_.size()))]; }
  int DrawVictim() { return Draw(2) == 0 ? 0 : DrawReplica(); }
  static std::string At(int number) { return OperatorDesk::AddressOf(number); }
  static std::string IdText(int number) { return machine_sim::NodeOf(number).ToHex(); }
  const slots::ShardInfo* ShardOf(int number) {
    return world_.map().ShardOf(machine_sim::NodeOf(number));
  }

  absl::Status Type(const std::string& line, int asked = 1,
                    const OperatorDesk::BeforeStep& before = nullptr) {
    story_ += line + "\n";
    absl::Status status = desk_.Type(line, asked, before);
    story_ += StrCat("  -> ", status.ToString(), "\n");
    return status;
  }

  void ShapeShard() {
    const int shape = Draw(5);
    if (shape == 1 || shape == 2) {
      replicas_.push_back(world_.AddFreshNode());
      Type(StrCat("slotmesh add-node ", At(replicas_[1]), " --replica-of ", At(0))).IgnoreError();
      world_.node(replicas_[1]).link_is_broken = shape == 2;
      if (shape == 2) story_ += "its link breaks\n";
    }
    if (shape >= 3) Type("slotmesh remove-node " + At(3)).IgnoreError();
    if (shape == 4) {  // The only replica comes from another shard, and waits for its full sync.
      world_.node(4).sync_is_slow = true;
      Type(StrCat("slotmesh call ", At(4), " CLUSTER REPLICATE ", IdText(0))).IgnoreError();
      replicas_ = {4};
    }
    world_.Sleep(absl::Seconds(1));
    world_.Write(0);
  }

  void InjectFault() {
    constexpr const char* kNames[] = {"empty", "freeze", "kill", "lose"};
    const int victim = DrawVictim();
    const int fault = Draw(4);
    story_ += StrCat(kNames[fault], " ", At(victim), "\n");
    fault == 0 ? world_.RestartWithoutFiles(victim)
               : world_.Stop(victim, static_cast<Process>(fault));
    if (Draw(3) > 0) return;
    story_ += "time passes, and a client writes\n";
    world_.Sleep(2 * machine_sim::kNodeTimeout);
    world_.Write(0);
  }

  Command DrawCommand() {
    const int victim = DrawVictim();
    const int replica = DrawReplica();
    const int fresh = world_.AddFreshNode();
    const auto together = [this](int a, int b) {
      return [=, this] { return ShardOf(a) == ShardOf(b) && world_.OfferedOffset(a) > 0; };
    };
    const auto leads = [=, this] {
      return ShardOf(replica)->primary == machine_sim::NodeOf(replica);
    };
    const std::vector<Command> commands = {
        {"remove-node " + At(victim), [=, this] { return !world_.IsMember(victim); }},
        {"remove-node " + At(replica), [=, this] { return !world_.IsMember(replica); }},
        {StrCat("add-node ", At(replica), " --replica-of ", At(1)), together(replica, 1)},
        {StrCat("add-node ", At(fresh), " --replica-of ", At(0)), together(fresh, 0)},
        {"failover " + At(replica), leads},
        {"failover " + At(replica) + " --force", leads},
        {"accept-empty --node " + At(0), [this] { return !world_.PictureOf(0).data_missing; }},
        {"drain " + At(0), [this] { return !world_.Serves(0) || ShardOf(0)->slots.empty(); }},
        {"reshard --slot-range 0 --to " + At(1),
         [this] { return world_.map().Owner(0) == ShardOf(1); }},
        {"rebalance"},
        {"rebalance --roles"},
        {StrCat("call ", At(1), " CLUSTER FORGET ", IdText(victim))},
        {StrCat("call ", At(replica), " CLUSTER REPLICATE ", IdText(1))}};
    Command command = commands[Draw(static_cast<int>(commands.size()))];
    command.line.insert(0, "slotmesh ");
    return command;
  }

  // At one of the command's steps, a fault strikes, the operator leaves, or another one acts.
  std::string RunCommand() {
    constexpr int kStepsMax = 12;  // Most commands change the ledger within so many.
    const Command command = DrawCommand();
    const int disturbance = Draw(6);
    int steps_left = Draw(kStepsMax);
    bool is_disturbed = false;
    const auto disturb = [&] {
      if (steps_left-- != 0 || disturbance > 2) return false;
      is_disturbed = true;
      if (disturbance == 0) InjectFault();
      if (disturbance == 1) Type(DrawCommand().line, 2).IgnoreError();
      return disturbance == 2;
    };
    const bool claims_result = Type(command.line, 1, disturb).ok() && !is_disturbed;
    return !claims_result || command.has_result() ? ""
                                                  : "a command has succeeded without its result";
  }

  // The model has a single voter.
  std::vector<admin::Finding> Findings() {
    std::vector<admin::Finding> findings = admin::Check(world_.ViewOf(1));
    std::erase_if(findings, [](const admin::Finding& finding) {
      return finding.severity == admin::Finding::Severity::kInfo ||
             finding.state == admin::ClusterCondition::kFewVoters;
    });
    return findings;
  }

  // Starts the nodes that the finding names. It cannot name a removed one, so all are tried then.
  bool TakeSafeStep(const admin::Finding& finding) {
    const std::string text = StrCat(finding.cause, " ", admin::WholeAdvice(finding));
    bool revived = false;
    for (int number = 0; number < world_.size(); ++number) {
      const bool named =
          absl::StrContains(text, At(number)) || absl::StrContains(text, "retains its copy");
      if (!named || !world_.Revive(number)) continue;
      story_ += StrCat("start ", At(number), "\n");
      revived = true;
    }
    return revived;
  }

  std::string FollowAdvice() {
    constexpr int kRepeatsMax = 3;
    for (int number = 0; number < world_.size(); ++number) world_.node(number).sync_is_slow = false;
    for (std::map<std::string, int> seen;;) {
      world_.Sleep(2 * machine_sim::kNodeTimeout);
      const std::vector<admin::Finding> findings = Findings();
      if (findings.empty()) return "";
      const admin::Finding& finding = findings.front();
      const std::string text = StrCat(finding.cause, ": ", admin::AdviceWithCommand(finding));
      story_ += StrCat("check: ", text, "\n");
      if (++seen[text] > kRepeatsMax) return "the advice goes in a circle";
      if (TakeSafeStep(finding)) continue;
      if (finding.state == admin::ClusterCondition::kReplicaLinkDown) {
        world_.node(OperatorWorld::NumberOf(finding.node)).link_is_broken = false;
      } else if (!finding.command.empty()) {
        Type(finding.command).IgnoreError();
      } else if (absl::StrContains(finding.advice, " NEW ")) {
        const std::string line = finding.advice.substr(finding.advice.find("slotmesh"));
        Type(absl::StrReplaceAll(line, {{"NEW", At(world_.AddFreshNode())}})).IgnoreError();
      }
    }
  }

  std::mt19937_64 random_;
  OperatorWorld world_;
  OperatorDesk desk_{world_};
  std::vector<int> replicas_ = {3};
  std::string story_;
};

TEST(OperatorSearch, Safety61NoSequenceLosesASurvivingCopyOrDefeatsTheAdvice) {
  constexpr int kShownMax = 5;
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(2000);
  int violations = 0;
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    OperatorSequence sequence(seed);
    const std::string violation = sequence.Run();
    if (!violation.empty() && ++violations <= kShownMax)
      ADD_FAILURE() << "seed " << seed << ": " << violation << "\n" << sequence.story();
  }
  EXPECT_EQ(violations, 0);
}

}  // namespace
}  // namespace slotmesh::node
