// The limits of definitions, requests and results. Exceeding one is an error, and never shortens an
// answer.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_LIMITS_H_
#define SLOTMESH_NODE_SEARCH_PARSER_LIMITS_H_

#include <cstddef>
#include <cstdint>

namespace slotmesh::node::search {

inline constexpr size_t kFieldsMax = 1024;
inline constexpr size_t kPrefixesMax = 256;
inline constexpr size_t kStopWordsMax = 1024;
// The name of an index or a field, a path, a prefix, or a stop word.
inline constexpr size_t kNameBytesMax = 1024;
// The sum of the words of the stored form.
inline constexpr size_t kDefinitionBytesMax = 60 << 10;
inline constexpr uint32_t kDimensionsMax = 32768;
inline constexpr uint32_t kHnswLinksMax = 128;
inline constexpr uint32_t kEfConstructionMax = 4096;
inline constexpr uint32_t kEfRuntimeMax = 1'000'000;

// The text of a query plus each use of a parameter. Also the sum of a request's expressions.
inline constexpr size_t kQueryBytesMax = 512 << 10;
// Parentheses and operators inside each other, in a query or an expression.
inline constexpr int kNestingMax = 128;
inline constexpr size_t kClausesMax = 4096;
inline constexpr size_t kQueryTagsMax = 16384;
inline constexpr size_t kVectorQueriesMax = 16;
inline constexpr size_t kRequestWordsMax = 16384;
inline constexpr size_t kStepsMax = 64;
// The operands of one expression.
inline constexpr size_t kExpressionTermsMax = 512;
// The values that a request loads or computes for each row.
inline constexpr size_t kColumnsMax = 512;
inline constexpr size_t kSortKeysMax = 8;
inline constexpr size_t kSampleSizeMax = 1000;
// The rows that FT.HYBRID takes from each of its two queries.
inline constexpr size_t kFusionWindowMax = 100'000;
// The open cursors of one index on one node.
inline constexpr size_t kCursorsOfIndexMax = 1024;

// The rows that one step keeps, including those before its offset. Groups are rows.
inline constexpr size_t kRowsMax = 1'000'000;
// Applies separately to the kept rows, a shard's result, and the reply.
inline constexpr size_t kResultBytesMax = 256 << 20;
// The texts that expressions or highlighting read for one row. A slice cannot end within a row.
inline constexpr size_t kComputedBytesMax = 4 << 20;
inline constexpr size_t kListElementsMax = 100'000;
// A row with lists joins a group for each combination of their elements.
inline constexpr size_t kGroupsOfRowMax = 4096;

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_LIMITS_H_
