// FormingMachine alone, and in a seeded model of nodes that start, crash and lose their disks.
#include "admin/declared/forming.h"

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;
using FormingKind = FormingStep::Kind;

constexpr Declaration kDeclared{.primaries = 2, .replicas = 1};

slots::LogId Log(int number) {
  std::string bytes = StrCat(number);
  bytes.resize(20, '.');
  return slots::LogId::FromBytes(bytes);
}

SeedAnswer Seed(int ordinal, int log, History history = History::kFresh, bool decides = true) {
  return {.host = StrCat(ordinal),
          .bus_port = 1,
          .standing = Standing{StrCat("db-", ordinal, ".test"), history, Log(log), decides}};
}

FormingStep StepOf(size_t index, const Survey& survey) {
  return FormingMachine().Step(kDeclared, *survey[index].standing, survey, absl::UnixEpoch());
}

TEST(Forming, FreshNodesGatherAtTheLowestNameAndThenForm) {
  const Survey apart = {Seed(2, 2), Seed(0, 0), Seed(1, 1), Seed(3, 3)};
  EXPECT_EQ(StepOf(0, apart).kind, FormingKind::kMeet);
  EXPECT_EQ(StepOf(0, apart).host, "0");
  EXPECT_EQ(StepOf(1, apart).kind, FormingKind::kWait);
  Survey sealed = apart;
  sealed[1].standing->decides = false;
  EXPECT_EQ(StepOf(0, sealed).kind, FormingKind::kWait);
  EXPECT_EQ(StepOf(0, {Seed(0, 0), Seed(1, 0), Seed(2, 0), Seed(3, 0)}).kind, FormingKind::kForm);
}

TEST(Forming, Safety29AnyDoubtPreventsForming) {
  SeedAnswer stranger = Seed(4, 4, History::kFormed);
  stranger.standing->hostname = "db-4.elsewhere";
  for (const SeedAnswer& fifth :
       {SeedAnswer{.host = "4"}, Seed(4, 4, History::kUnknown), Seed(4, 4, History::kOwnData),
        Seed(4, 4, History::kFormed, /*decides=*/false), stranger}) {
    const FormingStep step = StepOf(0, {Seed(0, 0), Seed(1, 0), Seed(2, 0), Seed(3, 0), fifth});
    EXPECT_EQ(step.kind, FormingKind::kWait) << step.text;
  }
}

TEST(Forming, Safety29OnlyTheDeclaredNodesAreEnough) {
  EXPECT_THAT(StepOf(0, {Seed(0, 0), Seed(1, 0), Seed(2, 0), Seed(2, 0)}).text,
              HasSubstr("only 3 of the 4"));
  EXPECT_EQ(StepOf(0, {Seed(4, 4), Seed(5, 4), Seed(6, 4), Seed(7, 4)}).text,
            "the seeds do not name db-0");
  Survey with_arbiter = {Seed(0, 0), Seed(1, 0), Seed(2, 0), Seed(3, 0)};
  with_arbiter[3].standing->arbiter = true;
  EXPECT_EQ(StepOf(0, with_arbiter).kind, FormingKind::kWait);
}

TEST(Forming, Safety61ARemovedNodeKeepsItsKeysUntilEachPrimaryWasHeardSinceThen) {
  Survey survey = {Seed(0, 0, History::kOwnData), Seed(1, 9, History::kFormed)};
  survey[0].standing->removed_while_down = true;
  FormingMachine machine;
  const auto step_at = [&](int second, absl::Duration primaries_heard_within) {
    survey[1].standing->primaries_heard_within = primaries_heard_within;
    return machine.Step(kDeclared, *survey[0].standing, survey, absl::FromUnixSeconds(second)).kind;
  };
  EXPECT_EQ(step_at(100, absl::Seconds(1)), FormingKind::kWait);
  EXPECT_EQ(step_at(102, absl::Seconds(3)), FormingKind::kWait) << "a primary is silent";
  EXPECT_EQ(step_at(104, absl::Seconds(1)), FormingKind::kDiscardCopy);
  EXPECT_EQ(step_at(200, absl::InfiniteDuration()), FormingKind::kWait);
  EXPECT_EQ(step_at(300, absl::Seconds(1)), FormingKind::kWait) << "it may serve older data";
}

TEST(Forming, OneMemberThatDecidesIsEnoughToJoin) {
  const FormingStep step = StepOf(0, {Seed(0, 0), {.host = "1"}, Seed(2, 9, History::kFormed)});
  EXPECT_EQ(step.kind, FormingKind::kMeet);
  EXPECT_EQ(step.host, "2");
}

TEST(Forming, ANodeWithKeysNeverJoins) {
  EXPECT_EQ(StepOf(0, {Seed(0, 0, History::kOwnData), Seed(1, 9, History::kFormed)}).kind,
            FormingKind::kWait);
}

TEST(Forming, AStuckNodeStartsOverAlthoughOthersInterruptItsWait) {
  const Survey stuck = {Seed(0, 0, History::kFresh, /*decides=*/false), Seed(1, 1), Seed(2, 2),
                        Seed(3, 3)};
  Survey interrupted = stuck;
  interrupted[1].standing->history = History::kUnknown;
  FormingMachine machine;
  const auto step = [&](const Survey& survey, int second) {
    return machine.Step(kDeclared, *stuck[0].standing, survey, absl::FromUnixSeconds(second)).kind;
  };
  EXPECT_EQ(step(stuck, 0), FormingKind::kWait);
  EXPECT_EQ(step(stuck, 20), FormingKind::kWait);
  EXPECT_EQ(step(interrupted, 21), FormingKind::kWait);
  EXPECT_EQ(step(stuck, 100), FormingKind::kWait);
  EXPECT_EQ(step(stuck, 110), FormingKind::kStartOver);
}

