#include "node/app/cron.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <utility>

#include "boost/asio/post.hpp"
#include "node/commands/hashes/field_expiry.h"
#include "node/engine/expiry_role.h"
#include "node/engine/memory_limit.h"
#include "node/engine/request_filter.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// The bounds of active expiry.
struct ExpiryPace {
  int64_t percent;  // Of the engine's time.
  int64_t slice_micros;
  uint64_t slice_buckets;
  uint64_t worthwhile;  // Another slice follows one that has removed this many keys.
};

// The bounds grow with active-expire-effort, 1 to 10, in the same steps as in Redis.
ExpiryPace ExpiryPaceOf(const Config& config) {
  const int64_t steps = config.active_expire_effort - 1;
  return {.percent = 25 + 2 * steps,
          .slice_micros = 1000 + 250 * steps,
          .slice_buckets = static_cast<uint64_t>(65536 + 16384 * steps),
          .worthwhile = static_cast<uint64_t>(32 - 3 * steps)};
}

}  // namespace

void Cron::Start() {
  RefreshMemory();
  Arm();
}

void Cron::Stop() {
  stopped_ = true;
  timer_.cancel();
  deadline_timer_.cancel();
}

int64_t Cron::hz() const {
  int64_t hz = engine_.config.hz;
  if (!engine_.config.dynamic_hz) return hz;
  const auto clients = static_cast<int64_t>(server_.connection_count());
  while (hz * Server::kHousekeepingSlice < clients && hz < kHzMax) hz *= 2;
  return std::min(hz, kHzMax);
}

void Cron::Arm() {
  timer_.expires_after(std::chrono::microseconds(PeriodMicros()));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (error || stopped_) return;
    if (!paused_) TimedTick();
    Arm();
  });
}

void Cron::TimedTick() {
  const int64_t begin = engine_.clock.MonotonicNanos();
  Tick();
  const auto micros = static_cast<uint64_t>((engine_.clock.MonotonicNanos() - begin) / 1000);
  engine_.stats.loop.AddTurn(micros, 0);
  engine_.stats.loop.timer_micros += micros;
}

void Cron::Tick() {
  server_.BeginTurn();
  FreeUnusedNames();
  RefreshMemory();
  engine_.stats.SampleRates(engine_.clock.MonotonicNanos() / kNanosPerMilli);
  server_.Housekeep();
  EndDueWaits();
  for (const auto& task : tasks_) task();
  engine_.parking.Release([&](const ParkingLot::Place& place) {
    if (place.reason == ParkReason::kStart) return true;
    return place.reason == ParkReason::kPause &&
           engine_.pause.active(engine_.now_ms) == Pause::Kind::kNone;
  });
  FollowPause(engine_);
  // Keys that expired, slots that moved.
  server_.dispatcher().ServeReadyKeys();
  const int64_t elapsed_ns = engine_.turn_ns - std::exchange(last_tick_ns_, engine_.turn_ns);
  const int64_t period = std::clamp(elapsed_ns / kNanosPerMicro, PeriodMicros(), kMicrosPerSecond);
  expiry_budget_micros_ = period * ExpiryPaceOf(engine_.config).percent / 100;
  if (active_expiry_ && MayExpire() && !expiry_posted_) ExpirySlice();
  if (engine_.memory_limit != nullptr) engine_.memory_limit->EnforceDatabases();
}

// While clients wait nothing may change, so that another node can take over; nor while the data is
// loaded, which says itself what has expired; and a replica's keys are its primary's to remove, as
// imported ones are their source's.
bool Cron::MayExpire() const {
  if (defers_expiry_ != nullptr && defers_expiry_()) return false;
  return engine_.pause.active(engine_.now_ms) == Pause::Kind::kNone && !engine_.loading.active &&
         !engine_.replication.is_replica && !engine_.config.import_mode;
}

void Cron::EndDueWaits() {
  if (defers_timeouts_ != nullptr && defers_timeouts_()) return;
  engine_.blocked.EndDue(engine_.now_ms);
  const int64_t deadline = engine_.blocked.next_deadline_ms();
  if (deadline == BlockedClients::kNoDeadline) return;
  const int64_t left = std::max<int64_t>(deadline - engine_.now_ms, 1);
  if (left * 1000 >= PeriodMicros()) return;
  deadline_timer_.expires_after(std::chrono::milliseconds(left));
  deadline_timer_.async_wait([this](const boost::system::error_code& error) {
    if (error || stopped_ || paused_) return;
    server_.BeginTurn();
    EndDueWaits();
  });
}

