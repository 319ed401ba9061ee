#include "node/persist/background_save.h"

#include <algorithm>
#include <utility>

#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kSaveSliceNanos = 250'000;
// So many times as long as a slice takes, clients are served in between.
constexpr int64_t kRestShare = 3;
// Under full load, a save delays clients by at most the inverse of this.
constexpr int64_t kWaitPerWork = 8;
// The keys that writes have had saved early lengthen a rest by at most this factor.
constexpr double kRestFactorMax = 16;

}  // namespace

SaveOptions RdbOptionsOf(const Engine& engine) {
  const Config& config = engine.config;
  SaveOptions options{.modules = engine.type_settings.module_values,
                      .output = {.compress = config.rdbcompression,
                                 .checksum = config.rdbchecksum,
                                 .key_delay_micros = config.rdb_key_save_delay},
                      .access = {.now = engine.now_ms, .lfu = engine.keyspace.lfu_settings()}};
  switch (config.maxmemory_policy) {
    case MaxmemoryPolicy::kVolatileLru:
    case MaxmemoryPolicy::kVolatileLrm:
    case MaxmemoryPolicy::kAllkeysLru:
    case MaxmemoryPolicy::kAllkeysLrm:
      options.access.kind = AccessNotes::Kind::kIdle;
      break;
    case MaxmemoryPolicy::kVolatileLfu:
    case MaxmemoryPolicy::kAllkeysLfu:
      options.access.kind = AccessNotes::Kind::kFrequency;
      break;
    case MaxmemoryPolicy::kVolatileRandom:
    case MaxmemoryPolicy::kVolatileTtl:
    case MaxmemoryPolicy::kAllkeysRandom:
    case MaxmemoryPolicy::kNoEviction:
      break;
  }
  for (const int index : engine.keyspace.whole_indexes()) {
    const Database& database = engine.keyspace.database(index);
    if (!database.record().has_value() || database.record()->limit.policy.empty()) continue;
    const bool lfu = database.access_policy() == AccessPolicy::kLfu;
    options.access.kinds[index] = lfu ? AccessNotes::Kind::kFrequency : AccessNotes::Kind::kIdle;
  }
  return options;
}

BackgroundSave::BackgroundSave(const Environment& environment, Job job)
    : env_(environment),
      job_(std::move(job)),
      begin_ms_(env_.engine.now_ms),
      budget_(kWaitPerWork) {
  StepSoon();
}

int64_t BackgroundSave::seconds() const {
  return (env_.engine.now_ms - begin_ms_) / kMillisPerSecond;
}

void BackgroundSave::StepSoon() {
  if (rests_) return;
  if (std::exchange(step_posted_, true)) return;
  env_.post(lifetime_.Guard([this] {
    step_posted_ = false;
    Step();
  }));
}

absl::Status BackgroundSave::Begin() {
  if (job_.may_begin != nullptr && !job_.may_begin()) return absl::OkStatus();
  // Another walk is under way, of slots that move perhaps: the timer tries again.
  if (job_.keys && !env_.snapshots.RequestTurn(std::nullopt)) return absl::OkStatus();
  const ServerObserver* const modules = env_.engine.observer;
  if (job_.keys && modules != nullptr && modules->LagsBehindKeys()) return absl::OkStatus();
  SaveOptions options = RdbOptionsOf(env_.engine);
  options.form = FittingForm(env_.engine.keyspace, options.modules, job_.form, job_.only);
  options.keys = job_.keys;
  options.only = job_.only;
  options.slots = job_.slots;
  // As in a slot move, modules hear nothing of a save that has only some databases.
  if (modules != nullptr && modules->HearsSaves() && job_.only.empty()) {
    options.announce_in_child = [this](bool ended) {
      env_.engine.journal.set_audience(Audience::kNobody);  // The sinks belong to the parent.
      env_.engine.observer->OnSave(ended ? ServerObserver::Save::kEnded : job_.event);
    };
  }
  const auto step = lifetime_.Guard([this] {
    if (!rests_) Step();
  });
  absl::StatusOr<std::unique_ptr<RdbSave>> save = RdbSave::Start(
      env_.snapshots, job_.file, job_.notes(), options, [this, step] { env_.post(step); });
  if (!save.ok()) return save.status();
  save_ = *std::move(save);
  absl::Status begun = job_.on_begin();
  // After on_begin, because a module's writes in this event are not in the file.
  announced_.emplace(env_.engine);
  return begun;
}

void BackgroundSave::GoOn(int64_t slice_nanos, uint64_t slice_keys) {
  // Writes save keys too, so the walk leaves them its share of the engine's time. A slice within a
  // big value has no keys to compare with.
  const auto all_keys = static_cast<double>(keys() - std::exchange(keys_before_, keys()));
  const double factor =
      slice_keys == 0 ? 1 : std::min(all_keys / static_cast<double>(slice_keys), kRestFactorMax);
  const uint64_t commands = env_.engine.stats.commands_processed;
  const bool busy = std::exchange(commands_before_, commands) != commands;
  const int64_t now_ns = env_.engine.clock.MonotonicNanos();
  budget_.ResumeAt(now_ns);
  if (!busy || env_.post_after == nullptr) return StepSoon();
  rests_ = true;
  const auto resume = [this] {
    rests_ = false;
    Step();
  };
  const auto rest = static_cast<int64_t>(factor * static_cast<double>(slice_nanos * kRestShare));
  budget_.ResumeAt(now_ns + rest);
  env_.post_after(std::chrono::nanoseconds(rest), lifetime_.Guard(resume));
}

void BackgroundSave::Step() {
  absl::Status status;
  if (save_ == nullptr) status = Begin();
  if (status.ok()) {
    if (save_ == nullptr) return;
    save_->set_key_delay(env_.engine.config.rdb_key_save_delay);
    Clock& clock = env_.engine.clock;
    const int64_t begin = clock.MonotonicNanos();
    const int64_t end = begin + budget_.Begin(begin, kSaveSliceNanos);
    const uint64_t keys_at_begin = keys();
    if (!save_->Step([&] { return clock.MonotonicNanos() >= end; })) {
      if (save_->has_work()) GoOn(clock.MonotonicNanos() - begin, keys() - keys_at_begin);
      return;
    }
    status = save_->status();
  }
  announced_.reset();
  const auto on_end = std::move(job_.on_end);
  on_end(status);
}

}  // namespace slotmesh::node
