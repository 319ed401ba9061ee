// Crashes of a move's parties at any moment, with files and replicas that lag (SAFETY 19, 20): one
// owner has everything that was acknowledged, and nobody else has a key.
#include <map>
#include <optional>

#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kTags[] = {"a", "b", "c"};
constexpr uint64_t kSource = 1;
constexpr uint64_t kTarget = 2;

slots::SlotSet MovingSlotsOf(int database) {
  slots::SlotSet slots;
  if (slots::IsWholeSlot(database)) {
    slots.Add(static_cast<slots::Slot>(database));
    return slots;
  }
  for (const std::string_view tag : kTags) slots.Add(slots::HashSlot(tag));
  return slots;
}

// A primary whose journal goes into a file and to a replica, each some way behind.
class Party {
 public:
  Party(MoveWorld& world, uint64_t number)
      : world_(world),
        number_(number),
        standby_(number + 2),
        file_(std::make_unique<KeptCopy>(world.node(number))),
        replica_(std::make_unique<KeptCopy>(world.node(number))) {
    MoveNode& standby = world.Add(standby_, world.control().AddReplica(standby_, number));
    standby.engine().replication.is_replica = true;
    world.node(number).is_durable = [this](uint64_t offset) {
      return file_->Has(offset) && (!replica_in_sync_ || replica_->Has(offset));
    };
  }

  // Who leads the shard now.
  MoveNode& node() { return world_.node(number_); }
  bool by_file() const { return by_file_; }

  void Step() {
    if (file_ == nullptr) return;  // Nobody keeps a file or a replica for an heir.
    switch (world_.Below(3)) {
      case 0:
        file_->Keep(world_.Below(4));
        return;
      case 1:
        if (!replica_alive_) return;
        replica_->Keep(world_.Below(4));
        applied_ = world_.node(standby_).Replay(*replica_, applied_, RequestOrigin::kReplication);
        return;
      default:
        if (world_.Below(60) == 0) RewriteFile();
    }
  }
  void KillReplica() { replica_alive_ = false; }
  // The ledger has taken it out of the set.
  void DropReplica() { replica_in_sync_ = false; }
  void KeepAll() {
    file_->Keep(file_->lines().size());
    replica_->Keep(replica_->lines().size());
  }

  // The process dies; it comes back with its file, or its replica takes over. What it has said last
  // is lost with it.
  void Crash() {
    by_file_ = world_.Below(2) == 0;
    if (by_file_) {
      const std::vector<KeptCopy::Line> lines = {
          file_->lines().begin(),
          file_->lines().begin() + static_cast<std::ptrdiff_t>(file_->kept())};
      Kill();
      MoveNode& next = world_.Add(number_, world_.control().Restart(number_, /*boot=*/2));
      next.engine().loading.active = true;
      RunSome();
      for (const KeptCopy::Line& line : lines) Run(next, line);
      next.engine().loading.active = false;
      next.manager->Poll();
    } else {
      MoveNode& standby = world_.node(standby_);
      applied_ = standby.Replay(*replica_, applied_, RequestOrigin::kReplication);
      Kill();
      world_.control().Promote(standby_, number_);
      RunSome();
      standby.engine().replication.is_replica = false;
      number_ = standby_;
    }
  }
  void Detach() {
    file_.reset();
    replica_.reset();
  }

 private:
  void Kill() {
    Detach();
    world_.Kill(number_);
  }
  void RunSome() {
    for (uint32_t i = world_.Below(5); i > 0; --i) world_.control().RunOne();
  }
  // The old one counts until the new one is there, which takes longer than the next slice.
  void RewriteFile() {
    file_->Cut();
    world_.Tick();
    for (int i = 0; i < 300; ++i) world_.control().RunOne();
    file_->Keep(file_->lines().size());
  }
  static void Run(MoveNode& node, const KeptCopy::Line& line) {
    Client client(0, nullptr);
    client.database = line.database;
    const std::vector<std::string_view> words(line.words.begin(), line.words.end());
    node.dispatcher().BeginTurn();
    node.dispatcher().Execute(client, words, RequestOrigin::kAof);
    EXPECT_NE(client.output.ToString().substr(0, 1), "-") << line.words[0];
  }

