#include "node/search/local/local_indexes.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/search/parser/schema.h"

namespace slotmesh::node::search {
namespace {

// True if an index of `before` can become one of `after` by a backfill.
bool OnlyAddsFields(const Definition& before, Definition after) {
  if (after.fields.size() <= before.fields.size()) return false;
  while (after.fields.size() > before.fields.size()) {
    // As a NUMERIC field, the value compares differently in the FILTER.
    if (FilterNames(before, after.fields.back().name)) return false;
    after.fields.pop_back();
  }
  return after == before;
}

}  // namespace

LocalIndexes::LocalIndexes(Engine& engine, KeyspaceListener& listener, Scheduler& scheduler,
                           IndexCatalog& catalog)
    : engine_(engine),
      listener_(listener),
      scheduler_(scheduler),
      catalog_(catalog),
      memory_(scheduler, engine.keyspace) {
  catalog_.set_on_change([this] { SyncWithCatalog(); });
  engine_.index_bytes_by_slot = [this] { return BytesByHashSlot(); };
  SyncWithCatalog();
}

LocalIndexes::~LocalIndexes() {
  catalog_.set_on_change(nullptr);
  listener_.set_follower(nullptr);
  engine_.index_bytes_by_slot = nullptr;
}

std::shared_ptr<LiveIndex> LocalIndexes::Find(int database, std::string_view name) const {
  const auto found = indexes_.find(catalog_.Find(database, name).get());
  return found == indexes_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<LiveIndex>> LocalIndexes::All() const {
  std::vector<std::shared_ptr<LiveIndex>> all;
  for (const auto& [database, definition] : catalog_.All()) {
    const auto found = indexes_.find(definition.get());
    if (found != indexes_.end()) all.push_back(found->second);
  }
  return all;
}

LocalIndexes::Totals LocalIndexes::Count() const {
  Totals totals = {.indexes = indexes_.size()};
  for (const auto& [definition, index] : indexes_) {
    const IndexUpdater& updater = index->updater();
    const IndexStats stats = updater.index().Stats();
    totals.scanning += updater.is_scanning() || updater.is_backfilling() ? 1 : 0;
    totals.documents += stats.documents;
    totals.touched_keys += updater.backlog();
    totals.unlinked_vectors += stats.unlinked_vectors;
  }
  return totals;
}

// The documents of one index count as equally large.
std::vector<uint64_t> LocalIndexes::BytesByHashSlot() const {
  std::vector<uint64_t> bytes(slots::kSlotCount);
  for (const auto& [definition, live] : indexes_) {
    const IndexUpdater& updater = live->updater();
    const Index& index = updater.index();
    // A whole database includes its indexes in its own size.
    if (engine_.keyspace.IsWhole(updater.database()) || index.size() == 0) continue;
    const uint64_t per_document = updater.counted_bytes() / index.size();
    for (const auto& [slot, documents] : index.docs_per_slot())
      bytes[slot] += per_document * documents;
  }
  return bytes;
}

void LocalIndexes::SyncWithCatalog() {
  // An unchanged definition keeps its address, and so its index. What remains here is dropped.
  auto dropped = std::exchange(indexes_, {});
  by_database_.clear();
  temporary_.clear();
  first_bytes_ = {};
  for (const auto& [database, definition] : catalog_.All()) {
    if (!engine_.keyspace.Has(database)) continue;
    std::shared_ptr<LiveIndex>& index = indexes_[definition.get()];
    const auto is_predecessor = [database = database, &next = *definition](const auto& entry) {
      const IndexUpdater& old = entry.second->updater();
      return old.database() == database && old.definition()->name == next.name &&
             OnlyAddsFields(*old.definition(), next);
    };
    if (auto kept = dropped.extract(definition.get())) {
      index = std::move(kept.mapped());
    } else if (const auto old = std::ranges::find_if(dropped, is_predecessor);
               old != dropped.end()) {
      index = std::move(dropped.extract(old).mapped());
      index->OnFieldsAdded(definition);
    } else {
      index = std::make_shared<LiveIndex>(engine_, scheduler_, memory_, database, definition);
    }
    by_database_[database].push_back(index.get());
    if (definition->temporary_seconds != 0) temporary_.push_back(index);
    for (const std::string& prefix : definition->prefixes) {
      if (prefix.empty()) {
        first_bytes_.fill(true);
      } else {
        first_bytes_[static_cast<uint8_t>(prefix.front())] = true;
      }
    }
  }
  // A query may still own such an index, and learns from Drop() that it must start over.
  for (const auto& [definition, index] : dropped) index->Drop();
  listener_.set_follower(indexes_.empty() ? nullptr : this);
  if (!temporary_.empty() && on_temporary_) on_temporary_();
  if (on_change_) on_change_();
}

absl::Span<LiveIndex* const> LocalIndexes::IndexesOf(int database) const {
  const auto found = by_database_.find(database);
  if (found == by_database_.end()) return {};
  return found->second;
}

void LocalIndexes::Touch(int database, const HashedKey& key, bool evicted) {
  for (LiveIndex* index : IndexesOf(database)) {
    if (index->updater().index().Covers(key.bytes)) index->OnTouched(key, evicted);
  }
}

void LocalIndexes::OnTouched(int database, const HashedKey& key) {
  if (MayCover(key.bytes)) Touch(database, key, /*evicted=*/false);
}

void LocalIndexes::OnTouchedByItself(int database, const HashedKey& key) {
  if (MayCover(key.bytes)) Touch(database, key, /*evicted=*/true);
}

void LocalIndexes::OnAllTouched(int database, int slot) {
  // A negative slot stands for all keys, and a whole database has only one slot.
  if (slot < 0 || engine_.keyspace.IsWhole(database)) {
    for (LiveIndex* index : IndexesOf(database)) index->OnAllReplaced();
    return;
  }
  // The slot of a whole database holds no keys of this one.
  if (slots::IsWholeSlot(slot)) return;
  for (LiveIndex* index : IndexesOf(database)) index->OnSlotReplaced(slot);
}

}  // namespace slotmesh::node::search
