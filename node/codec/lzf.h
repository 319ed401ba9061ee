// Expands LZF, the compression of strings in RDB files and DUMP payloads. liblzf's decoder is
// slow for short runs, and would take most of the time of RESTORE.
//
// The format is a sequence of runs. The top three bits of a run's first byte give its kind:
//   0       The other five bits, plus 1, count the literal bytes that follow.
//   1 to 7  The run repeats earlier output. Its length is these bits plus 2. After 7, the next byte
//           adds to the length. The five bits and one more byte, plus 1, give the distance back.
//
// Thread-safe. Any input is safe.
#ifndef SLOTMESH_NODE_CODEC_LZF_H_
#define SLOTMESH_NODE_CODEC_LZF_H_

#include <span>
#include <string_view>

namespace slotmesh::node {

// Returns false unless `packed` is well formed and expands to exactly `out`. The content of `out`
// is then unspecified.
[[nodiscard]] bool ExpandLzf(std::string_view packed, std::span<char> out);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CODEC_LZF_H_
