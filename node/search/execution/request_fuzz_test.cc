// The parsers of requests, queries and expressions take any line. What they accept runs, and has
// the same reply on one shard and on three.
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/str_split.h"
#include "node/search/execution/testing/test_shards.h"
#include "slots/base/check.h"

namespace slotmesh::node::search {

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  TestShards whole(1, false);
  TestShards split(3, true);
  whole.PutRandom(1, 6);
  split.PutRandom(1, 6);
  for (const absl::string_view line :
       absl::StrSplit(absl::string_view(reinterpret_cast<const char*>(data), size), '\n')) {
    const absl::StatusOr<Request> request = whole.Parse(ToStd(line));
    if (!request.ok() || request->kind == RequestKind::kInfo || request->cursor) continue;
    const std::string expected = whole.Ask(ToStd(line));
    const std::string reply = split.Ask(ToStd(line));
    // An error quotes the first bad value that a shard meets.
    CHECK(expected.starts_with("(error)") ? reply.starts_with("(error)") : reply == expected);
  }
  return 0;
}

}  // namespace slotmesh::node::search
