// One index whose hashes are spread over several shards, without an engine or a cluster.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_TESTING_TEST_SHARDS_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_TESTING_TEST_SHARDS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/search/execution/shard_job.h"

namespace slotmesh::node::search {

class TestShards {
 public:
  // The schema is: t TEXT SORTABLE, g TAG, n NUMERIC, p GEO, and v, a vector of two bytes.
  // If `sliced`, each slice ends at its first chance.
  TestShards(size_t shards, bool sliced);

  void Put(const std::string& key, const std::map<std::string, std::string>& fields);
  // The same seed gives the same documents. They have many ties, and lack some fields.
  void PutRandom(uint64_t seed, size_t count);
  // Deletes the key, but leaves it in the index.
  void Lose(const std::string& key) { entries_.erase(key); }

  // A line is a command's name without `FT.`, and the words behind the index's name.
  absl::StatusOr<Request> Parse(std::string_view line) const;
  absl::StatusOr<std::vector<ShardResult>> RunShards(const Request& request);
  // Checks that the merger writes exactly one reply, and returns it as one line without quotes.
  std::string Merge(const Request& request, std::vector<ShardResult> results);
  // All three. An error starts with "(error)".
  std::string Ask(std::string_view line);

  size_t slices() const { return slices_; }
  size_t loads() const { return loads_; }
  const std::vector<std::string>& vanished_keys() const { return vanished_keys_; }

 private:
  void RunInSlices(absl::FunctionRef<bool(Budget&)> step);

  const bool sliced_;
  std::shared_ptr<const Definition> definition_;
  std::deque<Index> indexes_;
  std::map<std::string, std::shared_ptr<Entry>> entries_;
  size_t slices_ = 0;
  size_t loads_ = 0;
  std::vector<std::string> vanished_keys_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_TESTING_TEST_SHARDS_H_
