// VectorGraph: finds the nearest of many vectors without looking at all of them, after Malkov and
// Yashunin, "Efficient and robust approximate nearest neighbor search using Hierarchical Navigable
// Small World graphs" (2016). Names in brackets are theirs.
//
// Every node is on level 0, one in `links` of them also on level 1, and so on. On each level a node
// is linked to near ones, into different directions; a search goes down from the top, always to
// what is nearest.
//
// Unlike the paper's, links go both ways: who is linked to a node that goes is known without a
// search, and is linked anew to the others that have lost it, so that none is cut off.
//
// Thread-compatible; owns its nodes. Numbers of nodes are 0 to size() - 1; Remove gives the last
// one another. Invariants: a link has its counterpart; no node is linked to itself, or twice to
// another. Cost: a search looks at some hundred nodes of a hundred thousand; inserting costs a
// search and about as much again, removing some thousand distances.
#ifndef SLOTMESH_NODE_TYPES_VECTOR_GRAPH_H_
#define SLOTMESH_NODE_TYPES_VECTOR_GRAPH_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/types/span.h"
#include "node/data/memory_mover.h"
#include "node/types/vector_node.h"

namespace slotmesh::node {

class VectorGraph {
 public:
  struct Hit {
    float distance;
    uint32_t number;
    bool operator<(const Hit& other) const { return distance < other.distance; }
    bool operator>(const Hit& other) const { return distance > other.distance; }
  };
  // Which nodes a search may give; it goes through the others all the same.
  struct Filter {
    absl::FunctionRef<bool(const VectorNode&)> accepts;
    size_t asked_max;  // The search ends when so many were looked at.
  };

  explicit VectorGraph(const VectorShape& shape) : shape_(shape) {}
  ~VectorGraph();
  VectorGraph(const VectorGraph&) = delete;
  VectorGraph& operator=(const VectorGraph&) = delete;

  const VectorShape& shape() const { return shape_; }
  size_t size() const { return nodes_.size(); }
  VectorNode& at(uint32_t number) const { return *nodes_[number]; }
  // Of the top level; 0 if there is no node.
  int top() const { return nodes_.empty() ? 0 : nodes_[entry_]->level(); }

  // By chance, each the rarer the higher.
  int DrawLevel(absl::BitGenRef random) const;
  // Takes the node. The more nodes it looks at (`effort`, efConstruction), the better the links.
  // REQUIRES: it has no links.
  void Insert(VectorNode* node, size_t effort);
  // Gives the node back, without links.
  VectorNode* Remove(uint32_t number);

  // Up to `effort` (ef) of the nearest, nearest first; `filter` may be null.
  std::vector<Hit> Nearest(const VectorView& query, size_t effort, const Filter* filter) const;
  // The `count` nearest, by a look at every node.
  std::vector<Hit> NearestOfAll(const VectorView& query, size_t count, const Filter* filter) const;

  // Takes nodes with the links that they have; their numbers are their places. False, with nothing
  // taken, if these break an invariant. REQUIRES: the graph is empty.
  bool Adopt(std::vector<VectorNode*>* nodes);

  // Defragmentation: `copy` takes the place of the node with its number, which the caller frees.
  void Replace(VectorNode* copy) { nodes_[copy->number] = copy; }
  void RebuildIndex() { RebuildIfSmall(nodes_); }

  size_t MemoryUsage(size_t samples) const;
  void CheckInvariants() const;

 private:
  class Walk;

  float Distance(const VectorView& from, uint32_t to) const {
    return VectorDistance(shape_, from, nodes_[to]->vector());
  }
  float Distance(uint32_t a, uint32_t b) const { return Distance(nodes_[a]->vector(), b); }
  Hit Descend(const VectorView& query, int to_level) const;
  std::vector<Hit> SearchLevel(const VectorView& query, int level, absl::Span<const Hit> from,
                               size_t effort, const Filter* filter) const;

  void Link(uint32_t a, uint32_t b, int level);
  void Unlink(uint32_t a, uint32_t b, int level);
  void LinkNew(uint32_t number, int level, absl::Span<const Hit> nearest);
  void LinkAnyhow(uint32_t number, int level, absl::Span<const Hit> nearest);
  bool IsCovered(const Hit& hit, absl::Span<const Hit> nearer) const;
  bool MakeRoom(uint32_t number, int level, uint32_t for_whom, uint32_t links_left,
                uint32_t links_max);
  void Reconnect(absl::Span<const uint32_t> bereft, int level);
  uint32_t EntryWithout(uint32_t number) const;
  bool LinksAreValid(const std::vector<VectorNode*>& nodes) const;

  const VectorShape shape_;
  std::vector<VectorNode*> nodes_;
  uint32_t entry_ = 0;  // A node of the top level.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_GRAPH_H_
