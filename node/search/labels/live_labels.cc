#include "node/search/labels/live_labels.h"

#include <utility>

#include "node/commands/timeseries/series_lookup.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kScannedKeyNanos = 50;
constexpr int64_t kIndexedKeyNanos = 1000;

}  // namespace

LiveLabels::LiveLabels(Keyspace& keyspace, Scheduler& scheduler, IndexMemory& memory)
    : ScheduledTask(scheduler, Lane::kIndexing), keyspace_(keyspace), memory_(memory) {
  keyspace_.set_extension_listener(this);
}

LiveLabels::~LiveLabels() { keyspace_.set_extension_listener(nullptr); }

const LabelIndex* LiveLabels::CatchUp(int database, Budget& budget) {
  const auto found = databases_.find(database);
  if (found == databases_.end()) return &empty_;
  return Scan(database, found->second, budget) ? &found->second.index : nullptr;
}

void LiveLabels::Report(int database, OfDatabase& labels, uint64_t bytes) {
  memory_.Change(database, {.counted = std::exchange(labels.reported_bytes, bytes)},
                 {.counted = bytes});
}

void LiveLabels::Schedule(int database) {
  unfinished_.insert(database);
  Wake();
}

void LiveLabels::OnPlaced(int database, const HashedKey& key, const Entry& entry) {
  const timeseries::Series* const series = timeseries::SeriesIn(&entry);
  if (series == nullptr) return;
  OfDatabase& labels = databases_[database];
  labels.index.Put(key.bytes, series->labels);
  Report(database, labels, labels.index.bytes());
}

void LiveLabels::OnLeaving(int database, const HashedKey& key, const Entry& entry) {
  const timeseries::Series* const series = timeseries::SeriesIn(&entry);
  if (series == nullptr || series->labels.empty()) return;
  OfDatabase& labels = databases_[database];
  labels.index.Erase(key.bytes);
  Report(database, labels, labels.index.bytes());
}

void LiveLabels::OnSlotUnlinked(int database, int /*slot*/) {
  const auto found = databases_.find(database);
  if (found == databases_.end() || found->second.index.size() == 0) return;
  found->second.sweeps_left = found->second.swept ? 2 : 1;
  Schedule(database);
}

void LiveLabels::OnSlotLinked(int database, int slot) {
  OfDatabase& labels = databases_[database];
  const auto added =
      labels.unscanned.insert(slot - std::as_const(keyspace_).database(database).first_slot());
  // The cursor was for another slot, or for an earlier table of this one.
  if (added.first == labels.unscanned.begin()) labels.scan_cursor = 0;
  Schedule(database);
}

void LiveLabels::OnSwapped(int a, int b) {
  decltype(databases_)::node_type nodes[] = {databases_.extract(a), databases_.extract(b)};
  for (auto& node : nodes) {
    if (node) Report(node.key(), node.mapped(), 0);
  }
  for (auto& node : nodes) {
    if (!node) continue;
    node.key() = node.key() == a ? b : a;
    Report(node.key(), node.mapped(), node.mapped().index.bytes());
    Schedule(node.key());
    databases_.insert(std::move(node));
  }
}

bool LiveLabels::Scan(int database, OfDatabase& labels, Budget& budget) {
  const Database& keys = std::as_const(keyspace_).database(database);
  while (!labels.unscanned.empty()) {
    const int slot = keys.first_slot() + *labels.unscanned.begin();
    labels.scan_cursor = keys.Scan(labels.scan_cursor, slot, [&](const Entry& entry) {
      const timeseries::Series* const series = timeseries::SeriesIn(&entry);
      if (series != nullptr) labels.index.Put(entry.key(), series->labels);
      budget.Spend(series != nullptr ? kIndexedKeyNanos : kScannedKeyNanos);
    });
    if (labels.scan_cursor == 0) labels.unscanned.erase(labels.unscanned.begin());
    Report(database, labels, labels.index.bytes());
    if (!budget.Spend(kScannedKeyNanos)) break;
  }
  return labels.unscanned.empty();
}

bool LiveLabels::Sweep(int database, OfDatabase& labels, Budget& budget) {
  const Database& keys = std::as_const(keyspace_).database(database);
  while (labels.sweeps_left > 0) {
    labels.swept = LabelIndex::Cursor(labels.index, {}, labels.swept).Next();
    if (!labels.swept) {
      --labels.sweeps_left;
    } else if (timeseries::SeriesIn(keys.FindRaw(HashKey(keyspace_, *labels.swept))) == nullptr) {
      labels.index.Erase(*labels.swept);
    }
    if (!budget.Spend(kIndexedKeyNanos)) break;
  }
  Report(database, labels, labels.index.bytes());
  return labels.sweeps_left == 0;
}

void LiveLabels::Step(Budget& budget) {
  while (!unfinished_.empty()) {
    const int database = *unfinished_.begin();
    if (const auto found = databases_.find(database); found != databases_.end()) {
      if (!Scan(database, found->second, budget) || !Sweep(database, found->second, budget))
        return Wake();
      if (found->second.index.size() == 0) databases_.erase(found);
    }
    unfinished_.erase(database);
  }
}

}  // namespace slotmesh::node::search
