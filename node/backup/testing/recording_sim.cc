#include "node/backup/testing/recording_sim.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "admin/view/cluster_view.h"
#include "admin/view/testing/test_maps.h"
#include "node/backup/testing/backup_model.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::backup_sim {
namespace {

constexpr int64_t kFaultyMillis = 150'000;
constexpr int64_t kHealingMillisMax = 180'000;
constexpr int64_t kGreenCheckMillis = 2000;
constexpr int64_t kMomentCheckMillis = 15'000;
constexpr int64_t kHourMillis = 3'600'000;

using SimNode = std::unique_ptr<SimRecorder>;
using Objects = std::map<std::string, std::string>;

struct SimShard {
  backup::ShardState state;
  int64_t steady_skew_ms = 0;
  SimNode primary;  // Null while the shard is down.
  SimNode replica;
  SimNode copy;
  backup::ShardState copy_state;
  bool clock_is_wrong = false;
  // For Fault::kOldDisks and Fault::kCopy.
  SimRecorder::Disk old_disk;
  backup::ShardState old_state;
};

class World {
 public:
  World(uint64_t seed, const OldLogic& old);
  Outcome Run(const std::vector<Fault>& faults) &&;

 private:
  int64_t Millis(int64_t low, int64_t high) {
    return std::uniform_int_distribution<int64_t>(low, high)(site_.random);
  }
  void After(int64_t ms, std::function<void()> event) {
    events_.emplace(site_.now_ms + ms, std::move(event));
  }
  void Narrate(std::string_view text) { outcome_.story += StrCat(site_.now_ms, " ", text, "\n"); }
  void Tamper(std::string_view text) {
    Narrate(text);
    trusted_from_ms_ = site_.now_ms + kNoticeMillis;
  }
  void Judge(const std::string& violation) {
    if (outcome_.violation.empty() && !violation.empty())
      outcome_.violation = StrCat(violation, ", at ", site_.now_ms);
  }
  bool AllAreUp() const {
    return std::ranges::all_of(shards_, [](const SimShard& one) { return one.primary != nullptr; });
  }

  SimNode Promote(SimNode node);
  SimNode Start(const SimRecorder::Disk& disk, int64_t ahead_ms) {
    return std::make_unique<SimRecorder>(site_, disk, ahead_ms);
  }
  void AttachReplica(SimShard& shard, const SimRecorder::Disk& disk);
  void TakeSnapshots();
  void Inject(Fault fault, SimShard& shard);
  void Crash(SimShard& shard, bool fails_over);
  void Move(SimShard& source);
  void StartCopy(SimShard& shard);
  void StartTwin(SimShard& shard);
  void StartForeignShard(const SimShard& source);
  void EndLater(SimNode& copy);
  void StartOnOldDisks();
  void StepClock(SimShard& shard);
  void HarmStore(Fault fault);

  void Tick();
  void TickPrimary(SimRecorder& node, const backup::ShardState& state, bool live, bool may_prune);
  // The age that `status` shows. Absent unless the health is green.
  std::optional<uint32_t> GreenAgeSeconds();

