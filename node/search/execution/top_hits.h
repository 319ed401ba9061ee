// Keeps the best hits of a request that sorts by at most one number of the index, as most do. It
// gives a Sorter's order, but copies no key and builds no row.
//
// Engine thread only. It borrows the index, which must not change.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HITS_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HITS_H_

#include <cmath>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/search/execution/cell.h"
#include "node/search/execution/top_heap.h"
#include "node/search/matching/matcher.h"

namespace slotmesh::node::search {

// NaN if the hit has no such number, or the index does not hold the column.
inline double NumberOfHit(const Hit& hit, const Column& column, const Index& index) {
  if (column.source == Column::Source::kScore) return hit.score;
  if (column.source == Column::Source::kIndexedNumber) return index.NumberOf(hit.doc, column.index);
  return column.source == Column::Source::kDistance ? hit.distances[column.index] : NAN;
}

class TopHits {
 public:
  static bool Suits(const Request& request, const SortStep& step) {
    if (request.merge_step > 0 || request.query.vectors.size() > 1 || step.keys.size() > 1)
      return false;
    return step.keys.empty() || request.columns[step.keys[0].column].is_number_of_index();
  }

  // REQUIRES: Suits(), and a step that keeps rows.
  TopHits(const Request& request, const SortStep& step, const Index& index)
      : index_(index),
        column_(request.columns[step.keys.empty() ? kKeyColumn : step.keys[0].column]),
        flipped_bits_(!step.keys.empty() && step.keys[0].descending ? UINT64_MAX : 0),
        top_(step.end) {}

  void Add(const Hit& hit, Budget& budget) {
    const double number = NumberOfHit(hit, column_, index_);
    const uint64_t rank = std::isnan(number) ? UINT64_MAX : OrderedBits(number) ^ flipped_bits_;
    if (top_.full() && !Precedes(rank, hit.key, top_.worst())) return;
    top_.Add({rank, hit.key, hit.score, hit.doc, hit.distances.empty() ? NAN : hit.distances[0]});
    budget.Spend(kAddNanos);
  }

  template <typename Visit>
  bool Drain(Budget& budget, const Visit& visit) {
    return top_.Drain(budget, [&](const Kept& kept) {
      visit(Hit{kept.doc, kept.key, kept.score, {&kept.distance, 1}});
    });
  }

 private:
  static constexpr int64_t kAddNanos = 50;

  struct Kept {
    bool operator<(const Kept& other) const { return Precedes(rank, key, other); }

    uint64_t rank;
    std::string_view key;
    double score;
    DocId doc;
    float distance;
  };

  static bool Precedes(uint64_t rank, std::string_view key, const Kept& other) {
    return rank != other.rank ? rank < other.rank : key < other.key;
  }

  const Index& index_;
  const Column& column_;
  const uint64_t flipped_bits_;
  TopHeap<Kept> top_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_TOP_HITS_H_