void Cron::RefreshMemory() {
  const uint64_t commands = engine_.stats.commands_processed;
  const bool ran_commands = std::exchange(commands_at_last_tick_, commands) != commands;
  gauge_.RefreshIfDue(engine_.now_ms, ran_commands || engine_.loading.active);
  engine_.used_memory_bytes = gauge_.used_bytes();
  engine_.stats.peak_memory_bytes =
      std::max(engine_.stats.peak_memory_bytes, engine_.used_memory_bytes);
}

// Once a second, so that the names of short-lived hashes stay shared in between.
void Cron::FreeUnusedNames() {
  if (engine_.turn_ns - names_freed_ns_ < kNanosPerSecond) return;
  names_freed_ns_ = engine_.turn_ns;
  engine_.shared_names.FreeUnused();
}

uint64_t Cron::ExpireFields(int database, std::string_view key) {
  // The sweep's next round removes the due fields that this call leaves.
  bool done;
  return ExpireFieldsOf(engine_, database, key,
                        {.fields_max = kExpiryFieldsPerKey, .buckets_max = kExpiryBucketsPerKey},
                        &done);
}

// What modules do about it goes out with it.
void Cron::ExpireAlone(Database& database, std::string_view key) {
  const JournalScope unit(engine_.journal);
  // Gone with the look.
  (void)database.FindRead(HashKey(engine_.keyspace, key), engine_.now_ms,
                          {.touch = false, .count = false});
  if (engine_.unit_end != nullptr && engine_.unit_end->pending()) engine_.unit_end->Run();
}

void Cron::ExpirySlice() {
  ExpiryPace pace = ExpiryPaceOf(engine_.config);
  const int64_t begin = engine_.clock.MonotonicNanos();
  const int64_t usual_micros = pace.slice_micros;
  pace.slice_micros = expiry_slices_.Begin(begin, usual_micros * kNanosPerMicro) / kNanosPerMicro;
  pace.slice_buckets *= static_cast<uint64_t>(pace.slice_micros / usual_micros);
  const auto spent = [&] { return (engine_.clock.MonotonicNanos() - begin) / 1000; };
  uint64_t removed = 0;
  uint64_t buckets = 0;
  server_.BeginTurn();
  const auto due =
      engine_.notifier.modules_hear(kNotifyExpired) ? Database::Due::kName : Database::Due::kRemove;
  const int first = expiry_database_;
  do {
    Database& db = engine_.keyspace.database(expiry_database_);
    bool exhausted = false;
    for (bool more = db.expiring() + db.with_expiring_parts() > 0; more && !exhausted;) {
      const Database::ExpiryStep step = db.ExpireSome(
          engine_.now_ms, pace.slice_buckets - buckets,
          [&] { return spent() >= pace.slice_micros; }, due);
      removed += step.removed + step.due_keys.size();
      for (const std::string& key : step.due_keys) ExpireAlone(db, key);
      for (const std::string& key : step.due_parts) removed += ExpireFields(db.index(), key);
      buckets += step.buckets;
      exhausted = spent() >= pace.slice_micros || buckets >= pace.slice_buckets;
      // A step also ends once it has named a few keys, which is far less than a slice can remove.
      more = step.due_keys.size() >= Database::kDuePartsMax;
    }
    if (exhausted) break;
    expiry_database_ = std::max(engine_.keyspace.NextIndex(expiry_database_), 0);
  } while (expiry_database_ != first);
  const int64_t micros = spent();
  expiry_budget_micros_ -= std::max<int64_t>(micros, 1);
  engine_.stats.expiry_micros += micros;
  if (micros >= pace.slice_micros) ++engine_.stats.expiry_slices_cut;
  const int64_t threshold = engine_.config.latency_monitor_threshold;
  if (threshold != 0 && micros / 1000 >= threshold && engine_.latency_monitor != nullptr) {
    engine_.latency_monitor->Add("expire-cycle", engine_.now_ms / 1000, micros / 1000);
  }
  if (removed < pace.worthwhile || expiry_budget_micros_ <= 0) return;
  expiry_posted_ = true;
  boost::asio::post(io_, [this, due_ns = begin + micros * kNanosPerMicro] {
    expiry_posted_ = false;
    if (stopped_ || !active_expiry_ || !MayExpire()) return;
    expiry_slices_.ResumeAt(due_ns);
    ExpirySlice();
  });
}

}  // namespace slotmesh::node