// Four nodes. A survey collects one answer at a time, so its answers may be out of date.
class Model {
 public:
  explicit Model(uint64_t seed) : random_(seed) {
    for (Node& node : nodes_) Wipe(node);
  }

  void Disturb() {
    Node& node = nodes_[random_() % nodes_.size()];
    switch (random_() % 8) {
      case 0:
        Wipe(node);
        [[fallthrough]];
      case 1:
        node.state = random_() % 2 == 0 ? State::kDown : State::kPending;
        node.asked = 0;
        node.survey.clear();
        node.machine = {};
        break;
      case 2:
        if (node.state == State::kUp) node.state = State::kCutOff;
        break;
      default:
        node.state = State::kUp;
    }
  }
  void Heal() {
    for (Node& node : nodes_) node.state = State::kUp;
  }
  void Run(uint64_t events) {
    for (; events > 0; --events) {
      now_ += absl::Milliseconds(200);
      Node& node = nodes_[random_() % nodes_.size()];
      if (node.state == State::kUp || node.state == State::kCutOff) Advance(node);
    }
  }
  bool Remembered() const {
    return std::any_of(nodes_.begin(), nodes_.end(), [](const Node& n) { return n.remembers; });
  }

  int start_overs = 0;
  int refusals = 0;  // Steps of a fresh node while another one remembered the cluster.

 private:
  enum class State { kPending, kDown, kCutOff, kUp };  // A pending node has no address.
  struct Node {
    State state = State::kPending;
    int id = 0;
    int log = 0;
    bool remembers = false;
    FormingMachine machine;
    size_t asked = 0;
    Survey survey;
  };

  void Wipe(Node& node) {
    node.id = node.log = ++last_number_;
    node.remembers = false;
    members_[node.log] = {node.id};
  }
  bool Decides(const Node& node) {
    const auto heard = std::count_if(nodes_.begin(), nodes_.end(), [&](const Node& other) {
      const bool linked = other.state == State::kUp && node.state == State::kUp;
      return other.log == node.log && (&other == &node || linked);
    });
    return static_cast<size_t>(heard) > members_[node.log].size() / 2;
  }
  SeedAnswer AnswerOf(const Node& node) {
    return Seed(static_cast<int>(&node - nodes_.data()), node.log,
                node.remembers ? History::kFormed : History::kFresh, Decides(node));
  }
  void Merge(int from, int into) {
    if (from == into) return;
    members_[into].merge(members_[from]);
    for (Node& node : nodes_) node.log = node.log == from ? into : node.log;
  }
  void Advance(Node& node) {
    if (Decides(node) && formed_.contains(node.log)) node.remembers = true;
    if (node.remembers) return;
    const Node& other = nodes_[node.asked++];
    const bool linked = &other == &node || (node.state == State::kUp && other.state == State::kUp);
    if (linked) node.survey.push_back(AnswerOf(other));
    if (!linked && other.state != State::kPending) node.survey.push_back({.host = "silent"});
    node.asked %= nodes_.size();
    if (node.asked == 0) Act(node, std::exchange(node.survey, {}));
  }
  void Act(Node& node, const Survey& survey) {
    const FormingStep step = node.machine.Step(kDeclared, *AnswerOf(node).standing, survey, now_);
    if (step.kind == FormingKind::kWait && Remembered()) ++refusals;
    if (step.kind == FormingKind::kStartOver) {
      ++start_overs;
      Wipe(node);
    } else if (step.kind == FormingKind::kMeet) {
      const Node& other = nodes_[std::stoi(step.host)];
      const bool linked = node.state == State::kUp && other.state == State::kUp;
      if (linked && Decides(node) && Decides(other)) Merge(node.log, other.log);
    } else if (step.kind == FormingKind::kForm && !formed_.contains(node.log)) {
      EXPECT_FALSE(Remembered()) << "a second cluster has formed";
      formed_.insert(node.log);
      node.remembers = true;
    }
  }

  std::mt19937_64 random_;
  absl::Time now_ = absl::UnixEpoch();
  std::vector<Node> nodes_{4};
  int last_number_ = 0;
  std::map<int, std::set<int>> members_;  // Ids by log. The ids of lost disks stay.
  std::set<int> formed_;
};

TEST(FormingModel, Safety29FormsOnceAndNeverTwice) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(2000);
  int start_overs = 0;
  int refusals = 0;
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    SCOPED_TRACE(StrCat("seed ", seed));
    Model model(seed);
    for (int i = 0; i < 40; ++i) {
      model.Disturb();
      model.Run((seed + i) % 60);
    }
    model.Heal();
    model.Run(1000);
    EXPECT_TRUE(model.Remembered());
    start_overs += model.start_overs;
    refusals += model.refusals;
  }
  if (seeds.count < 2000) return;
  EXPECT_GT(start_overs, 0);
  EXPECT_GT(refusals, 0);
}

}  // namespace
}  // namespace slotmesh::admin
