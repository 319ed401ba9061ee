// Walks the table of staged_phase.h through StagedMoves and MigrationManager.
#include "node/cluster/migration/staged_phase.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "gtest/gtest.h"
#include "node/cluster/migration/migration_manager.h"
#include "node/cluster/migration/records.h"
#include "node/cluster/migration/staged_command.h"
#include "node/cluster/migration/staged_moves.h"
#include "node/cluster/migration/testing/move_world.h"
#include "node/codec/dump.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

using enum StagedPhase;
using enum StagedEvent;

constexpr StagedPhase kWriterPhases[] = {kNone, kLeaveJournaled, kJournaled, kRejournaling};
constexpr StagedPhase kReaderPhases[] = {kNone, kReceiving, kComplete, kBroken, kLeaving};
constexpr StagedEvent kWriterEvents[] = {kFence, kPiece, kNewCopy, kWalkDone, kDecided};
constexpr StagedEvent kReaderEvents[] = {kBegin,   kLeave, kData,  kFinal,
                                         kBadData, kKeep,  kAdopt, kDrop};

std::string Name(StagedPhase phase, StagedEvent event) {
  return StrCat("phase ", static_cast<int>(phase), ", event ", static_cast<int>(event));
}

slots::SlotSet StagedSlots() {
  slots::SlotSet slots;
  slots.Add(slots::HashSlot("a"));
  return slots;
}

TestEngine::Options ClusterOptions() {
  TestEngine::Options options;
  options.cluster = true;
  return options;
}

// A node that knows at most one move, from a journal.
struct Reader {
  StagedPhase phase() const {
    return staged.empty() ? kNone : staged.moves().begin()->second.state.phase();
  }
  size_t live_keys() { return engine.engine().keyspace.database(0).size(); }

  // Everything that an event could change.
  std::string Describe() {
    std::string text = StrCat(live_keys(), " keys, ", log.lines.size(), " log lines");
    for (const auto& [id, move] : staged.moves()) {
      absl::StrAppend(&text, ", phase ", static_cast<int>(move.state.phase()), ", slots ",
                      move.slots.ToString(), ", unread ", move.reader.unread(), ", announced ",
                      move.announced, ", staged ",
                      move.staging == nullptr ? "-" : StrCat(move.staging->entries()));
    }
    return text;
  }

  // REQUIRES: `event` is a reader's.
  void Raise(StagedEvent event) {
    std::string bytes;
    AppendTime(&bytes, 1);
    AppendEntry(&bytes, {.key = StrCat("{a}", ++keys_sent), .payload = DumpString("value")});
    if (event == kFinal) AppendFinal(&bytes);
    if (event == kBadData) bytes.append(kRecordHeaderBytes, '\xff');
    if (event == kData || event == kFinal || event == kBadData) staged.Add(plan, bytes);
    if (event == kBegin) staged.Begin(plan, {}, StagedSlots());
    if (event == kLeave) staged.Leave(plan, {}, StagedSlots());
    if (event == kDrop) staged.Drop(plan);
    if (event == kAdopt) adopted = staged.Adopt(plan).ok();
    if (event != kKeep) return;
    staged.Keep(plan, {}, StagedSlots(),
                std::make_unique<Staging>(engine.engine(), StagedSlots(), nullptr));
  }

  void Reach(StagedPhase goal) {
    if (goal == kNone) return;
    Raise(goal == kLeaving ? kLeave : kBegin);
    if (goal == kReceiving) Raise(kData);
    if (goal == kComplete) Raise(kFinal);
    if (goal == kBroken) Raise(kBadData);
  }

  TestEngine engine{ClusterOptions()};
  MemoryLog log;
  StagedMoves staged{engine.engine(), log, nullptr};
  slots::PlanId plan;
  int keys_sent = 0;
  bool adopted = false;
};

