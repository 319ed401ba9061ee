// Several MembershipMachines, against one real ledger::State per log. The simulation loses and
// reorders requests. It decides a proposal at once, later, or never.
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <utility>
#include <vector>

#include "absl/random/distributions.h"
#include "gtest/gtest.h"
#include "node/cluster/control/membership_machine.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node::machine_sim {
namespace {

constexpr absl::Duration kMembershipTick = absl::Milliseconds(100);
constexpr int kMembers = 5;

class MembershipCluster {
 public:
  struct Node {
    std::unique_ptr<MembershipMachine> machine;
    slots::BootId boot = 0;
    uint64_t last_ask = 0;
    NodeRecord saved;
    slots::LogId log;                           // The log that the node's ledger follows.
    std::shared_ptr<const slots::SlotMap> map;  // From the last OnMap.
    std::map<uint64_t, ledger::Change> open;    // Proposals, by id.
    std::map<uint64_t, absl::Status> decided;   // Outcomes of resets, by ticket.
  };

  explicit MembershipCluster(int seed) : random_(seed), nodes_(kMembers) {
    for (int i = 0; i < kMembers; ++i) {
      node(i).saved = {.id = NodeOf(i), .log = slots::LogId::Random(random_), .founder = true};
      Start(i);
      OpenLog(i);
    }
  }

  Node& node(int i) { return nodes_[i]; }
  const slots::NodeId& id(int i) { return node(i).machine->record().id; }
  Log& log(int i) { return logs_.at(node(i).log); }
  int Pick(int count) { return absl::Uniform(random_, 0, count); }
  ControlFacts Facts(int i) {
    ControlFacts facts = log(i).Facts(now_, id(i), peers_, local_);
    facts.proposals_open = !node(i).open.empty();
    return facts;
  }

  // Starts a new process from the saved record.
  void Start(int i) {
    Node& n = node(i);
    const ControlOptions options{.info = InfoOf(i), .boot = ++n.boot, .node_timeout = kNodeTimeout};
    ControlOutput out;
    n.machine = std::make_unique<MembershipMachine>(options, n.saved, random_, n.last_ask, &out);
    n.open.clear();
    n.map = nullptr;
  }
  void Meet(int i, int other) {
    ControlOutput out;
    node(i).machine->Meet(now_, BusAddress(InfoOf(other)), &out);
  }
  // Returns the outcome of CLUSTER RESET.
  absl::Status Reset(int i, bool hard) {
    const uint64_t ticket = ++last_number_;
    Call(i, [&](auto& m, auto* out) { return m.Reset(Facts(i), {ticket, hard}, out); });
    EXPECT_TRUE(RunUntil([&] { return node(i).decided.contains(ticket); }));
    return node(i).decided[ticket];
  }

  bool RunUntil(const std::function<bool()>& done) {
    for (int tick = 0; tick < 900 && !done(); ++tick) Tick();
    return done();
  }
  // True if node `i` is in a log of that many members, with its current process and a shard.
  bool IsSettled(int i, size_t members) {
    return log(i).view().members.size() == members && log(i).view().BootOf(id(i)) == node(i).boot &&
           log(i).state().map()->ShardOf(id(i)) != nullptr && node(i).open.empty() &&
           !node(i).machine->joining() && node(i).saved.peers.size() == members - 1;
  }
  // Each node meets a random earlier one, in a random direction.
  bool Form() {
    for (int i = 1; i < kMembers; ++i) Pick(2) == 0 ? Meet(i, Pick(i)) : Meet(Pick(i), i);
    return RunUntil([&] {
      for (int i = 0; i < kMembers; ++i) {
        if (node(i).log != node(0).log || !IsSettled(i, kMembers)) return false;
      }
      return true;
    });
  }

 private:
  using Input = std::function<MembershipOrders(MembershipMachine&, ControlOutput*)>;

