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
      filter_(definition_->filter.empty() ? nullptr
                                          : std::make_unique<DocumentFilter>(definition_)),
      index_(std::make_unique<Index>(definition_)),
      stale_(SlotsOfDatabase(engine.keyspace, database)),
      complete_fields_(definition_->fields.size()) {}

IndexUpdater::~IndexUpdater() {
  restorers_.clear();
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

void IndexUpdater::OnAllReplaced(GraphRestorers restorers) {
  restorers_ = std::move(restorers);
  stale_ = SlotsOfDatabase(engine_.keyspace, database_);
  needs_rebuild_ = true;
  scanning_ = true;
  scan_cursor_ = 0;
  ReportMemory();
}

void IndexUpdater::OnFieldsAdded(std::shared_ptr<const Definition> definition) {
  definition_ = std::move(definition);
  index_->AddFields(definition_);
  backfill_cursor_ = 0;
  backfilled_ = 0;
}

IndexStatus IndexUpdater::Progress() const {
  const auto rest = [](uint64_t all, uint64_t done) { return all - std::min(all, done); };
  IndexStatus status = {.keys = scanning_ ? keys().size() : index_->size()};
  if (scanning_) {
    for (const slots::Slot slot : stale_.ToVector()) status.pending_keys += keys().slot_size(slot);
    if (scan_cursor_ != 0)
      status.pending_keys += rest(keys().slot_size(scan_slot_), scanned_in_slot_);
  } else if (is_backfilling()) {
    status.pending_keys = rest(status.keys, backfilled_);
  } else {
    return status;
  }
  // Writes make the estimates inexact, but only a complete index may have no pending key.
  status.pending_keys = std::max<uint64_t>(status.pending_keys, 1);
  return status;
}

bool IndexUpdater::IsCurrent() const {
  // An expired key or field stays in the keyspace for a while, but must not match any more.
  return !scanning_ && touched_.empty() && !index_->NextExpired(engine_.now_ms);
}

bool IndexUpdater::LacksMemory() const {
  // A replica must hold whatever its primary holds, so the limit does not stop its build.
  if (engine_.memory_limit == nullptr || engine_.replication.is_replica) return false;
  if (!scanning_ && !is_backfilling()) return false;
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
    for (auto& [field, restorer] : restorers_) restorer.Attach(index_->vectors(field));
  }
  needs_maintenance_ = true;
  if (scanning_ && Scan(budget)) scanning_ = false;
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

bool IndexUpdater::Backfill(Budget& budget) {
  if (!is_backfilling()) return true;
  if (needs_rebuild_ || LacksMemory()) return false;
  needs_maintenance_ = true;
  // A key that is no document cannot become one through further fields, so the walk is over the
  // index. A document that moves behind the cursor has been read with all fields.
  do {
    const std::optional<DocId> doc = index_->NextDocument(backfill_cursor_);
    if (!doc) {
      complete_fields_ = definition_->fields.size();
      break;
    }
    backfill_cursor_ = *doc + 1;
    ++backfilled_;
    UpdateIfAny(std::string(index_->KeyOf(*doc)), budget);
  } while (!budget.ended());
  MeasureMemory();
  return !is_backfilling();
}

void IndexUpdater::Maintain(Budget& budget) {
  while (!budget.ended() && UpdateIfAny(index_->NextToCompact(), budget)) continue;
  const bool maintained = index_->Maintain(budget);
  // If the budget has ended, the loop above may have left keys to compact.
  needs_maintenance_ = !maintained || budget.ended();
  MeasureMemory();
}

bool IndexUpdater::Scan(Budget& budget) {
  for (auto& [field, restorer] : restorers_) {
    if (!restorer.AddNodes(budget)) return false;
  }
  if (!RemoveStale(budget) || !ScanStale(budget)) return false;
  for (; !restorers_.empty(); restorers_.erase(restorers_.begin())) {
    if (!restorers_.begin()->second.Finish(budget)) return false;
  }
  return true;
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
      scanned_in_slot_ = 0;
    }
    // An empty slot needs no memory, so the scan can pass it.
    if (pauses && keys().slot_size(scan_slot_) > 0) return false;
    // The cursor may pass a key before it changes, so the slot's changes are queued from here on.
    stale_.Remove(scan_slot_);
    scan_cursor_ = keys().Scan(scan_cursor_, scan_slot_, [&](const Entry& entry) {
      budget.Spend(kLookupNanos);
      ++scanned_in_slot_;
      if (entry.is_string() || !index_->Covers(entry.key())) return;
      const Entry* const document = PassesFilter(entry, budget) ? &entry : nullptr;
      index_->Update(entry.key(), scan_slot_, document, engine_.now_ms, budget);
    });
  } while (budget.Spend(kLookupNanos / 10));
  return false;
}

void IndexUpdater::UpdateOldest(Budget& budget) {
  Update(touched_.oldest(), budget);
  touched_.RemoveOldest();
  // Heavy writing can leave Maintain() too little time. Once half of the index is garbage, each
  // update also does a part of that work, which bounds the memory.
  if (measured_.uncounted <= measured_.counted) return;
  UpdateIfAny(index_->NextToCompact(), budget);
  index_->FreeEmptySegments(budget);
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
  if (entry != nullptr && !PassesFilter(*entry, budget)) entry = nullptr;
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
  IndexBytes now = {.counted = measured_.counted - gone,
                    .uncounted = measured_.uncounted + gone + touched_.bytes()};
  for (const auto& [field, restorer] : restorers_) now.uncounted += restorer.MemoryUsage();
  memory_.Change(database_, reported_, now);
  reported_ = now;
}

}  // namespace slotmesh::node::search
