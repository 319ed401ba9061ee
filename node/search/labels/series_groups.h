// GROUPBY of TS.MRANGE: collects the series of each group, and then reduces them timestamp by
// timestamp. Thread-compatible. Borrows the request.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_SERIES_GROUPS_H_
#define SLOTMESH_NODE_SEARCH_LABELS_SERIES_GROUPS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/commands/timeseries/label_request.h"
#include "node/resp/reply.h"
#include "node/search/indexes/budget.h"

namespace slotmesh::node::search {

class SeriesGroups {
 public:
  // REQUIRES: the request has a grouping.
  explicit SeriesGroups(const timeseries::LabelRequest& request) : request_(request) {}

  // Takes a record (series_records.h). Returns false if it is malformed.
  bool Add(std::string_view key, std::string_view payload);
  // Returns true once the reply is complete. Add() must not follow.
  bool Write(Reply& reply, Budget& budget);
  size_t MemoryUsage() const { return bytes_; }

 private:
  struct Group {
    std::vector<std::string> keys;
    std::vector<std::vector<timeseries::Sample>> series;
  };
  // The next sample of one series.
  struct Head {
    // Rises in the order of the reply. Equal times are reduced in the order of the keys, so that
    // the rounding does not depend on where the series are.
    std::pair<timeseries::Timestamp, size_t> rank;
    size_t position;
  };

  void BeginGroup(Reply& reply, std::string_view value, const Group& group);
  void WriteLabels(Reply& reply, std::string_view value, const Group& group) const;
  void PushHead(const Group& group, size_t series, size_t position);
  void WriteRow(Reply& reply, const Group& group, Budget& budget);

  const timeseries::LabelRequest& request_;
  std::map<std::string, Group, std::less<>> groups_;  // By value. The first is being written.
  size_t bytes_ = 0;
  bool has_begun_ = false;
  std::optional<Reply::Deferred> rows_array_;  // While a group is being written.
  uint64_t rows_ = 0;
  std::vector<Head> heap_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_SERIES_GROUPS_H_