  bool Lost() { return absl::Bernoulli(random_, 0.1); }
  void Tick() {
    now_ += kMembershipTick;
    for (int i = 0; i < kMembers; ++i) {
      TakeMap(i);
      Call(i, [&](auto& m, auto* out) { return m.StepJoin(Facts(i), out); });
      Call(i, [&](auto& m, auto* out) { return m.StepOwnEntry(Facts(i), {}, out); });
    }
    for (std::function<void()>& event : std::exchange(events_, {})) {
      Pick(2) == 0 ? event() : events_.push_back(std::move(event));
    }
  }
  void TakeMap(int i) {
    if (std::exchange(node(i).map, log(i).state().map()) == log(i).state().map()) return;
    Call(i, [&](auto& m, auto* out) { return m.OnMap(Facts(i), out); });
  }

  // Passes an input to the machine and performs its output as ControlNode does.
  void Call(int i, const Input& input) {
    Node& n = node(i);
    ControlOutput out;
    const MembershipOrders orders = input(*n.machine, &out);
    EXPECT_EQ(orders.new_identity, id(i) != n.saved.id);
    if (orders.save_record) n.saved = n.machine->record();
    EXPECT_EQ(n.saved, n.machine->record()) << "SAFETY 10";
    if (orders.log != MembershipOrders::Log::kKeep) Reopen(i);
    EXPECT_EQ(n.log, n.saved.log);
    for (const MembershipOrders::Proposal& proposal : orders.proposals) {
      n.open.emplace(proposal.id, proposal.change);
      auto decide = [this, i, id = proposal.id, boot = n.boot] {
        if (node(i).boot == boot) Decide(i, id, /*lost=*/Lost());
      };
      Pick(2) == 0 ? decide() : events_.push_back(decide);
    }
    for (const auto& [ticket, status] : orders.decided) {
      EXPECT_TRUE(n.decided.emplace(ticket, status).second) << "A reset has one outcome.";
    }
    for (const ControlOutput::Ask& ask : out.asks) Send(i, ask);
    for (const ControlOutput::Answer& answer : out.answers) {
      events_.emplace_back([this, answer] { calls_.at(answer.call)(answer.answer); });
    }
  }
  void Decide(int i, uint64_t id, bool lost) {
    const auto proposal = node(i).open.extract(id);
    if (proposal.empty()) return;
    const ledger::ApplyResult result = lost ? ledger::ApplyResult{ledger::Refusal::kUnknownOutcome}
                                            : log(i).Apply(proposal.mapped());
    Call(i, [&](auto& m, auto* out) { return m.OnDecided(Facts(i), id, result, out); });
  }
  void Reopen(int i) {
    Node& n = node(i);
    n.machine->OnLedgerClosed();
    if (!n.saved.founder) {
      EXPECT_TRUE(log(i).view().seal.has_value()) << "SAFETY 23";
      EXPECT_TRUE(logs_.at(n.saved.log).view().HasJoined(n.log)) << "SAFETY 23";
    }
    OpenLog(i);
    while (!n.open.empty()) Decide(i, n.open.begin()->first, /*lost=*/true);
  }
  void OpenLog(int i) {
    Node& n = node(i);
    n.log = n.saved.log;
    if (!n.saved.founder) return;
    const absl::Time created = std::max(now_, n.machine->created_after() + absl::Microseconds(1));
    EXPECT_TRUE(logs_.try_emplace(n.log, n.log, created).second) << "SAFETY 10";
    log(i).MustApply(ledger::MemberJoined{n.machine->info(), n.boot});
  }
  void Send(int from, const ControlOutput::Ask& ask) {
    const uint64_t call = ++last_number_;
    calls_[call] = [this, from, number = ask.ask](const absl::StatusOr<std::string>& answer) {
      const Answered answered{number, Lost() ? absl::UnavailableError("lost") : answer};
      Call(from, [&](auto& m, auto* out) { return m.OnAnswered(Facts(from), answered, out); });
    };
    events_.emplace_back([this, call, ask] {
      int to = 0;
      while (BusAddress(InfoOf(to)) != ask.address) ++to;
      const RpcRequest asked{call, ask.method, ask.payload};
      Call(to, [&](auto& m, auto* out) { return m.OnRpcRequest(Facts(to), asked, out); });
    });
  }

