// The limits of JSON documents and paths. docs/concepts/types.md states them for users.
#ifndef SLOTMESH_NODE_JSON_LIMITS_H_
#define SLOTMESH_NODE_JSON_LIMITS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace slotmesh::node::json {

// Arrays and objects inside each other. Redis loads no deeper document.
inline constexpr size_t kDepthMax = 127;
// valkey-json stores one level more. This bounds every recursion over a document.
inline constexpr size_t kStoredDepthMax = 128;
inline constexpr char kTooDeep[] = "recursion limit exceeded: a document has at most 127 levels";
// The memory to which commands may grow a document. A larger one still loads from a file.
inline constexpr size_t kDocumentBytesMax = size_t{512} << 20;
inline constexpr char kTooLarge[] = "a JSON document may use at most 512 MiB";
// A path may select a value many times, so a reply can be far larger than its document.
inline constexpr size_t kReplyBytesMax = size_t{1} << 30;
inline constexpr char kReplyTooLarge[] = "the selected JSON is larger than 1 GiB";

inline constexpr size_t kPathBytesMax = 1 << 20;
// Filters, parentheses and functions inside each other.
inline constexpr int kPathNestingMax = 32;
inline constexpr size_t kPatternBytesMax = 16 << 10;
inline constexpr int64_t kPatternMemoryMax = 1 << 20;

// The steps that a path may take in a document with so much memory. A step visits one value, and
// takes a few nanoseconds.
constexpr int64_t PathStepsMax(size_t document_bytes) {
  return std::min<int64_t>(10'000'000 + 32 * document_bytes, 500'000'000);
}

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_LIMITS_H_
