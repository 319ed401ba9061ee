// IntegerScores: integer members with their scores, in the order of a sorted set. It is a small
// sorted set, or a leaf of an IntegerScoreTree.
//
// Thread-compatible. A handle of one pointer. Cost: At O(1); CountBefore O(log n); Find and changes
// O(n).
#ifndef SLOTMESH_NODE_DATA_INTEGER_SCORES_H_
#define SLOTMESH_NODE_DATA_INTEGER_SCORES_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "node/data/packed_rows.h"

namespace slotmesh::node {

// True if the decimal text of `a` sorts before that of `b`, as "10" does before "9".
bool IsBeforeAsText(int64_t a, int64_t b);

struct IntegerScore {
  using Row = PackedRows<2>::Row;

  static IntegerScore Of(const Row& row) {
    return {static_cast<int64_t>(row[0]), std::bit_cast<double>(row[1])};
  }
  Row row() const { return {static_cast<uint64_t>(member), std::bit_cast<uint64_t>(score)}; }

  // The order of a sorted set.
  friend bool operator<(const IntegerScore& a, const IntegerScore& b) {
    return a.score != b.score ? a.score < b.score : IsBeforeAsText(a.member, b.member);
  }

  int64_t member = 0;
  double score = 0;  // Never NaN.
};

// Its constructor from rows REQUIRES that they ascend.
class IntegerScores : private PackedRows<2> {
 public:
  using PackedRows::AppendTo;
  using PackedRows::Erase;
  using PackedRows::HasRepeatedKey;
  using PackedRows::kSizeMax;
  using PackedRows::kWorthwhileSize;
  using PackedRows::MemoryUsage;
  using PackedRows::PackedRows;
  using PackedRows::Relocate;
  using PackedRows::row_bytes;
  using PackedRows::Rows;
  using PackedRows::size;

  // REQUIRES: rank < size().
  IntegerScore At(uint32_t rank) const { return IntegerScore::Of(PackedRows::At(rank)); }
  // The member's rank.
  std::optional<uint32_t> Find(int64_t member) const {
    return PackedRows::Find(static_cast<uint64_t>(member));
  }
  // REQUIRES: `before` is true for some first members, and false for all others.
  template <typename Before>
  uint32_t CountBefore(Before before) const {
    uint32_t low = 0;
    for (uint32_t high = size(); low < high;) {
      const uint32_t middle = (low + high) / 2;
      if (before(At(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
  // How many members sort before this one.
  uint32_t LowerBound(const IntegerScore& wanted) const;

  // REQUIRES: the member is absent; size() < kSizeMax.
  void Insert(const IntegerScore& added) { PackedRows::Insert(LowerBound(added), added.row()); }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_INTEGER_SCORES_H_
