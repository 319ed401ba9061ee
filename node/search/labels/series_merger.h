// Merges the shards' records of a query by label in the order of their keys, and writes the reply.
//
// It also applies the user's permissions, so the shards need not know the user. As in Redis, a
// query of samples fails if the user may not read one of its series, because a partial sum would
// mislead. A list of keys or labels leaves such series out. Thread-compatible. Borrows the request.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_SERIES_MERGER_H_
#define SLOTMESH_NODE_SEARCH_LABELS_SERIES_MERGER_H_

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/status/status.h"
#include "node/acl/selector.h"
#include "node/search/labels/series_groups.h"
#include "node/search/labels/series_records.h"

namespace slotmesh::node::search {

// The selectors of which one must let the user read a key. Nothing for a user who may read all.
using ReadableKeys = std::optional<std::vector<AclSelector>>;

class SeriesMerger {
 public:
  SeriesMerger(const timeseries::LabelRequest& request, ReadableKeys readable,
               std::vector<ShardResult> results);

  // Returns true once the reply is complete, or status() has an error.
  bool Run(Reply& reply, Budget& budget);
  const absl::Status& status() const { return status_; }
  size_t MemoryUsage() const;

 private:
  static bool IsLater(const SeriesReader* a, const SeriesReader* b) { return a->key() > b->key(); }
  void PushIfMore(SeriesReader& reader);
  bool MayRead(std::string_view key) const;
  absl::Status Take(const SeriesReader& record, Reply& reply);
  bool WriteTexts(Reply& reply, Budget& budget);

  const timeseries::LabelRequest& request_;
  const ReadableKeys readable_;
  std::vector<SeriesReader> readers_;
  std::vector<SeriesReader*> heap_;  // Those that have a record.
  std::optional<std::string> last_key_;
  std::optional<Reply::Deferred> list_;  // Of the reply, unless it has groups.
  size_t listed_ = 0;
  std::optional<SeriesGroups> groups_;
  absl::btree_set<std::string> texts_;  // For TS.QUERYLABELS.
  size_t text_bytes_ = 0;
  absl::Status status_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_SERIES_MERGER_H_
