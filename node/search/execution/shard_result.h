// What a shard answers. A result is bytes from the start, and the merger reads it in place, so one
// node and a cluster take the same path.
//
// The bytes are encoded cells (cell.h): the number of matches, the number of records, and the
// records. The request decides what a record is: a row, a Grouper::Record, or the IndexStats of
// FT.INFO. The columns and steps that a request is parsed into are therefore part of the protocol
// between nodes. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_RESULT_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_RESULT_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/execution/cell.h"
#include "node/search/indexes/memory_of.h"
#include "node/search/matching/matcher.h"
#include "node/search/parser/first_error.h"

namespace slotmesh::node::search {

inline constexpr char kMalformedResult[] = "A shard's search result is malformed";

struct ShardResult {
  // Each has whole records. A transport may join neighbours.
  std::vector<std::string> parts;
};

class ResultWriter {
 public:
  explicit ResultWriter(FirstError& error);

  uint64_t records() const { return records_; }
  size_t MemoryUsage() const { return MemoryOf(result_.parts); }
  void Add(ConstRow record);
  ShardResult Finish(uint64_t matches);

 private:
  FirstError& error_;
  ShardResult result_;
  uint64_t records_ = 0;
  size_t bytes_ = 0;
};

// Any bytes are safe. Malformed ones give an error.
class ResultReader {
 public:
  ResultReader(ShardResult result, FirstError& error);

  uint64_t matches() const { return matches_; }
  uint64_t records_left() const { return records_left_; }
  size_t MemoryUsage() const { return MemoryOf(result_.parts); }
  // Returns false at the end, or after an error. The cells are valid until the next call.
  bool Next(Row record);

 private:
  bool Read(Row record);

  FirstError& error_;
  ShardResult result_;
  size_t part_ = 0;
  size_t offset_ = 0;
  uint64_t matches_ = 0;
  uint64_t records_left_ = 0;
};

std::string EncodeStatistics(const TextStatistics& statistics);
// Adds encoded statistics to *sum, which may be empty. Returns false if the bytes are malformed or
// have another number of frequencies.
bool AddStatistics(std::string_view encoded, TextStatistics* sum);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_SHARD_RESULT_H_
