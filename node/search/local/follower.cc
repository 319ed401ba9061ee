#include "node/search/local/follower.h"

#include <algorithm>
#include <utility>

#include "node/engine/memory_limit.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kLookupNanos = 200;

}  // namespace

slots::SlotSet SlotsOfDatabase(const Keyspace& keyspace, int database) {
  if (keyspace.IsWhole(database)) return slots::SlotSet::Of(database, database);
  return keyspace.cluster() ? slots::SlotSet::All() : slots::SlotSet::Of(0, 0);
}

Follower::Follower(const Engine& engine, IndexMemory& memory, int database,
                   std::shared_ptr<const Definition> definition)
    : engine_(engine),
      memory_(memory),
      database_(database),
      whole_(engine.keyspace.IsWhole(database)),
      definition_(std::move(definition)),
      index_(std::make_unique<Index>(definition_)),
      stale_(SlotsOfDatabase(engine.keyspace, database)) {}

Follower::~Follower() {
  memory_.Change(database_, reported_, {});
  memory_.Discard(std::move(index_));
}

void Follower::OnTouched(const HashedKey& key, bool evicted) {
  if (scanning_ && stale_.Contains(SlotOf(key))) return;
  if (!touched_.Add(key)) OnSlotReplaced(SlotOf(key));
  if (evicted) ++evicted_;
  Report();
}

void Follower::OnSlotReplaced(slots::Slot slot) {
  stale_.Add(slot);
  scanning_ = true;
  if (slot == scan_slot_) scan_cursor_ = 0;
}

void Follower::OnAllReplaced() {
  stale_ = SlotsOfDatabase(engine_.keyspace, database_);
  obsolete_ = scanning_ = true;
  scan_cursor_ = 0;
  Report();
}

bool Follower::IsCurrent() const {
  return !scanning_ && touched_.empty() && !index_->NextExpired(engine_.now_ms);
}

bool Follower::LacksMemory() const {
  if (!scanning_ || engine_.memory_limit == nullptr || engine_.replication.is_replica) return false;
  const auto exceeds = [](uint64_t used, uint64_t limit) {
    return limit != 0 && used - used / 11 > limit;
  };
  return exceeds(engine_.memory_limit->counted_bytes(), engine_.config.maxmemory) ||
         exceeds(keys().bytes(), keys().limit().maxmemory);
}

bool Follower::CatchUp(Budget& budget) {
  if (IsCurrent()) return true;
  if (std::exchange(obsolete_, false)) {
    memory_.Discard(std::exchange(index_, std::make_unique<Index>(definition_)));
    removing_.Clear();
    evicted_ = 0;
  }
  needs_maintenance_ = true;
  if (scanning_) scanning_ = !RemoveStale(budget) || !ScanStale(budget);
  while (!budget.ended() && !touched_.empty()) UpdateOldest(budget);
  while (!budget.ended() && UpdateNamed(index_->NextExpired(engine_.now_ms), budget)) continue;
  Measure();
  return IsCurrent();
}

void Follower::ReduceBacklog(size_t backlog, Budget& budget) {
  if (touched_.size() <= backlog) return;
  needs_maintenance_ = true;
  while (touched_.size() > backlog) UpdateOldest(budget);
  Measure();
}

void Follower::Maintain(Budget& budget) {
  while (!budget.ended() && UpdateNamed(index_->NextToCompact(), budget)) continue;
  needs_maintenance_ = !index_->Maintain(budget) || budget.ended();
  Measure();
}

bool Follower::RemoveStale(Budget& budget) {
  while (removing_.empty() || index_->RemoveSlots(removing_, &removal_cursor_, budget)) {
    removing_ = stale_ & index_->used_slots();
    if (removing_.empty()) return true;
    removal_cursor_ = 0;
  }
  return false;
}

bool Follower::ScanStale(Budget& budget) {
  if (keys().size() == 0) stale_.Clear();
  const bool pauses = LacksMemory();
  do {
    if (scan_cursor_ == 0) {
      std::optional<slots::Slot> next = stale_.NextFrom(scan_slot_);
      if (!next) next = stale_.First();
      if (!next) return true;
      scan_slot_ = *next;
    }
    if (pauses && keys().slot_size(scan_slot_) > 0) return false;
    stale_.Remove(scan_slot_);
    scan_cursor_ = keys().Scan(scan_cursor_, scan_slot_, [&](const Entry& entry) {
      budget.Spend(kLookupNanos);
      if (entry.is_string() || !index_->Covers(entry.key())) return;
      index_->Update(entry.key(), scan_slot_, &entry, engine_.now_ms, budget);
    });
  } while (budget.Spend(kLookupNanos / 10));
  return false;
}

void Follower::UpdateOldest(Budget& budget) {
  Update(touched_.oldest(), budget);
  touched_.RemoveOldest();
  // Under a load that leaves Maintain() too little time, the writes pay for their garbage.
  if (measured_.transient > 2 * measured_.lasting) UpdateNamed(index_->NextToCompact(), budget);
}

bool Follower::UpdateNamed(const std::optional<std::string>& key, Budget& budget) {
  if (key) Update(HashKey(engine_.keyspace, *key), budget);
  return key.has_value();
}

void Follower::Update(const HashedKey& key, Budget& budget) {
  const slots::Slot slot = SlotOf(key);
  // A stale slot must get no document, because the deletion of its key would go unnoticed.
  const Entry* entry = stale_.Contains(slot) ? nullptr : keys().FindRaw(key);
  if (entry == nullptr && evicted_ > 0) --evicted_;
  index_->Update(key.bytes, slot, entry, engine_.now_ms, budget);
  budget.Spend(kLookupNanos);
}

void Follower::Measure() {
  const uint64_t bytes = index_->MemoryUsage();
  documents_ = index_->Figures().documents;
  measured_.transient = std::min<uint64_t>(bytes, index_->GarbageBytes());
  measured_.lasting = bytes - measured_.transient;
  evicted_ = std::min<uint64_t>(evicted_, touched_.size());
  Report();
}

void Follower::Report() {
  // Without documents nothing counts, so that only its own shard creates a whole database.
  const bool all_gone = obsolete_ || evicted_ >= documents_;
  const uint64_t gone = all_gone ? measured_.lasting : measured_.lasting / documents_ * evicted_;
  const MemoryShare now = {.lasting = measured_.lasting - gone,
                           .transient = measured_.transient + gone + touched_.bytes()};
  memory_.Change(database_, std::exchange(reported_, now), now);
}

}  // namespace slotmesh::node::search
