#include "node/search/local/local_indexes.h"

#include <string>
#include <utility>

namespace slotmesh::node::search {

LocalIndexes::LocalIndexes(Engine& engine, KeyspaceListener& listener, Scheduler& scheduler,
                           IndexCatalog& catalog)
    : engine_(engine),
      listener_(listener),
      scheduler_(scheduler),
      catalog_(catalog),
      memory_(scheduler, engine.keyspace) {
  catalog_.set_on_change([this] { FollowCatalog(); });
  FollowCatalog();
}

LocalIndexes::~LocalIndexes() {
  catalog_.set_on_change(nullptr);
  listener_.set_follower(nullptr);
}

std::shared_ptr<LiveIndex> LocalIndexes::Find(int database, std::string_view name) const {
  const auto found = indexes_.find(catalog_.Find(database, name).get());
  return found == indexes_.end() ? nullptr : found->second;
}

LocalIndexes::Totals LocalIndexes::Count() const {
  Totals totals = {.indexes = indexes_.size()};
  for (const auto& [definition, index] : indexes_) {
    const Follower& follower = index->follower();
    const IndexFigures figures = follower.index().Figures();
    totals.scanning += follower.is_scanning() ? 1 : 0;
    totals.documents += figures.documents;
    totals.touched_keys += follower.backlog();
    totals.unlinked_vectors += figures.unlinked_vectors;
  }
  return totals;
}

void LocalIndexes::FollowCatalog() {
  auto dropped = std::exchange(indexes_, {});
  by_database_.clear();
  first_bytes_ = {};
  for (const auto& [database, definition] : catalog_.All()) {
    if (!engine_.keyspace.Has(database)) continue;
    std::shared_ptr<LiveIndex>& index = indexes_[definition.get()];
    if (auto kept = dropped.extract(definition.get())) {
      index = std::move(kept.mapped());
    } else {
      index = std::make_shared<LiveIndex>(engine_, scheduler_, memory_, database, definition);
    }
    by_database_[database].push_back(index.get());
    for (const std::string& prefix : definition->prefixes) {
      if (prefix.empty()) {
        first_bytes_.fill(true);
      } else {
        first_bytes_[static_cast<uint8_t>(prefix.front())] = true;
      }
    }
  }
  for (const auto& [definition, index] : dropped) index->Drop();
  listener_.set_follower(indexes_.empty() ? nullptr : this);
}

absl::Span<LiveIndex* const> LocalIndexes::IndexesOf(int database) const {
  const auto found = by_database_.find(database);
  if (found == by_database_.end()) return {};
  return found->second;
}

void LocalIndexes::Touch(int database, const HashedKey& key, bool evicted) {
  for (LiveIndex* index : IndexesOf(database)) {
    if (index->follower().index().Covers(key.bytes)) index->OnTouched(key, evicted);
  }
}

void LocalIndexes::OnTouched(int database, const HashedKey& key) {
  if (MayCover(key.bytes)) Touch(database, key, /*evicted=*/false);
}

void LocalIndexes::OnTouchedByItself(int database, const HashedKey& key) {
  if (MayCover(key.bytes)) Touch(database, key, /*evicted=*/true);
}

void LocalIndexes::OnAllTouched(int database, int slot) {
  const bool all = slot < 0 || engine_.keyspace.IsWhole(database);
  if (!all && slots::IsWholeSlot(slot)) return;
  for (LiveIndex* index : IndexesOf(database)) {
    all ? index->OnAllReplaced() : index->OnSlotReplaced(slot);
  }
}

}  // namespace slotmesh::node::search
