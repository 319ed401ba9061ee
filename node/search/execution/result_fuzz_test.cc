// The merger writes exactly one well-formed reply, whatever a shard sends. The input is tried as a
// result, and as a list of changes to a valid result.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "node/search/execution/testing/test_shards.h"

namespace slotmesh::node::search {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  constexpr size_t kChangesMax = 3;
  const std::string input(reinterpret_cast<const char*>(data), size);
  TextStatistics statistics;
  AddStatistics(input, &statistics);

  TestShards shards(2, false);
  shards.PutRandom(1, 6);
  for (const char* line : {"INFO", "SEARCH * WITHSCORES SORTBY t",
                           "AGGREGATE * SORTBY 1 @n APPLY split(@g) AS g GROUPBY 1 @g",
                           ("AGGREGATE * GROUPBY 1 @g REDUCE COUNT 0 REDUCE AVG 1 n REDUCE MIN 1 n "
                            "REDUCE STDDEV 1 n REDUCE QUANTILE 2 n 0.5 REDUCE TOLIST 1 t REDUCE "
                            "FIRST_VALUE 1 t REDUCE RANDOM_SAMPLE 2 n 1 SORTBY 1 @g")}) {
    const Request request = shards.Parse(line).value();
    shards.Merge(request, {ShardResult{{input}}});
    std::vector<ShardResult> results = shards.RunShards(request).value();
    std::string& bytes = results[0].parts[0];
    for (size_t i = 0; i + 3 <= size && i < 3 * kChangesMax; i += 3)
      bytes[(data[i] << 8 | data[i + 1]) % bytes.size()] = input[i + 2];
    shards.Merge(request, results);
  }
  return 0;
}

}  // namespace slotmesh::node::search
