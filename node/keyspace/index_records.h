// The definitions of search indexes as they are stored. Only node/search knows what they mean.
//
// On a standalone node they are data, which commands change and files keep. In cluster mode they
// follow the shared configuration. Engine thread only. An edit copies the records of its database.
#ifndef SLOTMESH_NODE_KEYSPACE_INDEX_RECORDS_H_
#define SLOTMESH_NODE_KEYSPACE_INDEX_RECORDS_H_

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace slotmesh::node {

// Bytes are those of IndexBytes(). The total leaves room for users in the shared configuration.
inline constexpr size_t kDatabaseIndexesMax = 1024;
inline constexpr size_t kDatabaseIndexBytesMax = size_t{1} << 20;
inline constexpr size_t kAllIndexBytesMax = size_t{4} << 20;

struct IndexRecord {
  std::vector<std::string> words;  // Of FT.CREATE, from the index's name on. Never empty.
  std::set<std::string> aliases = {};

  friend bool operator==(const IndexRecord&, const IndexRecord&) = default;
};

// The indexes of one database, by name.
using DatabaseIndexes = std::map<std::string, IndexRecord>;
// Changes a copy of a database's indexes, or refuses. It may run again on another state.
using IndexEdit = std::function<absl::Status(DatabaseIndexes&)>;

// At least the size of their stored form.
size_t IndexBytes(const DatabaseIndexes& indexes);

class IndexRecords {
 public:
  using Listener = std::function<void(int database, const DatabaseIndexes& before)>;

  // By the database's index in the keyspace. It has no empty element.
  const std::map<int, DatabaseIndexes>& all() const { return databases_; }
  const DatabaseIndexes& In(int database) const;

  // The result of `edit`. RESOURCE_EXHAUSTED if it grows beyond a limit.
  absl::StatusOr<DatabaseIndexes> Edited(int database, const IndexEdit& edit) const;
  void Replace(int database, DatabaseIndexes indexes);
  void Clear();

  // The listener runs after each change. There is one exactly while built-in search is offered.
  void set_listener(Listener listener) { listener_ = std::move(listener); }
  bool has_listener() const { return listener_ != nullptr; }

 private:
  std::map<int, DatabaseIndexes> databases_;
  const DatabaseIndexes none_{};
  size_t bytes_ = 0;
  Listener listener_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_INDEX_RECORDS_H_