// The phase after Reader::Raise. Every DATA command raises kData before its bytes are parsed.
std::optional<StagedPhase> NextReaderPhase(StagedPhase phase, StagedEvent event) {
  const bool parses = event == kFinal || event == kBadData;
  return NextPhase(phase, parses && NextPhase(phase, kData) != kReceiving ? kData : event);
}

TEST(StagedPhaseTest, AReaderFollowsTheTableAndIgnoresAllOtherEvents) {
  int ignored = 0;
  for (const StagedPhase from : kReaderPhases) {
    for (const StagedEvent event : kReaderEvents) {
      SCOPED_TRACE(Name(from, event));
      Reader reader;
      reader.Reach(from);
      ASSERT_EQ(reader.phase(), from);
      const std::string before = reader.Describe();
      reader.Raise(event);
      const std::optional<StagedPhase> to = NextReaderPhase(from, event);
      if (!to.has_value()) {
        EXPECT_EQ(reader.Describe(), before);
        ++ignored;
      }
      EXPECT_EQ(reader.phase(), to.value_or(from));
      EXPECT_EQ(reader.staged.empty(), reader.phase() == kNone);
      EXPECT_EQ(reader.staged.complete_slots().empty(), reader.phase() != kComplete);
      EXPECT_EQ(reader.adopted, from == kComplete && event == kAdopt);
      EXPECT_EQ(reader.live_keys(), reader.adopted ? 1U : 0U);
    }
  }
  // Three kinds of DATA in kNone, kBroken and kLeaving. ADOPT and DROP in kNone.
  EXPECT_EQ(ignored, 11);
}

// A file or replica of a writer. It has everything that was journaled while it was attached.
class Successor : private JournalSink {
 public:
  explicit Successor(Journal& journal) : journal_(journal) { journal_.Subscribe(*this); }
  ~Successor() override { journal_.Unsubscribe(*this); }

  void BeginCopy() {
    reader.staged.Clear();
    journal_.NoteCopy();
  }

  Reader reader;
  std::string commands;  // The CLUSTER STAGED commands other than DATA.
  int pieces = 0;        // The DATA commands.

 private:
  bool wants_resp() const override { return true; }
  void OnUnit(const JournalUnit& unit) override {
    for (const Effect& effect : unit.effects) {
      if (effect.argv.size() < 4 || effect.argv[1] != "STAGED") continue;
      EXPECT_TRUE(RunStagedCommand(effect.argv, reader.staged).ok());
      if (effect.argv[3] == "DATA") {
        ++pieces;
      } else {
        commands += effect.argv[3];
      }
    }
  }

  Journal& journal_;
};

// The target of a move. Unlike a MoveNode it starts without any reader of its journal.
struct Target {
  explicit Target(FakeControlLink& link) : state(link, engine.engine()) {
    journal().Unsubscribe(engine.journal());
    // Each look at the clock ends the slice, so that a StagingWalk takes many slices.
    static_cast<FakeClock&>(engine.engine().clock).nanos_per_look = kMoveSliceMicros * 2000;
    link.OnPicture([this] { state.Refresh(); });
    manager = std::make_unique<MigrationManager>(MigrationManager::Parts{
        .engine = engine.engine(),
        .dispatcher = engine.dispatcher(),
        .state = state,
        .snapshots = snapshots,
        .history = history,
        .staged = staged,
        .log = log,
        .post = [&link](std::function<void()> task) { link.Post(std::move(task)); },
        .is_durable = [this](uint64_t) { return may_complete; }});
  }
  ~Target() { journal().Subscribe(engine.journal()); }
  Journal& journal() { return engine.engine().journal; }

  TestEngine engine{ClusterOptions()};
  ClusterState state;
  Snapshots snapshots{engine.engine().keyspace, engine.engine().journal};
  MigrationHistory history;
  MemoryLog log;
  StagedMoves staged{engine.engine(), log, nullptr};
  std::unique_ptr<MigrationManager> manager;
  bool may_complete = false;
};

