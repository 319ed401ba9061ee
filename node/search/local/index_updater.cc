#include "node/search/local/index_updater.h"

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

IndexUpdater::IndexUpdater(const Engine& engine, IndexMemory& memory, int database,
                           std::shared_ptr<const Definition> definition)
    : engine_(engine),
      memory_(memory),
      database_(database),
      is_whole_database_(engine.keyspace.IsWhole(database)),
      definition_(std::move(definition)),
      index_(std::make_unique<Index>(definition_)),
      stale_(SlotsOfDatabase(engine.keyspace, database)) {}

IndexUpdater::~IndexUpdater() {
  memory_.Change(database_, reported_, {});
  memory_.Discard(std::move(index_));
}

void IndexUpdater::OnTouched(const HashedKey& key, bool evicted) {
  if (scanning_ && stale_.Contains(SlotOf(key))) return;  // The scan will see the change.
  // A full queue must not lose the change, so the key's whole slot is indexed again.
  if (!touched_.Add(key)) OnSlotReplaced(SlotOf(key));
  if (evicted) ++evicted_;
  ReportMemory();
}

void IndexUpdater::OnSlotReplaced(slots::Slot slot) {
  stale_.Add(slot);
  scanning_ = true;
  // A scan of this slot that is under way must start over.
  if (slot == scan_slot_) scan_cursor_ = 0;
}

void IndexUpdater::OnAllReplaced() {
  stale_ = SlotsOfDatabase(engine_.keyspace, database_);
  needs_rebuild_ = true;
  scanning_ = true;
  scan_cursor_ = 0;
  ReportMemory();
}

bool IndexUpdater::IsCurrent() const {
  // An expired key or field stays in the keyspace for a while, but must not match any more.
  return !scanning_ && touched_.empty() && !index_->NextExpired(engine_.now_ms);
}

bool IndexUpdater::LacksMemory() const {
  // A replica must hold whatever its primary holds, so the limit does not stop its build.
  if (!scanning_ || engine_.memory_limit == nullptr || engine_.replication.is_replica) return false;
  const auto exceeds = [](uint64_t used, uint64_t limit) {
    // A limit of 0 means none. Unlike adding a tenth to the limit, subtracting cannot overflow.
    return limit != 0 && used > limit && used - limit > limit / 10;
  };
  return exceeds(engine_.memory_limit->counted_bytes(), engine_.config.maxmemory) ||
         exceeds(keys().bytes(), keys().limit().maxmemory);
}

bool IndexUpdater::CatchUp(Budget& budget) {
  if (IsCurrent()) return true;
  if (needs_rebuild_) {
    // Freeing the old index as a whole is cheaper than removing each document.
    needs_rebuild_ = false;
    memory_.Discard(std::exchange(index_, std::make_unique<Index>(definition_)));
    removing_.Clear();
    evicted_ = 0;
  }
  needs_maintenance_ = true;
  if (scanning_ && RemoveStale(budget) && ScanStale(budget)) scanning_ = false;
  while (!budget.ended() && !touched_.empty()) UpdateOldest(budget);
  while (!budget.ended() && UpdateIfAny(index_->NextExpired(engine_.now_ms), budget)) continue;
  MeasureMemory();
  return IsCurrent();
}

void IndexUpdater::ReduceBacklog(size_t backlog, Budget& budget) {
  if (touched_.size() <= backlog) return;
  needs_maintenance_ = true;
  while (touched_.size() > backlog) UpdateOldest(budget);
  MeasureMemory();
}

void IndexUpdater::Maintain(Budget& budget) {
  while (!budget.ended() && UpdateIfAny(index_->NextToCompact(), budget)) continue;
  const bool maintained = index_->Maintain(budget);
  // If the budget has ended, the loop above may have left keys to compact.
  needs_maintenance_ = !maintained || budget.ended();
  MeasureMemory();
}

bool IndexUpdater::RemoveStale(Budget& budget) {
  // One walk over the index removes the documents of a fixed set of slots. Slots that become stale
  // during it need a further walk.
  while (removing_.empty() || index_->RemoveSlots(removing_, &removal_cursor_, budget)) {
    removing_ = stale_ & index_->used_slots();
    if (removing_.empty()) return true;
    removal_cursor_ = 0;
  }
  return false;
}

bool IndexUpdater::ScanStale(Budget& budget) {
  // An empty database need not have each of its slots visited.
  if (keys().size() == 0) stale_.Clear();
  const bool pauses = LacksMemory();
  do {
    if (scan_cursor_ == 0) {
      // The slots take turns, so one that becomes stale again and again cannot starve the others.
      std::optional<slots::Slot> next = stale_.NextFrom(scan_slot_);
      if (!next) next = stale_.First();
      if (!next) return true;
      scan_slot_ = *next;
    }
    // An empty slot needs no memory, so the scan can pass it.
    if (pauses && keys().slot_size(scan_slot_) > 0) return false;
    // The cursor may pass a key before it changes, so the slot's changes are queued from here on.
    stale_.Remove(scan_slot_);
    scan_cursor_ = keys().Scan(scan_cursor_, scan_slot_, [&](const Entry& entry) {
      budget.Spend(kLookupNanos);
      if (entry.is_string() || !index_->Covers(entry.key())) return;
      index_->Update(entry.key(), scan_slot_, &entry, engine_.now_ms, budget);
    });
  } while (budget.Spend(kLookupNanos / 10));
  return false;
}

void IndexUpdater::UpdateOldest(Budget& budget) {
  Update(touched_.oldest(), budget);
  touched_.RemoveOldest();
  // Heavy writing can leave Maintain() too little time. Once two thirds of the index are garbage,
  // each update also compacts one key, which bounds the memory.
  if (measured_.uncounted > 2 * measured_.counted) UpdateIfAny(index_->NextToCompact(), budget);
}

bool IndexUpdater::UpdateIfAny(const std::optional<std::string>& key, Budget& budget) {
  if (key) Update(HashKey(engine_.keyspace, *key), budget);
  return key.has_value();
}

void IndexUpdater::Update(const HashedKey& key, Budget& budget) {
  const slots::Slot slot = SlotOf(key);
  // A stale slot must get no document, because the deletion of its key would go unnoticed.
  const Entry* entry = stale_.Contains(slot) ? nullptr : keys().FindRaw(key);
  if (entry == nullptr && evicted_ > 0) --evicted_;
  index_->Update(key.bytes, slot, entry, engine_.now_ms, budget);
  budget.Spend(kLookupNanos);
}

void IndexUpdater::MeasureMemory() {
  const uint64_t bytes = index_->MemoryUsage();
  documents_ = index_->Stats().documents;
  measured_.uncounted = std::min<uint64_t>(bytes, index_->GarbageBytes());
  measured_.counted = bytes - measured_.uncounted;
  evicted_ = std::min<uint64_t>(evicted_, touched_.size());
  ReportMemory();
}

void IndexUpdater::ReportMemory() {
  // An evicted key stays in the index until its turn in the queue. Its estimated bytes stop
  // counting at once, or eviction would remove further keys for the same memory.
  // An empty index counts as 0, because reporting bytes creates a whole database, which only its
  // own shard may do.
  const bool all_gone = needs_rebuild_ || evicted_ >= documents_;
  const uint64_t gone = all_gone ? measured_.counted : measured_.counted / documents_ * evicted_;
  const IndexBytes now = {.counted = measured_.counted - gone,
                          .uncounted = measured_.uncounted + gone + touched_.bytes()};
  memory_.Change(database_, reported_, now);
  reported_ = now;
}

}  // namespace slotmesh::node::search
