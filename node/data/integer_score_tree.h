// IntegerScoreTree: integer members in the order of a sorted set, as a B+ tree that counts the
// members below each node.
//
// Its leaves hold the members themselves, in allocations without spare room. An id of nine digits
// with a Unix time takes about nine bytes.
//
// Thread-compatible. Invariants: all leaves are at one depth; each node but the root is at least a
// quarter full. Cost: O(log n), and O(1) for each member visited.
#ifndef SLOTMESH_NODE_DATA_INTEGER_SCORE_TREE_H_
#define SLOTMESH_NODE_DATA_INTEGER_SCORE_TREE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/data/integer_scores.h"
#include "node/data/memory_mover.h"

namespace slotmesh::node {

class IntegerScoreTree {
 public:
  using Before = absl::FunctionRef<bool(const IntegerScore&)>;
  using Visitor = absl::FunctionRef<void(const IntegerScore&)>;

  IntegerScoreTree() = default;
  // REQUIRES: there is a member.
  explicit IntegerScoreTree(IntegerScores members);
  IntegerScoreTree(const IntegerScoreTree& other);
  IntegerScoreTree(IntegerScoreTree&&) = default;
  IntegerScoreTree& operator=(const IntegerScoreTree&) = delete;

  uint64_t size() const { return root_.members; }
  // REQUIRES: rank < size().
  IntegerScore At(uint64_t rank) const;
  // REQUIRES: `before` is true for some first members, and false for all others.
  uint64_t CountBefore(Before before) const;
  // Visits the ranks from `begin` to before `end`, or backwards. REQUIRES: end <= size().
  void Visit(uint64_t begin, uint64_t end, bool reverse, Visitor visit) const {
    if (begin < end) VisitBelow(root_, begin, end, reverse, visit);
  }

  // REQUIRES: the member is absent.
  void Insert(const IntegerScore& added);
  // REQUIRES: the tree has this member with this score.
  void Erase(const IntegerScore& erased);

  // Defragmentation: moves the leaf of `*rank`, and advances `*rank` to the next leaf. Returns true
  // if there is none.
  bool RelocateLeaf(uint64_t* rank, MemoryMover& mover);
  // Bytes allocated, without the object itself. O(1).
  size_t MemoryUsage() const { return bytes_; }
  void CheckInvariants() const;

 private:
  static constexpr size_t kLeafMax = 128;
  static constexpr size_t kChildrenMax = 32;

  // A leaf has only `scores`, and an inner node only `children`.
  struct Node {
    bool is_leaf() const { return children.empty(); }
    size_t items() const { return is_leaf() ? scores.size() : children.size(); }
    size_t items_max() const { return is_leaf() ? kLeafMax : kChildrenMax; }
    size_t OwnBytes() const;
    size_t AllBytes() const;
    // The child whose range of members includes this one.
    size_t ChildFor(const IntegerScore& member) const;
    // The child that has `*rank`. Makes `*rank` relative to that child.
    size_t ChildAt(uint64_t* rank) const;
    // Derives `first` and `members` from the items. REQUIRES: there is one.
    void Summarise();

    IntegerScore first;
    uint64_t members = 0;
    IntegerScores scores;
    std::vector<Node> children;
  };

  static void VisitBelow(const Node& node, uint64_t begin, uint64_t end, bool reverse,
                         Visitor visit);
  // Returns the node's height.
  static int Check(const Node& node);
  void InsertBelow(Node& node, const IntegerScore& added);
  // Adds levels until the root is no longer too full.
  void SplitRoot();
  void EraseBelow(Node& node, const IntegerScore& erased);
  // Deals the items of `old_count` children, from `at` on, evenly to as few nodes as hold them.
  void Regroup(Node& parent, size_t at, size_t old_count);

  Node root_;
  size_t bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_INTEGER_SCORE_TREE_H_