// These four functions read the state of a manager's only move.
StagedPhase WriterPhaseOf(const MigrationManager& manager) {
  if (!manager.exports().empty()) return manager.exports().begin()->second->staged_phase();
  if (!manager.imports().empty()) return manager.imports().begin()->second->staged_phase();
  return kNone;
}
bool IsStoring(const MigrationManager& manager) {
  return !manager.imports().empty() &&
         manager.imports().begin()->second->phase() == MigrationTarget::Phase::kStoring;
}
uint64_t StagedKeys(const MigrationManager& manager) {
  return manager.imports().empty() ? 0 : manager.imports().begin()->second->staged_keys();
}
bool FencesReads(const MigrationManager& manager) {
  return !manager.exports().empty() && manager.exports().begin()->second->fences_reads();
}

// A running move, and one of its two ends as the writer under test.
class Writer {
 public:
  static constexpr uint64_t kKeys = 1000;

  explicit Writer(bool exporting) : exporting_(exporting) {
    world_.Settle();
    // Long names make a stream of many pieces without values that are sent in parts.
    const std::unique_ptr<MoveClient> client = world_.node(1).Connect();
    for (uint64_t i = 0; i < kKeys; ++i) {
      client->Run(StrCat("SET {a}", i, std::string(2000, 'k'), " v"));
    }
    plan_ = world_.Plan(StagedSlots(), 1, 2);
    RunUntil([this] { return manager().active(); });
  }

  StagedPhase phase() { return WriterPhaseOf(manager()); }
  Successor& successor() {
    if (successor_ == nullptr) {
      successor_ = std::make_unique<Successor>(exporting_ ? world_.node(1).engine().journal
                                                          : target_.journal());
    }
    return *successor_;
  }

  void Reach(StagedPhase goal) {
    if (goal == kLeaveJournaled) Raise(kFence);
    if (goal == kJournaled || goal == kRejournaling) Raise(kPiece);
    if (goal == kRejournaling) Raise(kNewCopy);
  }

  // Stages some keys before the target has any reader, and returns how many.
  uint64_t StageSome() {
    RunUntil([this] { return StagedKeys(manager()) >= kKeys / 4; });
    return StagedKeys(manager());
  }

  // Runs the cluster until the writer has seen `event`. REQUIRES: it is a writer's event.
  void Raise(StagedEvent event) {
    if (event == kNewCopy) RunUntil([this] { return IsStoring(*target_.manager); });
    Successor& next = successor();
    next.commands.clear();
    next.pieces = 0;
    if (event == kFence && phase() == kLeaveJournaled) {
      target_.may_complete = true;
      RunUntil([this] { return FencesReads(manager()); });
    } else if (event == kFence) {
      RunUntil([this] { return !world_.node(1).state.fenced().empty(); });
    } else if (event == kPiece) {
      RunUntil([&] { return next.pieces > 0; });
    } else if (event == kNewCopy) {
      next.BeginCopy();
      RunUntil([&] { return !next.commands.empty(); });
    } else if (event == kWalkDone) {
      RunUntil([&] { return next.reader.phase() == kComplete; });
    } else {
      ASSERT_TRUE(world_.control().Apply(ledger::MoveAborted{plan_, "test"}).ok());
      RunUntil([this] { return !manager().active(); });
    }
  }

 private:
  MigrationManager& manager() { return exporting_ ? *world_.node(1).manager : *target_.manager; }
  void RunUntil(const std::function<bool()>& done) {
    for (int i = 0; i < 10'000 && !done(); ++i) {
      if (world_.control().RunOne()) continue;
      world_.Advance(absl::Milliseconds(10));
      world_.Tick();
      target_.manager->Tick();
    }
    ASSERT_TRUE(done());
  }

  const bool exporting_;
  MoveWorld world_{/*seed=*/1, /*nodes=*/1};
  Target target_{world_.control().AddNode(2)};
  std::unique_ptr<Successor> successor_;
  slots::PlanId plan_;
};

