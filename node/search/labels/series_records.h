// A shard's result of a query by label: one *record* for each series, in the order of their keys.
//
// A record is the size of the key and of a *payload*, in eight bytes each, and then these two. The
// result's parts cut this stream anywhere, so a series may be larger than a frame. The payload is:
//
//   - with GROUPBY, the group's value as an item, and then the samples as they are in memory;
//   - for TS.QUERYLABELS, an item for each name or value;
//   - otherwise the series' share of the reply, in the client's version of RESP.
//
// An *item* is its size in eight bytes, and its bytes. Numbers are little-endian.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_LABELS_SERIES_RECORDS_H_
#define SLOTMESH_NODE_SEARCH_LABELS_SERIES_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/resp/output_buffer.h"
#include "node/search/execution/shard_result.h"

namespace slotmesh::node::search {

void AppendItem(std::string_view item, OutputBuffer* payload);
// Returns nothing for malformed bytes.
std::optional<std::string_view> TakeItem(std::string_view* payload);

class SeriesWriter {
 public:
  // Empties the payload.
  void Add(std::string_view key, OutputBuffer* payload);
  size_t bytes() const { return bytes_; }
  std::vector<std::string> TakeParts() { return std::move(parts_); }

 private:
  void Append(std::string_view bytes);

  std::vector<std::string> parts_;
  size_t bytes_ = 0;
};

// Any bytes are safe. It frees each part once it has read it.
class SeriesReader {
 public:
  explicit SeriesReader(ShardResult result);

  // Returns false at the end, or at malformed bytes.
  bool Next();
  bool is_malformed() const { return is_malformed_; }
  // Valid until the next call of Next(). The reader must not move meanwhile.
  std::string_view key() const { return record_.substr(0, key_size_); }
  std::string_view payload() const { return record_.substr(key_size_); }
  size_t MemoryUsage() const { return left_ + joined_.capacity(); }

 private:
  // REQUIRES: so many bytes are left.
  std::string_view Take(size_t size);

  std::vector<std::string> parts_;
  size_t part_ = 0;
  size_t offset_ = 0;
  size_t left_ = 0;
  std::string joined_;  // The last bytes that were taken from several parts.
  std::string_view record_;
  size_t key_size_ = 0;
  bool is_malformed_ = false;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LABELS_SERIES_RECORDS_H_
