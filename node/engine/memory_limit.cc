#include "node/engine/memory_limit.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "absl/status/status.h"
#include "node/engine/evictors.h"
#include "node/engine/request_filter.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// Up to a tenacity of 10 the budget grows by 50 us a step, above by 15 per cent.
constexpr int64_t kLinearTenacityMax = 10;
constexpr int64_t kMicrosPerTenacity = 50;
constexpr double kGrowthPerTenacity = 1.15;
constexpr int64_t kNoLimitTenacity = 100;

}  // namespace

int64_t EvictionBudgetMicros(int64_t tenacity) {
  if (tenacity >= kNoLimitTenacity) return std::numeric_limits<int64_t>::max() / kNanosPerMicro;
  if (tenacity <= kLinearTenacityMax) return tenacity * kMicrosPerTenacity;
  const double most = static_cast<double>(kLinearTenacityMax * kMicrosPerTenacity);
  return static_cast<int64_t>(
      most * std::pow(kGrowthPerTenacity, static_cast<double>(tenacity - kLinearTenacityMax)));
}

MemoryLimit::MemoryLimit(Engine& engine, const MemoryGauge& gauge)
    : engine_(engine),
      gauge_(gauge),
      evictors_(std::make_unique<Evictors>(engine.keyspace, engine.config)) {}

MemoryLimit::~MemoryLimit() = default;

void MemoryLimit::FollowSettings(ConfigStore& store) {
  evictors_->Configure(store.config());
  store.OnChange({"maxmemory-policy", "maxmemory-samples", "lazyfree-lazy-eviction"},
                 [this](const Config& config) {
                   evictors_->Configure(config);
                   return absl::OkStatus();
                 });
  store.OnChange({"maxmemory"}, [this](const Config& config) {
    if (config.maxmemory != 0) Wake();
    return absl::OkStatus();
  });
}

uint64_t MemoryLimit::EvictableKeys() const {
  // The source of an import decides which keys go.
  return engine_.config.import_mode ? 0 : evictors_->EvictableKeys();
}

uint64_t MemoryLimit::EvictableKeys(const Database& database) const {
  if (engine_.config.import_mode || database.limit().maxmemory == 0) return 0;
  return evictors_->Of(database).Candidates();
}

uint64_t MemoryLimit::uncounted_bytes() const {
  uint64_t bytes = 0;
  for (const auto& part : uncounted_) bytes += part();
  return bytes;
}

uint64_t MemoryLimit::counted_bytes() const {
  const uint64_t uncounted = uncounted_bytes();  // May refresh the gauge.
  const uint64_t used = gauge_.used_bytes();
  return used - std::min(used, uncounted);
}

int64_t MemoryLimit::exceeded_micros() const {
  if (exceeded_since_ns_ == 0) return 0;
  return (engine_.clock.MonotonicNanos() - exceeded_since_ns_) / kNanosPerMicro;
}

MemoryLimit::State MemoryLimit::Enforce() {
  const uint64_t limit = engine_.config.maxmemory;
  const uint64_t counted = limit == 0 ? 0 : counted_bytes();
  const bool awaited_frees = std::exchange(awaits_frees_, false);
  if (counted <= limit || !MayEvict()) [[likely]] {
    NoteState(State::kFits);
  } else if (engine_.config.import_mode) {
    // The source of the import decides which keys go, so the node refuses writes instead.
    NoteState(State::kFull);
  } else {
    NoteState(Evict(counted - limit));
  }
  if (awaited_frees && !awaits_frees_) [[unlikely]] {
    engine_.parking.Release(
        [](const ParkingLot::Place& place) { return place.reason == ParkReason::kFrees; });
  }
  return state_;
}

MemoryLimit::State MemoryLimit::DatabaseState(int database) const {
  const Database& db = std::as_const(engine_.keyspace).database(database);
  // A frozen database is changing hands. Its writes wait, and the next owner applies the limit.
  if (!ExceedsOwnLimit(db) || !MayEvict() || engine_.keyspace.IsFrozen(database)) {
    return State::kFits;
  }
  const bool can_evict = !engine_.config.import_mode && evictors_->Of(db).Candidates() > 0;
  return can_evict ? State::kEvicting : State::kFull;
}

MemoryLimit::State MemoryLimit::EnforceDatabase(int database) {
  if (const State state = DatabaseState(database); state != State::kEvicting) return state;
  const Database& db = engine_.keyspace.database(database);
  uint64_t freed = 0;
  const State state = EvictUntil([&] { return EvictOne(evictors_->Of(db), &freed); },
                                 [&](bool) { return !ExceedsOwnLimit(db); });
  if (state == State::kEvicting) Wake();
  return state;
}