  std::mt19937_64 random_;
  absl::Time now_ = kStart;
  std::vector<Node> nodes_;
  std::map<slots::LogId, Log> logs_;
  Peers peers_;
  LocalState local_;
  std::deque<std::function<void()>> events_;
  std::map<uint64_t, std::function<void(const absl::StatusOr<std::string>&)>> calls_;
  uint64_t last_number_ = 0;  // Of calls and tickets.
};

class MembershipMachineSim : public testing::TestWithParam<int> {
 protected:
  MembershipCluster cluster_{GetParam()};
};

TEST_P(MembershipMachineSim, Safety23NodesThatMeetEndInOneLog) { EXPECT_TRUE(cluster_.Form()); }

TEST_P(MembershipMachineSim, BareNodeJoinsAYoungerNodeThatHasSlots) {
  ASSERT_TRUE(cluster_.RunUntil([&] { return cluster_.IsSettled(0, 1); }));
  ASSERT_TRUE(cluster_.Reset(1, /*hard=*/false).ok());
  ASSERT_TRUE(cluster_.RunUntil([&] { return cluster_.IsSettled(1, 1); }));
  const slots::LogId younger = cluster_.node(1).log;
  const slots::ShardInfo& shard = cluster_.log(1).view().map.shards.front();
  cluster_.log(1).MustApply(ledger::SlotsAssigned{shard.id, shard.epoch, slots::SlotSet::Of(0, 9)});
  cluster_.Meet(0, 1);
  EXPECT_TRUE(cluster_.RunUntil([&] { return cluster_.IsSettled(0, 2); }));
  EXPECT_EQ(cluster_.node(0).log, younger);
}

TEST_P(MembershipMachineSim, ResetNodeLeavesItsClusterForALogOfItsOwn) {
  ASSERT_TRUE(cluster_.Form());
  const bool hard = cluster_.Pick(2) == 0;
  const slots::NodeId before = cluster_.id(1);
  absl::Status status = cluster_.Reset(1, hard);
  while (absl::IsUnavailable(status)) status = cluster_.Reset(1, hard);
  ASSERT_TRUE(status.ok()) << status;
  EXPECT_EQ(cluster_.id(1) != before, hard);
  EXPECT_EQ(cluster_.log(0).view().BootOf(before), 0u);
  EXPECT_TRUE(cluster_.RunUntil(
      [&] { return cluster_.IsSettled(1, 1) && cluster_.IsSettled(0, kMembers - 1); }));
}

TEST_P(MembershipMachineSim, ForgottenNodeKeepsItsIdAndCreatesALog) {
  ASSERT_TRUE(cluster_.Form());
  cluster_.log(0).MustApply(ledger::MemberLeft{{NodeOf(2), 1}, /*forget=*/true});
  EXPECT_TRUE(cluster_.RunUntil([&] { return cluster_.IsSettled(2, 1); }));
  EXPECT_EQ(cluster_.id(2), NodeOf(2));
}

TEST_P(MembershipMachineSim, Safety01RestartedNodeRegistersItsProcessOneProposalAtATime) {
  ASSERT_TRUE(cluster_.Form());
  cluster_.Start(3);
  MembershipMachine& machine = *cluster_.node(3).machine;
  const ResumeOffer resume{.entry = ledger::PrimaryBooted{}};
  ControlFacts facts = cluster_.Facts(3);
  ControlOutput out;
  const MembershipOrders first = machine.StepOwnEntry(facts, resume, &out);
  ASSERT_EQ(first.proposals.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<ledger::MemberUpdated>(first.proposals[0].change));
  facts.now += 2 * MembershipMachine::kOwnEntryRetry;
  EXPECT_TRUE(machine.StepOwnEntry(facts, resume, &out).proposals.empty());
  (void)machine.OnDecided(facts, first.proposals[0].id, {ledger::Refusal::kUnknownOutcome}, &out);
  facts.now += MembershipMachine::kOwnEntryRetry - kMembershipTick;
  EXPECT_TRUE(machine.StepOwnEntry(facts, resume, &out).proposals.empty());
  EXPECT_TRUE(cluster_.RunUntil([&] { return cluster_.IsSettled(3, kMembers); }));
}

INSTANTIATE_TEST_SUITE_P(Seeds, MembershipMachineSim, testing::Range(1, 21));

}  // namespace
}  // namespace slotmesh::node::machine_sim
