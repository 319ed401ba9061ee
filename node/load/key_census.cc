#include "node/load/key_census.h"

#include <algorithm>
#include <utility>

#include "admin/load/totals.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

void KeyCensus::Start() {
  walk_.emplace(Walk()).slots.resize(engine_.keyspace.cluster() ? slots::kSlotCount : 0);
}

void KeyCensus::Refresh() {
  if (running()) return;
  if (!last_.end_ns.has_value()) return Start();
  const int64_t rest_ns = last_.outdated
                              ? kShortRestFactor * last_.busy_ns
                              : std::max(kRestFactor * last_.busy_ns, kRestMillis * kNanosPerMilli);
  const int64_t overdue_ns = engine_.clock.MonotonicNanos() - *last_.end_ns - rest_ns;
  if (overdue_ns > kOutdatedMillis * kNanosPerMilli) last_.outdated = true;
  if (overdue_ns >= 0) Start();
}

void KeyCensus::Invalidate() {
  last_.outdated = true;
  if (walk_.has_value()) walk_->outdated = true;
}

void KeyCensus::Remeasure() {
  // A walk for which another caller waits must be allowed to end.
  if (awaited_walks_ == 0) Start();
  awaited_walks_ = awaited_walks_ == 0 ? 1 : 2;
}

void KeyCensus::Step() {
  if (!walk_.has_value()) return;
  Walk& walk = *walk_;
  const int64_t begin_ns = engine_.clock.MonotonicNanos();
  const auto next = WalkKeys(engine_, walk.cursor, [&walk](const MeasuredKey& key) {
    walk.biggest.Add(key);
    walk.prefixes.Add(key);
    walk.all = {walk.all.keys + 1, walk.all.bytes + key.bytes};
    if (key.slot >= walk.slots.size()) return;
    ++walk.slots[key.slot].keys;
    walk.slots[key.slot].bytes += key.bytes;
  });
  const int64_t now_ns = engine_.clock.MonotonicNanos();
  walk.busy_ns += now_ns - begin_ns;
  if (next.has_value()) {
    walk.cursor = *next;
    return;
  }
  walk.end_ns = now_ns;
  last_ = std::move(walk);
  walk_.reset();
  if (awaited_walks_ > 0 && --awaited_walks_ > 0) Start();
}

std::optional<uint8_t> KeyCensus::percent_measured() const {
  if (awaited_walks_ == 0 || !walk_.has_value()) return std::nullopt;
  return awaited_walks_ > 1 ? 0 : PercentWalked();
}

std::optional<uint8_t> KeyCensus::percent_refreshed() const {
  if (last_.end_ns.has_value() && !last_.outdated) return std::nullopt;
  return PercentWalked();
}

uint8_t KeyCensus::PercentWalked() const {
  const uint64_t keys = walk_.has_value() ? walk_->all.keys : 0;
  return std::min<uint64_t>(100 * keys / std::max<uint64_t>(1, engine_.keyspace.size()), 99);
}

admin::CensusReport KeyCensus::Report() const {
  admin::CensusReport report{.measured_seconds_ago = age_seconds(),
                             .percent_refreshed = percent_refreshed(),
                             .keys = last_.all.keys,
                             .bytes = last_.all.bytes,
                             .prefixes = last_.prefixes.rows()};
  admin::KeepGreatest(kReportedPrefixes, &admin::KeyLoad::bytes, &report.prefixes);
  return report;
}

std::optional<uint64_t> KeyCensus::age_seconds() const {
  if (!last_.end_ns.has_value()) return std::nullopt;
  return (engine_.clock.MonotonicNanos() - *last_.end_ns) / kNanosPerSecond;
}

// A key that came or went since the walk counts as one of mean size, not as a share of a huge key.
uint64_t KeyCensus::EstimateBytes(slots::Slot slot, uint64_t keys) const {
  if (keys == 0) return 0;
  const Size all =
      last_.all.keys > 0 ? last_.all : Size{engine_.keyspace.size(), engine_.used_memory_bytes};
  const Size known = SizeOf(slot);
  uint64_t mean = all.bytes / std::max<uint64_t>(1, all.keys);
  if (known.keys > 0) mean = std::min(mean, known.bytes / known.keys);
  return known.bytes + keys * mean - known.keys * mean;
}

}  // namespace slotmesh::node