void MemoryLimit::EnforceDatabases() {
  for (const int index : engine_.keyspace.whole_indexes()) EnforceDatabase(index);
}

void MemoryLimit::Continue() {
  in_background_ = false;
  Enforce();
  EnforceDatabases();
}

bool MemoryLimit::MayEvict() const {
  if (engine_.loading.active) return false;
  if (engine_.pause.active(engine_.now_ms) != Pause::Kind::kNone) return false;
  if (engine_.keyspace.expiry_mode() != ExpiryMode::kDelete) return false;
  return engine_.role->MayAcknowledge();
}

MemoryLimit::State MemoryLimit::EvictUntil(absl::FunctionRef<Evictor::Outcome()> evict_one,
                                           absl::FunctionRef<bool(bool look)> fits) {
  const int64_t begin = engine_.clock.MonotonicNanos();
  const int64_t budget_ns =
      EvictionBudgetMicros(engine_.config.maxmemory_eviction_tenacity) * kNanosPerMicro;
  const auto spent = [&] { return engine_.clock.MonotonicNanos() - begin; };
  State state = State::kFits;
  uint64_t searches = 0;
  for (uint64_t rounds = 1; state == State::kFits; ++rounds) {
    const Evictor::Outcome outcome = evict_one();
    const bool look = rounds % kKeysPerLook == 0;
    searches = outcome == Evictor::Outcome::kSearching ? searches + 1 : 0;
    if (outcome == Evictor::Outcome::kNothing) {
      state = State::kFull;
    } else if (fits(look)) {
      break;
    } else if (look && (searches >= kSearchesMax || spent() > budget_ns)) {
      state = State::kEvicting;
    }
  }
  AddLatency("eviction-cycle", spent());
  return state;
}

MemoryLimit::State MemoryLimit::Evict(uint64_t excess) {
  uint64_t freed = 0;
  const auto evict_one = [&] {
    return evictors_->ForNode(engine_.random,
                              [&](Evictor& evictor) { return EvictOne(evictor, &freed); });
  };
  const State state = EvictUntil(evict_one, [&](bool look) {
    // `freed` misses the values that are freed in the background.
    return freed >= excess || (look && engine_.config.lazyfree_lazy_eviction &&
                               counted_bytes() <= engine_.config.maxmemory);
  });
  if (state != State::kFull) return state;
  awaits_frees_ = pending_frees_ && pending_frees_() > 0;
  if (awaits_frees_) return State::kEvicting;
  // The last frees may have ended since `excess` was measured.
  return counted_bytes() <= engine_.config.maxmemory ? State::kFits : State::kFull;
}

Evictor::Outcome MemoryLimit::EvictOne(Evictor& evictor, uint64_t* freed) {
  const bool timed = engine_.config.latency_monitor_threshold != 0;
  const int64_t begin = timed ? engine_.clock.MonotonicNanos() : 0;
  uint64_t before = 0;
  // What modules do about it goes out with it.
  const JournalScope unit(engine_.journal);
  const Evictor::Outcome outcome = evictor.EvictOne(engine_.now_ms, engine_.random, [&](bool gone) {
    if (!gone) {
      before = gauge_.used_bytes();
    } else {
      *freed += before - std::min(before, gauge_.used_bytes());
      if (timed) AddLatency("eviction-del", engine_.clock.MonotonicNanos() - begin);
    }
  });
  const bool outermost = engine_.journal.depth() == 1;
  if (outermost && engine_.unit_end != nullptr && engine_.unit_end->pending()) {
    engine_.unit_end->Run();
  }
  return outcome;
}

void MemoryLimit::AddLatency(std::string_view event, int64_t nanos) const {
  const int64_t threshold = engine_.config.latency_monitor_threshold;
  const int64_t millis = nanos / kNanosPerMicro / kMicrosPerMilli;
  if (threshold == 0 || millis < threshold || engine_.latency_monitor == nullptr) return;
  engine_.latency_monitor->Add(event, engine_.now_ms / kMillisPerSecond, millis);
}

void MemoryLimit::NoteState(State state) {
  state_ = state;
  if (state == State::kFits) {
    exceeded_micros_ += exceeded_micros();
    exceeded_since_ns_ = 0;
    return;
  }
  if (exceeded_since_ns_ == 0) exceeded_since_ns_ = engine_.clock.MonotonicNanos();
  if (state == State::kEvicting) Wake();
}

void MemoryLimit::Wake() {
  if (in_background_ || !wake_) return;
  in_background_ = true;
  wake_();
}

}  // namespace slotmesh::node