  MoveWorld& world_;
  uint64_t number_;
  const uint64_t standby_;
  std::unique_ptr<KeptCopy> file_;
  std::unique_ptr<KeptCopy> replica_;
  size_t applied_ = 0;
  bool replica_alive_ = true;
  bool replica_in_sync_ = true;
  bool by_file_ = false;
};

enum class Victim { kSource, kTarget, kReplicaOfTarget, kLedgerLeader };

enum class Cargo { kHashSlots, kWholeDatabase };

class CrashSim {
 public:
  CrashSim(uint64_t seed, Victim victim, Cargo cargo)
      : world_(seed, 2),
        database_(cargo == Cargo::kWholeDatabase ? world_.CreateDatabase(0, kSource) : 0),
        victim_(victim),
        source_(world_, kSource),
        target_(world_, kTarget),
        writer_(source_.node().Connect(database_)) {
    world_.Settle();
  }
  ~CrashSim() {
    writer_.reset();
    source_.Detach();
    target_.Detach();
  }

  void Fill() {
    for (int i = 0; i < 200; ++i) Write();
    // One that goes in parts.
    for (int i = 0; i < 40; ++i) writer_->Run(StrCat("HSET {b}big field", i, " value", i));
    model_[{database_, "{b}big"}] = source_.node().ContentOf(moving_).at({database_, "{b}big"});
  }
  // The move, up to the victim's end: often in the instants around the commit.
  void Move() {
    plan_ = world_.Plan(moving_, kSource, kTarget);
    const uint32_t steps = world_.Below(400);
    const bool at_commit = world_.Below(3) != 0;
    if (at_commit && world_.Below(2) != 0) freeze_ = true;
    const auto comes_to_it = [&] {
      return victim_ == Victim::kLedgerLeader || victim_ == Victim::kReplicaOfTarget ? IsFenced()
                                                                                     : Decided();
    };
    for (uint32_t i = 0; at_commit ? i < 20'000 && !comes_to_it() : i < steps; ++i) Step();
    for (uint32_t i = world_.Below(4); i > 0; --i) Step();
  }
  void Crash() {
    switch (victim_) {
      case Victim::kSource:
        EndWriter();
        // Writes were acknowledged, and what a killed process has written stays.
        source_.KeepAll();
        return source_.Crash();
      case Victim::kTarget:
        EndWriter();
        return target_.Crash();
      case Victim::kReplicaOfTarget:
        target_.KillReplica();
        for (uint32_t i = world_.Below(1000); i > 0; --i) Step();
        return target_.DropReplica();
      case Victim::kLedgerLeader:
        world_.control().LoseLeader();
        world_.control().HoldProposals(true, /*answer_unavailable=*/world_.Below(2) != 0);
        for (uint32_t i = world_.Below(1000); i > 0; --i) Step();
        return world_.control().HoldProposals(false, false);
    }
  }
  void Check() {
    for (int i = 0; i < 100'000 && !IsOver(); ++i) Step();
    ASSERT_TRUE(IsOver()) << Trace();
    EndWriter();
    world_.Settle();
    SCOPED_TRACE(testing::Message() << (committed() ? "committed" : "aborted") << Trace());
    MoveNode& owner = committed() ? target_.node() : source_.node();
    MoveNode& other = committed() ? source_.node() : target_.node();
    const Content content = owner.ContentOf(slots::SlotSet::All() | moving_);
    EXPECT_EQ(content.size(), model_.size());
    EXPECT_TRUE(content == model_);
    EXPECT_EQ(Describe(other.ContentOf(slots::SlotSet::All() | moving_)), "");
    EXPECT_TRUE(owner.state.fenced().empty() && other.state.fenced().empty());
    EXPECT_FALSE(owner.log.Has("DATA MISSING"));
    EXPECT_EQ(owner.Connect(database_)->Run("SET {a}after 1"), "+OK\r\n");
    world_.CheckInvariants();
  }
  bool committed() const { return world_.FindFinished(plan_)->committed; }
  bool by_file() const { return (victim_ == Victim::kSource ? source_ : target_).by_file(); }

 private:
  bool Decided() const { return world_.FindFinished(plan_) != nullptr; }
  bool IsFenced() { return Decided() || !source_.node().state.fenced().empty(); }
  bool IsOver() {
    return Decided() && !source_.node().manager->active() && !target_.node().manager->active();
  }
  std::string Trace() {
    std::string trace;
    for (MoveNode* node : {&source_.node(), &target_.node()}) {
      for (const std::string& line : node->log.lines) absl::StrAppend(&trace, "\n", line);
    }
    return trace;
  }

  void Write() {
    if (writer_ == nullptr || writer_->waits()) return;
    const std::string key = StrCat("{", kTags[world_.Below(3)], "}", world_.Below(200));
    const std::string value(1 + world_.Below(world_.Below(20) == 0 ? 30'000 : 40), 'v');
    written_ = {key, value};
    Note(writer_->Run({"SET", key, value}));
  }
  void Note(const std::string& reply) {
    if (reply == "+OK\r\n") model_[{database_, written_.first}] = {written_.second, kNoExpiry};
  }
  void EndWriter() {
    if (writer_ != nullptr && !writer_->waits()) Note(writer_->TakeReply());
    writer_.reset();
  }
  void Step() {
    if (writer_ != nullptr && !writer_->waits()) Note(writer_->TakeReply());
    switch (world_.Below(8)) {
      case 0:
        world_.Advance(absl::Milliseconds(world_.Below(10)));
        world_.Tick();
        break;
      case 1:
        if (!Decided()) Write();
        break;
      case 2:
        source_.Step();
        break;
      case 3:
      case 4:
        target_.Step();
        break;
      default:
        world_.control().RunOne();
    }
    // The victim does not hear of the commit in time.
    if (!freeze_ || victim_ > Victim::kTarget) return;
    MoveNode& victim = (victim_ == Victim::kSource ? source_ : target_).node();
    const MigrationRecord* record = victim.Record(plan_);
    if (record != nullptr && record->stage == MoveStage::kFenced) {
      world_.control().FreezePicture(victim.id(), true);
    }
  }

  MoveWorld world_;
  const int database_;
  const slots::SlotSet moving_ = MovingSlotsOf(database_);
  const Victim victim_;
  Party source_;
  Party target_;
  std::unique_ptr<MoveClient> writer_;
  slots::PlanId plan_;
  Content model_;
  std::pair<std::string, std::string> written_;  // Last.
  bool freeze_ = false;
};

// How often a move ended so: by whom it went on, and whether it was committed.
using Outcomes = std::map<std::pair<bool, bool>, int>;

Outcomes RunSeeds(Victim victim, uint64_t seeds, Cargo cargo = Cargo::kHashSlots) {
  Outcomes seen;
  for (uint64_t seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(testing::Message() << "seed=" << seed);
    CrashSim sim(seed, victim, cargo);
    sim.Fill();
    sim.Move();
    sim.Crash();
    sim.Check();
    if (!testing::Test::HasFailure()) ++seen[{sim.by_file(), sim.committed()}];
  }
  return seen;
}

TEST(Safety20Sim, ATargetThatDiesRightAfterTheCommitHasLeftTheDataInItsFilesAndReplicas) {
  Outcomes seen = RunSeeds(Victim::kTarget, 300);
  for (const bool by_file : {false, true}) {
    for (const bool committed : {false, true}) EXPECT_GT((seen[{by_file, committed}]), 20);
  }
}

TEST(Safety19Sim, ASourceThatDiesAtAnyMomentKeepsItsKeysOrLeavesNone) {
  Outcomes seen = RunSeeds(Victim::kSource, 300);
  for (const bool by_file : {false, true}) {
    for (const bool committed : {false, true}) EXPECT_GT((seen[{by_file, committed}]), 20);
  }
}

TEST(CrashSim, AWholeDatabaseSurvivesTheCrashOfEitherEnd) {
  for (const Victim victim : {Victim::kSource, Victim::kTarget}) {
    Outcomes seen = RunSeeds(victim, 100, Cargo::kWholeDatabase);
    for (const bool by_file : {false, true}) {
      for (const bool committed : {false, true}) EXPECT_GT((seen[{by_file, committed}]), 3);
    }
  }
}

TEST(CrashSim, AReplicaThatDiesHoldsTheMoveUpAtMost) {
  Outcomes seen = RunSeeds(Victim::kReplicaOfTarget, 100);
  EXPECT_GT((seen[{false, true}]), 50);
}

TEST(CrashSim, AnElectionHoldsTheMoveUpAtMost) {
  Outcomes seen = RunSeeds(Victim::kLedgerLeader, 100);
  EXPECT_GT((seen[{false, true}]), 50);
}

}  // namespace
}  // namespace slotmesh::node