struct WriterStep {
  bool exporting;
  StagedPhase from;
  StagedEvent event;
  StagedPhase to;
  const char* commands;   // What the step journals, apart from DATA.
  StagedPhase successor;  // The phase of a reader if the writer crashes after the step.
};

constexpr WriterStep kWriterSteps[] = {
    {true, kNone, kFence, kLeaveJournaled, "LEAVE", kLeaving},
    {true, kLeaveJournaled, kNewCopy, kLeaveJournaled, "LEAVE", kLeaving},
    {true, kLeaveJournaled, kDecided, kNone, "DROP", kNone},
    {false, kNone, kPiece, kJournaled, "BEGIN", kReceiving},
    {false, kNone, kNewCopy, kRejournaling, "BEGIN", kReceiving},
    {false, kJournaled, kNewCopy, kRejournaling, "BEGIN", kReceiving},
    {false, kJournaled, kDecided, kNone, "DROP", kNone},
    {false, kRejournaling, kNewCopy, kRejournaling, "BEGIN", kReceiving},
    {false, kRejournaling, kWalkDone, kJournaled, "", kComplete},
    {false, kRejournaling, kDecided, kNone, "DROP", kNone},
    // The pairs outside the table that a running move can raise.
    {true, kNone, kDecided, kNone, "", kNone},
    {true, kLeaveJournaled, kFence, kLeaveJournaled, "", kLeaving},
    {false, kNone, kDecided, kNone, "", kNone},
    {false, kJournaled, kPiece, kJournaled, "", kReceiving},
};

TEST(StagedPhaseTest, AWriterFollowsTheTableAndLeavesItsSuccessorTheDocumentedPhase) {
  for (const WriterStep& step : kWriterSteps) {
    SCOPED_TRACE(Name(step.from, step.event));
    Writer writer(step.exporting);
    writer.Reach(step.from);
    ASSERT_EQ(writer.phase(), step.from);
    writer.Raise(step.event);
    EXPECT_EQ(writer.phase(), step.to);
    EXPECT_EQ(NextPhase(step.from, step.event).value_or(step.from), step.to);
    EXPECT_EQ(writer.successor().commands, step.commands);
    EXPECT_EQ(writer.successor().reader.phase(), step.successor);
  }
}

TEST(StagedPhaseTest, AFirstReplicaThatAttachesDuringAnImportGetsAllKeys) {
  Writer writer(/*exporting=*/false);
  ASSERT_LT(writer.StageSome(), Writer::kKeys);
  writer.successor().BeginCopy();
  writer.Raise(kWalkDone);
  const auto& moves = writer.successor().reader.staged.moves();
  ASSERT_EQ(writer.successor().reader.phase(), kComplete);
  EXPECT_EQ(moves.begin()->second.staging->entries(), Writer::kKeys);
}

TEST(StagedPhaseTest, TheWriterStepsCoverEveryTransitionOfAWriter) {
  for (const StagedPhase from : kWriterPhases) {
    for (const StagedEvent event : kWriterEvents) {
      const bool walked = std::any_of(
          std::begin(kWriterSteps), std::end(kWriterSteps),
          [&](const WriterStep& step) { return step.from == from && step.event == event; });
      EXPECT_TRUE(walked || !NextPhase(from, event).has_value()) << Name(from, event);
    }
  }
}

TEST(StagedPhaseTest, AStartedMoveIgnoresTheEventsOfTheOtherRole) {
  for (const StagedPhase from : kWriterPhases) {
    for (const StagedEvent event : kReaderEvents) {
      EXPECT_TRUE(from == kNone || !NextPhase(from, event).has_value()) << Name(from, event);
    }
  }
  for (const StagedPhase from : kReaderPhases) {
    for (const StagedEvent event : kWriterEvents) {
      EXPECT_TRUE(from == kNone || !NextPhase(from, event).has_value()) << Name(from, event);
    }
  }
}

}  // namespace
}  // namespace slotmesh::node
