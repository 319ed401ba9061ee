// LargeZset: the members of a sorted set that OBJECT ENCODING calls "skiplist".
//
// A set of integers keeps them in an IntegerTable and an IntegerScoreTree. Any other set keeps all
// its members in a ScoreSet. The first text moves the integers to the ScoreSet, unless they are too
// many to move at once. The set then keeps both parts, and merges their orders when it is read.
//
// A member's text is valid until the visit ends. Thread-compatible. Invariant: while the integer
// part exists, it has every member that is the canonical text of an int64. Cost: Find O(1); all
// else O(log n), and O(1) for each member visited. With both parts, a range begins after O(log^2
// n).
#ifndef SLOTMESH_NODE_DATA_LARGE_ZSET_H_
#define SLOTMESH_NODE_DATA_LARGE_ZSET_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "node/data/integer_score_tree.h"
#include "node/data/integer_table.h"
#include "node/data/memory_mover.h"
#include "node/data/score_set.h"

namespace slotmesh::node {

class LargeZset {
 public:
  using VisitMember = absl::FunctionRef<void(std::string_view member, double score)>;

  // The most integers that a text moves to the ScoreSet. That takes about half a millisecond.
  static constexpr uint64_t kMovedIntegersMax = 4096;

  // A member that was looked for. It borrows the name, and is valid until the next change.
  struct Spot {
    std::optional<double> score;  // Absent if the member is.
    ScoreSet::Key key = {};
    const ScoredMember* text = nullptr;
    std::optional<int64_t> integer;  // Set if the member belongs to the integer part.
  };

  explicit LargeZset(uint64_t hash_seed) : texts_(hash_seed) {}
  LargeZset(const LargeZset& other);
  LargeZset& operator=(const LargeZset&) = delete;

  uint64_t size() const { return texts_.size() + integer_count(); }
  // REQUIRES: `spot` is in its default state.
  void Find(std::string_view name, Spot* spot) const;

  // The set is about to grow to this size. See HashTable::Reserve.
  void Reserve(uint64_t members) { expected_ = members > size() ? members - size() : 0; }
  // Adds the member, or changes its score. REQUIRES: `score` is not NaN.
  void Put(const Spot& spot, double score);
  // The same without a search. REQUIRES: the member is absent.
  void Add(std::string_view name, double score);
  // Adds all at once, and reorders `members`. Adds none and returns false if one is repeated.
  // REQUIRES: the set is empty; there are from 1 to IntegerScores::kSizeMax members.
  bool AddFirstIntegers(std::span<IntegerScore::Row> members);
  // False if it is absent.
  bool Erase(std::string_view name);

  // How many members come before. REQUIRES: the member was found.
  uint64_t Rank(const Spot& spot) const;
  // How many members have a score below `score`, or with `inclusive` also an equal one.
  uint64_t CountBelow(double score, bool inclusive) const;
  // REQUIRES: `before` is true for some first members, and false for all others.
  uint64_t CountBefore(absl::FunctionRef<bool(std::string_view name)> before) const;
  // Visits the ranks from `begin` to before `end`, or backwards. REQUIRES: begin < end <= size().
  void Visit(uint64_t begin, uint64_t end, bool reverse, VisitMember visit) const;
  // Removes the ranks from `begin` to before `end`. REQUIRES: begin < end <= size().
  void EraseRange(uint64_t begin, uint64_t end);
  // One step of a scan, as HashTable::Scan.
  uint64_t Scan(uint64_t cursor, VisitMember visit) const;

  // Defragmentation of the object itself. Returns where it is now.
  LargeZset* Relocate(MemoryMover& mover);
  // As ScoreSet::RelocateSome. The buckets and ranks of the integer part count first.
  bool RelocateSome(uint64_t* next_bucket, uint64_t* next_rank, MemoryMover& mover);
  // Bytes allocated, with the object itself. O(1).
  size_t MemoryUsage() const;
  // About how many allocations there are.
  uint64_t Allocations() const;
  void CheckInvariants() const;

 private:
  struct Integers {
    IntegerTable<2> by_member;
    IntegerScoreTree by_score;
  };

  uint64_t integer_count() const { return integers_ != nullptr ? integers_->by_score.size() : 0; }
  uint64_t integer_buckets() const {
    return integers_ != nullptr ? integers_->by_member.buckets().size() : 0;
  }
  // How many of the first `rank` members are in the integer part. REQUIRES: the result is from
  // `low` to `high`.
  uint64_t IntegersBefore(uint64_t rank, uint64_t low, uint64_t high) const;
  // The ranks within the integer part of its members in a range of the whole set.
  std::pair<uint64_t, uint64_t> IntegersWithin(uint64_t begin, uint64_t end) const;
  // The integer, if the member belongs to the integer part.
  std::optional<int64_t> IntegerFor(std::string_view name) const;
  void AddText(const ScoreSet::Key& key, double score);
  void PutInteger(const IntegerScore& member, std::optional<double> old_score);
  bool EraseInteger(int64_t member);
  void MoveIntegersToTexts();

  ScoreSet texts_;
  std::unique_ptr<Integers> integers_;  // Null if it would be empty.
  // Members that Reserve() has announced. Only a text shows that `texts_` needs room for them.
  uint64_t expected_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_LARGE_ZSET_H_
