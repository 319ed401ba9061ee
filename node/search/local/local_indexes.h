// This node's indexes: one for each definition of the catalog, on primaries and replicas alike.
//
// It listens to the keyspace only while an index exists. A write then costs a test of its key's
// first byte, and a comparison with the prefixes of its database if that test passes. Engine thread
// only. Borrows the constructor's arguments.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_LOCAL_INDEXES_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_LOCAL_INDEXES_H_

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/types/span.h"
#include "node/engine/keyspace_listener.h"
#include "node/search/definitions/index_catalog.h"
#include "node/search/local/live_index.h"

namespace slotmesh::node::search {

class LocalIndexes : private TouchListener {
 public:
  struct Totals {
    uint64_t indexes = 0;
    uint64_t scanning = 0;
    uint64_t documents = 0;
    uint64_t touched_keys = 0;
    uint64_t unlinked_vectors = 0;
  };

  LocalIndexes(Engine& engine, KeyspaceListener& listener, Scheduler& scheduler,
               IndexCatalog& catalog);
  ~LocalIndexes() override;

  // Null if the database has neither an index nor an alias of that name. The result must not
  // outlive this object.
  std::shared_ptr<LiveIndex> Find(int database, std::string_view name) const;
  // In the catalog's order.
  std::vector<std::shared_ptr<LiveIndex>> All() const;
  // The indexes with TEMPORARY. `on_temporary` runs after each change of the catalog that leaves
  // any, and must not use keys.
  const std::vector<std::shared_ptr<LiveIndex>>& temporary() const { return temporary_; }
  void set_on_temporary(std::function<void()> on_temporary) {
    on_temporary_ = std::move(on_temporary);
  }
  // `on_change` runs after each change of the catalog, and must not use keys.
  void set_on_change(std::function<void()> on_change) { on_change_ = std::move(on_change); }
  Totals Count() const;
  IndexMemory& memory() { return memory_; }
  IndexBytes bytes() const { return memory_.total(); }

 private:
  void SyncWithCatalog();
  std::vector<uint64_t> BytesByHashSlot() const;
  absl::Span<LiveIndex* const> IndexesOf(int database) const;
  bool MayCover(std::string_view key) const {
    return key.empty() || first_bytes_[static_cast<uint8_t>(key.front())];
  }
  // Out of line, so that the listeners stay small for the writes that no index covers.
  [[gnu::noinline]] void Touch(int database, const HashedKey& key, bool evicted);

  void OnTouched(int database, const HashedKey& key) override;
  void OnTouchedByItself(int database, const HashedKey& key) override;
  void OnAllTouched(int database, int slot) override;
  void OnSlotAdopted(int database, int slot) override { OnAllTouched(database, slot); }

  Engine& engine_;
  KeyspaceListener& listener_;
  Scheduler& scheduler_;
  IndexCatalog& catalog_;
  IndexMemory memory_;
  absl::flat_hash_map<const Definition*, std::shared_ptr<LiveIndex>> indexes_;
  absl::flat_hash_map<int, std::vector<LiveIndex*>> by_database_;
  std::vector<std::shared_ptr<LiveIndex>> temporary_;
  std::function<void()> on_temporary_;
  std::function<void()> on_change_;
  std::array<bool, 256> first_bytes_ = {};  // Of the keys that any index covers.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_LOCAL_INDEXES_H_