  Site site_;
  BackupModel model_{site_};
  std::vector<SimShard> shards_;
  SimNode foreign_;
  backup::ShardState foreign_state_;
  admin::ClusterView view_;
  std::multimap<int64_t, std::function<void()>> events_;
  Objects old_objects_;
  bool store_is_away_ = false;
  unsigned failing_percent_ = 0;
  int64_t trusted_from_ms_ = 0;
  Outcome outcome_;
};

World::World(uint64_t seed, const OldLogic& old)
    : site_{std::mt19937_64(seed), old}, shards_(seed % 3 == 0 ? 1 : 2) {
  const bool clustered = shards_.size() > 1;
  using Ranges = std::vector<std::string>;
  view_.map = admin::TestMap(clustered ? Ranges{"0-1", "2-3"} : Ranges{"0-3"});
  std::vector<std::string> ids;
  for (const slots::ShardInfo& info : view_.map->data().shards) {
    ids.push_back(clustered ? info.id.ToHex() : backup::kStandaloneShard);
    view_.nodes.push_back({.id = info.primary});
  }
  for (size_t i = 0; i < shards_.size(); ++i) {
    SimShard& shard = shards_[i];
    shard.state = {.source = "simulation",
                   .shard = ids[i],
                   .clustered = clustered,
                   .slots = view_.map->data().shards[i].slots,
                   .assigned = slots::SlotSet::Of(0, kSlots - 1),
                   .shards = ids};
    shard.steady_skew_ms = Millis(0, 300);
    shard.primary = Start({}, shard.steady_skew_ms);
    AttachReplica(shard, {});
  }
  // A full backup may have created the repository, with another id than the nodes would give it.
  if (site_.Chance(50))
    site_.store.Open(std::string(backup::kRepositoryIdBytes, 'f')).IgnoreError();
  site_.store.fails = [this] { return failing_percent_ > 0 && site_.Chance(failing_percent_); };
  site_.prune = [this](const std::vector<std::string>& expired) {
    ++outcome_.prunings;
    Narrate(StrCat("pruning from ", expired.front(), " to ", expired.back()));
    Judge(model_.CheckPruning(expired));
  };
  TakeSnapshots();
}

// --- Faults. ---

// Until its first mark, the new primary's history stands still at the last mark that it knows.
SimNode World::Promote(SimNode node) {
  const SimRecorder::Disk& disk = node->disk();
  for (size_t slot = 0; slot < kSlots && disk.previous.intact; ++slot)
    model_.NoteValue(slot, disk.marked_data[slot],
                     {disk.marked_ms, site_.now_ms + node->clock_ahead_ms()});
  return node;
}

void World::AttachReplica(SimShard& shard, const SimRecorder::Disk& disk) {
  shard.replica = Start(disk, shard.steady_skew_ms);
  shard.primary->FullSync(*shard.replica);
}

void World::TakeSnapshots() {
  old_objects_ = site_.store.objects;
  for (SimShard& shard : shards_) {
    shard.old_disk = shard.primary->disk();
    shard.old_state = shard.state;
  }
}

void World::Crash(SimShard& shard, bool fails_over) {
  Narrate(StrCat(fails_over ? "failover of " : "restart of ", shard.state.shard));
  const SimNode dead = std::move(shard.primary);
  After(Millis(1, 3000),
        [this, &shard, fails_over, disk = dead->disk(), ahead_ms = dead->clock_ahead_ms()] {
          const SimRecorder::Disk other = fails_over ? disk : shard.replica->disk();
          const bool stays_wrong = shard.clock_is_wrong && site_.Chance(50);
          shard.primary =
              Promote(fails_over ? std::move(shard.replica)
                                 : Start(disk, stays_wrong ? ahead_ms : shard.steady_skew_ms));
          shard.state.epoch += shard.state.clustered ? 1 : 0;
          AttachReplica(shard, site_.Chance(70) ? other : SimRecorder::Disk());
        });
}

void World::Move(SimShard& source) {
  SimShard& receiver = &source == shards_.data() ? shards_.back() : shards_.front();
  if (&source == &receiver || !AllAreUp() || source.state.slots.count() == 1) return;
  const std::vector<slots::Slot> owned = source.state.slots.ToVector();
  const slots::Slot slot = owned[site_.random() % owned.size()];
  Narrate(StrCat("slot ", slot, " leaves ", source.state.shard));
  receiver.primary->Write("SET", slot, source.primary->disk().data[slot]);
  receiver.primary->Replicate(*receiver.replica, SIZE_MAX);
  source.state.slots.Remove(slot);
  receiver.state.slots.Add(slot);
  receiver.state.sequence = ++source.state.sequence;
}

void World::StartCopy(SimShard& shard) {
  if (shard.copy != nullptr) return;
  shard.copy_state = shard.state;
  shard.copy_state.epoch += shard.state.clustered ? Millis(0, 2) : 0;
  const bool detaches = site_.Chance(30);
  Narrate(StrCat(detaches ? "a detached replica of " : "a copy of ", shard.state.shard));
  const SimRecorder::Disk& disk = site_.Chance(50) ? shard.old_disk : shard.primary->disk();
  SimNode copy = detaches ? std::move(shard.replica) : Start(disk, 0);
  copy->set_clock_ahead(shard.steady_skew_ms);
  shard.copy = Promote(std::move(copy));
  if (detaches) AttachReplica(shard, {});
  EndLater(shard.copy);
}

void World::StartTwin(SimShard& shard) {
  if (shard.copy != nullptr) return;
  Narrate("a twin of " + shard.state.shard);
  shard.copy_state = shard.state;
  shard.copy = Promote(Start(shard.primary->disk(), shard.steady_skew_ms));
  shard.primary = Promote(Start(shard.primary->disk(), shard.steady_skew_ms));
  AttachReplica(shard, {});
  EndLater(shard.copy);
}

// The copy's other primaries have yielded. Its new shard takes the place of `source`.
void World::StartForeignShard(const SimShard& source) {
  if (foreign_ != nullptr || !source.state.clustered) return;
  backup::ShardState& state = foreign_state_ = source.state;
  state.shard = StrCat(kForeignPrefix, site_.now_ms);
  state.shard.resize(source.state.shard.size(), '0');
  std::erase(state.shards, source.state.shard);
  state.shards.push_back(state.shard);
  state.sequence += Millis(1, 3);
  Narrate("a copy gets the shard " + state.shard);
  foreign_ = Start({}, 0);
  EndLater(foreign_);
}

void World::EndLater(SimNode& copy) {
  After(Millis(500, 45'000), [this, &copy] {
    Narrate("the copy ends");
    copy.reset();
  });
}

void World::StartOnOldDisks() {
  if (!AllAreUp()) return;
  Narrate("old disks");
  for (SimShard& shard : shards_) {
    shard.state = shard.old_state;
    shard.primary = Promote(Start(shard.old_disk, shard.steady_skew_ms));
    AttachReplica(shard, {});
  }
}

void World::StepClock(SimShard& shard) {
  constexpr int64_t kSteps[] = {6000, -6000, kHourMillis, -kHourMillis, 1000 * kHourMillis};
  if (std::exchange(shard.clock_is_wrong, true)) return;
  const int64_t step_ms = kSteps[site_.random() % std::size(kSteps)];
  Tamper(StrCat("the clock of ", shard.state.shard, " steps by ", step_ms));
  shard.primary->set_clock_ahead(shard.steady_skew_ms + step_ms);
  After(Millis(2000, 25'000), [this, &shard] {
    Tamper("the clock is right again");
    shard.clock_is_wrong = false;
    if (shard.primary != nullptr) shard.primary->set_clock_ahead(shard.steady_skew_ms);
  });
}

void World::HarmStore(Fault fault) {
  Objects& objects = site_.store.objects;
  if (store_is_away_ || objects.empty()) return;
  if (fault == Fault::kStoreGoesBack) {
    Tamper("the store goes back");
    objects = old_objects_;
  } else if (fault == Fault::kStoreLosesObject) {
    const auto lost = std::next(objects.begin(), Millis(0, std::ssize(objects) - 1));
    Tamper("the store loses " + lost->first);
    objects.erase(lost);
  } else {
    Tamper("the store vanishes");
    store_is_away_ = true;
    After(Millis(250, 20'000), [this, kept = std::exchange(objects, {})] {
      Tamper("the store returns");
      store_is_away_ = false;
      site_.store.objects = kept;
    });
  }
}

void World::Inject(Fault fault, SimShard& shard) {
  if (shard.primary == nullptr) return;
  switch (fault) {
    case Fault::kFailover:
    case Fault::kRestart:
      return Crash(shard, fault == Fault::kFailover);
    case Fault::kNewReplica:
      Narrate("a new replica of " + shard.state.shard);
      return AttachReplica(shard, SimRecorder::Disk(shard.replica->disk()));
    case Fault::kMove:
      return Move(shard);
    case Fault::kCopy:
      return StartCopy(shard);
    case Fault::kTwin:
      return StartTwin(shard);
    case Fault::kForeignShard:
      return StartForeignShard(shard);
    case Fault::kOldDisks:
      return StartOnOldDisks();
    case Fault::kClockStep:
      return StepClock(shard);
    case Fault::kUnrecorded:
      Narrate("no recording on " + shard.state.shard);
      shard.primary->SetRecording(false);
      return After(Millis(1000, 15'000), [&shard] {
        if (shard.primary != nullptr) shard.primary->SetRecording(true);
      });
    case Fault::kStoreFails:
      failing_percent_ = site_.Chance(50) ? 100 : 3;
      Narrate(StrCat("requests fail: ", failing_percent_, "%"));
      return After(Millis(250, 25'000), [this] { failing_percent_ = 0; });
    case Fault::kStoreVanishes:
    case Fault::kStoreLosesObject:
    case Fault::kStoreGoesBack:
      return HarmStore(fault);
  }
}

// --- Time and checks. ---

void World::TickPrimary(SimRecorder& node, const backup::ShardState& state, bool live,
                        bool may_prune) {
  node.Tick(state, live ? BaseTaker::kAnotherReplica : BaseTaker::kPrimary, may_prune);
  const int64_t wall_ms = site_.now_ms + node.clock_ahead_ms();
  // The marks wait out a small step back of the clock.
  const int64_t mark_ms =
      std::clamp(node.disk().marked_ms, wall_ms, wall_ms + RecordingMachine::kClockStepMillisMax);
  for (const slots::Slot slot : state.slots.ToVector()) {
    model_.NoteValue(slot, node.disk().data[slot], {wall_ms, mark_ms});
    if (site_.Chance(25)) node.Write("MIX", slot, site_.random());
    model_.NoteValue(slot, node.disk().data[slot], {wall_ms, mark_ms + kTickMillis});
    if (live) model_.NoteLive(slot, node.disk().data[slot]);
  }
}

std::optional<uint32_t> World::GreenAgeSeconds() {
  if (!AllAreUp()) return std::nullopt;
  for (size_t i = 0; i < shards_.size(); ++i) {
    std::optional<admin::HealthReport>& report = view_.nodes[i].report;
    report = admin::HealthReport();
    if (!shards_[i].primary->records()) {
      if (site_.old.skips_unrecorded) report.reset();
      continue;
    }
    // A warning is red too. It is ignored here, or the first fault would end all checks.
    const BackupStatus status = shards_[i].primary->Status();
    outcome_.warned |= status.failing();
    if (status.phase != "recording" || !status.error.empty()) return std::nullopt;
    report->backup_age_seconds = status.age_ms.value_or(0) / kMillisPerSecond;
  }
  const std::optional<uint32_t> age = view_.BackupAgeSeconds();
  return age > admin::kBackupAgeSecondsMax ? std::nullopt : age;
}

void World::Tick() {
  const std::optional<uint32_t> age = GreenAgeSeconds();
  if (!age.has_value()) trusted_from_ms_ = site_.now_ms + kNoticeMillis;
  if (age.has_value() && site_.now_ms >= trusted_from_ms_ &&
      site_.now_ms % kGreenCheckMillis == 0) {
    ++outcome_.green_checks;
    // One second is for the rounding, and one for the skew that the nodes cannot measure.
    Judge(model_.CheckLatest((*age + 2) * kMillisPerSecond));
  }
  if (site_.now_ms % kMomentCheckMillis == 0) Judge(model_.CheckListedMoments());
  const int64_t skew_ms = AllAreUp() ? std::abs(shards_.front().primary->clock_ahead_ms() -
                                                shards_.back().primary->clock_ahead_ms())
                                     : 0;
  for (SimShard& shard : shards_) {
    shard.state.skew_ms = skew_ms < kMillisPerSecond ? 0 : skew_ms;
    if (shard.primary != nullptr) {
      TickPrimary(*shard.primary, shard.state, /*live=*/true, age.has_value());
      shard.primary->Replicate(*shard.replica, Millis(0, 7));
    }
    shard.replica->Tick(std::nullopt, BaseTaker::kThisReplica, /*may_prune=*/false);
    if (shard.copy == nullptr) continue;
    TickPrimary(*shard.copy, shard.copy_state, /*live=*/false, /*may_prune=*/true);
    if (shard.copy->Status().phase == "starting") trusted_from_ms_ = site_.now_ms + kNoticeMillis;
  }
  if (foreign_ != nullptr) {
    // The model does not learn these values, so no moment may have them.
    for (size_t slot = 0; slot < kSlots && site_.Chance(25); ++slot)
      foreign_->Write("SET", slot, site_.random());
    foreign_->Tick(foreign_state_, BaseTaker::kPrimary, /*may_prune=*/false);
  }
  site_.now_ms += kTickMillis;
}

Outcome World::Run(const std::vector<Fault>& faults) && {
  const int64_t calm_ms = site_.now_ms + kFaultyMillis;
  for (int64_t ms = Millis(0, 20'000); ms < kFaultyMillis;
       ms += Millis(0, site_.Chance(55) ? 3000 : 40'000)) {
    After(ms, [&] {
      Inject(faults[site_.random() % faults.size()], shards_[site_.random() % shards_.size()]);
      if (AllAreUp() && !store_is_away_ && site_.Chance(25)) TakeSnapshots();
    });
  }
  while (outcome_.violation.empty() &&
         (!events_.empty() || site_.now_ms <= trusted_from_ms_ + kGreenCheckMillis)) {
    if (!events_.empty() && events_.begin()->first <= site_.now_ms)
      events_.extract(events_.begin()).mapped()();
    for (SimShard& shard : shards_) {
      // The operator follows the advice of a primary that has yielded to a copy.
      if (shard.primary != nullptr && shard.copy == nullptr &&
          shard.primary->machine().mode() == RecordingMachine::Mode::kStoppedAsCopy)
        shard.primary->machine().DemandBase();
    }
    Tick();
    if (site_.now_ms > calm_ms + kHealingMillisMax) Judge("the health stays red");
  }
  Judge(model_.CheckListedMoments());
  for (const auto& [name, bytes] : site_.store.objects) outcome_.story += name + "\n";
  return std::move(outcome_);
}

}  // namespace

std::vector<Fault> AllFaults() {
  std::vector<Fault> faults;
  for (int i = 0; i <= static_cast<int>(Fault::kStoreGoesBack); ++i)
    faults.push_back(static_cast<Fault>(i));
  return faults;
}

Outcome Simulate(uint64_t seed, const std::vector<Fault>& faults, const OldLogic& old) {
  return World(seed, old).Run(faults);
}

}  // namespace slotmesh::node::backup_sim
