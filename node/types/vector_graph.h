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
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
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
  enum class Linking : uint8_t {
    kDense,   // A new node gets all the links of its shape, as users of vector sets expect.
    kSparse,  // It gets fewer if more would lead in the same directions. Searches cost less.
  };
  class Walk;
  class Insertion;

  explicit VectorGraph(const VectorShape& shape, Linking linking = Linking::kDense)
      : shape_(shape), linking_(linking) {}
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
  // Where a walk on `to_level` starts: the nearest node that the levels above lead to.
  // REQUIRES: there is a node.
  Hit Descend(const VectorView& query, int to_level) const;

  // Takes nodes with the links that they have; their numbers are their places. False, with nothing
  // taken, if these break an invariant. REQUIRES: the graph is empty.
  bool Adopt(std::vector<VectorNode*>* nodes);
  // Takes the node, whose number is then the last one. REQUIRES: it has no links.
  void Append(VectorNode* node);
  // Returns false instead of adding a link that would break an invariant.
  bool TryLink(uint32_t a, uint32_t b, int level);
  // Empties the graph. The caller frees the nodes.
  std::vector<VectorNode*> Release() { return std::exchange(nodes_, {}); }

  // An owner that must not stall copies a full table to a larger one itself, in steps.
  const std::vector<VectorNode*>& table() const { return nodes_; }
  // REQUIRES: `copy` equals table().
  void set_table(std::vector<VectorNode*> copy) { nodes_ = std::move(copy); }

  // Defragmentation: `copy` takes the place of the node with its number, which the caller frees.
  void Replace(VectorNode* copy) { nodes_[copy->number] = copy; }
  void RebuildIndex() { RebuildIfSmall(nodes_); }

  size_t MemoryUsage(size_t samples) const;
  void CheckInvariants() const;

 private:
  float Distance(const VectorView& from, uint32_t to) const {
    return VectorDistance(shape_, from, nodes_[to]->vector());
  }
  float Distance(uint32_t a, uint32_t b) const { return Distance(nodes_[a]->vector(), b); }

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
  const Linking linking_;
};

// A search on one level, in steps. It borrows the graph and the query, which must not change.
class VectorGraph::Walk {
 public:
  // Decides whether a near node counts as found. The walk follows its links in both cases.
  // A null pointer to this accepts all nodes.
  using Accepts = absl::FunctionRef<bool(const Hit&)>;

  // REQUIRES: effort > 0.
  Walk(const VectorGraph& graph, const VectorView& query, int level, size_t effort);

  void Start(absl::Span<const Hit> from, const Accepts* accepts);
  // Measures the neighbours of one node. Returns false if no node can lead to a nearer one.
  bool Step(const Accepts* accepts);
  // Up to `effort` accepted nodes, nearest first.
  std::vector<Hit> Finish();

  // Nodes within this distance count as near, even if `effort` nearer ones are found.
  void set_reach(float distance) { reach_ = distance; }
  // The number of nodes whose distance is known.
  size_t measured() const { return measured_; }
  size_t MemoryUsage() const {
    return seen_.capacity() * sizeof(uint64_t) +
           (open_.capacity() + found_.capacity()) * sizeof(Hit);
  }

 private:
  bool See(uint32_t number);
  void Meet(const Hit& hit, const Accepts* accepts);
  void ReplaceFarthest(const Hit& hit);

  const VectorGraph& graph_;
  const VectorView query_;
  const int level_;
  const size_t effort_;
  float reach_ = -std::numeric_limits<float>::infinity();
  size_t measured_ = 0;
  std::vector<uint64_t> seen_;
  std::vector<Hit> open_;               // A heap, the nearest on top.
  std::vector<Hit> found_;              // Once it is full, a heap with the farthest on top.
  absl::InlinedVector<Hit, 64> fresh_;  // The neighbours that a step sees for the first time.
};

// Insert() in steps. Only Finish() changes the graph and takes the node, so the caller may abandon
// an insertion. Nothing else may change the graph meanwhile.
class VectorGraph::Insertion {
 public:
  Insertion(VectorGraph& graph, VectorNode* node, size_t effort);

  VectorNode* node() const { return node_; }
  // Returns false once the neighbours on all levels are found.
  bool Step();
  // REQUIRES: Step() has returned false.
  void Finish();
  // The nearest nodes, nearest first. REQUIRES: Step() has returned false.
  absl::Span<const Hit> nearest() const {
    return nearest_by_level_.empty() ? absl::Span<const Hit>() : nearest_by_level_[0];
  }

 private:
  VectorGraph& graph_;
  VectorNode* const node_;
  const size_t effort_;
  int level_ = -1;  // The level of the walk.
  std::optional<Walk> walk_;
  std::vector<std::vector<Hit>> nearest_by_level_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_GRAPH_H_
