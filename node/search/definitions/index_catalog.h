// The indexes and aliases that exist, parsed from their records (node/keyspace/index_records.h).
//
// A definition keeps its address until its index is altered or dropped. A record that this build
// cannot parse is logged and has no index. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_CATALOG_H_
#define SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_CATALOG_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/keyspace/index_records.h"
#include "node/search/parser/definition.h"
#include "slots/base/log.h"

namespace slotmesh::node::search {

class IndexCatalog {
 public:
  struct Listed {
    int database = 0;  // Its index in the keyspace.
    std::shared_ptr<const Definition> definition;
  };

  // Borrows both.
  IndexCatalog(IndexRecords& records, Log& log) : records_(records), log_(log) {}
  ~IndexCatalog() { records_.set_listener(nullptr); }
  IndexCatalog(const IndexCatalog&) = delete;
  IndexCatalog& operator=(const IndexCatalog&) = delete;

  // Null if the database has neither an index nor an alias of that name.
  std::shared_ptr<const Definition> Find(int database, std::string_view name) const;
  // Sorted by database and name.
  std::vector<Listed> All() const;

  // `on_change` runs after All() has changed. That may be within a command, a flush or a load, so
  // it must not use keys.
  void set_on_change(std::function<void()> on_change) { on_change_ = std::move(on_change); }
  // The catalog is empty unless built-in search is offered, which it is not at first.
  void SetOffered(bool offered);

 private:
  // By the names and the aliases of one database's indexes.
  using Names = std::map<std::string, std::shared_ptr<const Definition>, std::less<>>;

  void OnRecordsChanged(int database, const DatabaseIndexes& before);
  // Null if this build cannot parse the record.
  std::shared_ptr<const Definition> Parse(const IndexRecord& record);

  IndexRecords& records_;
  Log& log_;
  std::map<int, Names> databases_;
  std::function<void()> on_change_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_CATALOG_H_
