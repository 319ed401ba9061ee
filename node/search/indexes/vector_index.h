// The vectors of one field, as 32-bit floats. VectorSearch (vector_search.h) queries them.
//
// Linking a vector into an HNSW graph takes too long for a write or a query to wait. A new vector
// is therefore *unlinked*, and searches measure it directly. In a FLAT index it stays so. In an
// HNSW index, Maintain() links it later. A removed vector of the graph loses its document at once,
// and guides searches until Maintain() takes it out. Documents with equal vectors (*duplicates*)
// share one node of the graph, because a crowd of copies would trap the walks.
//
// Thread-compatible; owns the nodes. A node's label is its document. Put() and Remove() cost about
// a copy of the vectors. The longest step of Maintain() measures about 10 * M * M distances.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_INDEX_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_INDEX_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/doc_set.h"
#include "node/search/parser/definition.h"
#include "node/types/vector_graph.h"
#include "node/types/vector_node.h"

namespace slotmesh::node::search {

class GraphRestorer;

class VectorIndex {
 public:
  // Points to the graph, or to null once the index frees that.
  using FrozenGraph = std::shared_ptr<const VectorGraph* const>;

  explicit VectorIndex(const VectorOptions& options);
  ~VectorIndex();
  VectorIndex(const VectorIndex&) = delete;
  VectorIndex& operator=(const VectorIndex&) = delete;

  // `vectors` holds any number of whole, finite vectors. Removes `previous`, the document's former
  // id. Its unchanged vectors keep their links. REQUIRES: `doc` is absent or equals `previous`.
  void Put(DocId doc, absl::Span<const float> vectors, std::optional<DocId> previous);
  // Like Put(), but `previous` stays, for the searches that are under way.
  void PutBeside(DocId doc, absl::Span<const float> vectors, DocId previous);
  // The document may be absent. Its id may be reused at once.
  void Remove(DocId doc);

  // Links new vectors, and takes removed ones out of the graph. Any call may come between two
  // slices.
  bool Maintain(Budget& budget);
  // Frees the contents. After the first slice, the index may not be searched or changed.
  bool FreeInSlices(Budget& budget);

  // While the result exists, Maintain() does nothing, so the graph's vectors and links stay as they
  // are. Documents may still change. REQUIRES: no GraphRestorer is attached.
  FrozenGraph Freeze() const { return frozen_; }

  size_t graph_size() const { return graph_.size(); }
  // Counts the nodes that Maintain() has linked or removed.
  uint64_t graph_changes() const { return graph_changes_; }
  // The number of vectors that Maintain() has yet to link.
  size_t link_backlog() const { return has_graph_ ? unlinked_.size() : 0; }
  // True while a VectorSearch walks the graph. Until then, documents may only be added, and
  // Maintain() must wait.
  bool is_walked() const { return walks_ > 0; }
  size_t MemoryUsage() const;
  // The part of MemoryUsage() that Maintain() will free.
  size_t GarbageBytes() const { return garbage_bytes_; }
  void CheckInvariants() const;

 private:
  friend class GraphRestorer;
  friend class VectorSearch;

  // The labels of nodes without a document. Such a node is garbage.
  static constexpr DocId kRemoved = UINT32_MAX;
  static constexpr DocId kVacant = UINT32_MAX - 1;  // See graph_restorer.h.
  static constexpr size_t kPageDocs = 128;
  using Nodes = absl::InlinedVector<VectorNode*, 1>;
  using Duplicates = absl::btree_multiset<std::pair<const VectorNode*, DocId>>;
  // Pages let the table of documents grow without a long copy.
  struct Page {
    size_t used = 0;
    std::array<Nodes, kPageDocs> docs;
  };

  // Pads the vector to whole blocks, and normalises it for the cosine. The view borrows `buffer`.
  VectorView Encode(absl::Span<const float> vector, std::vector<float>* buffer) const;
  absl::Span<VectorNode* const> NodesOf(DocId doc) const;
  // Returns duplicates_.end() if the node has only one document.
  Duplicates::const_iterator FirstDuplicate(const VectorNode* node) const;
  const VectorShape& shape() const { return graph_.shape(); }
  size_t vector_count() const {
    return unlinked_.size() + graph_.size() + duplicates_.size() - removed_.size();
  }
  // Estimates the time of so many distances, for a Budget.
  int64_t NanosOf(size_t distances) const {
    return static_cast<int64_t>(distances * (40 + shape().dimensions / 4));
  }

  void Attach(DocId doc, Nodes nodes);
  Nodes Detach(DocId doc);
  VectorNode* NewNode(const VectorView& vector, int level);
  VectorNode* NewUnlinked(DocId doc, const VectorView& vector);
  void AddUnlinked(VectorNode* node);
  bool IsUnlinked(const VectorNode* node) const;
  void EraseUnlinked(const VectorNode* node);
  bool HasVector(const VectorNode& node, const VectorView& vector) const;
  void Transfer(VectorNode* node, DocId from, DocId to);
  void Discard(VectorNode* node, DocId doc);
  bool ShareEqualNode(VectorNode* copy, absl::Span<const VectorGraph::Hit> nearest);
  void ReplaceWithDuplicate(VectorNode* copy, VectorNode* node);
  void ReplaceNodeOf(DocId doc, const VectorNode* node, VectorNode* by);
  void Free(VectorNode* node);

  int64_t StepInsertion();
  int64_t StepGrowth();
  int64_t StepRemoval();
  // Turns one of `released_` into an unlinked node, or frees it. Returns false if none is left.
  bool StepDissolution();

  const bool has_graph_;
  const size_t ef_construction_;
  VectorGraph graph_;
  std::deque<VectorNode*> unlinked_;          // Such a node's number is its position here.
  std::deque<VectorNode*> removed_;           // These are still in the graph.
  std::vector<std::unique_ptr<Page>> pages_;  // Null where no document has a vector.
  Duplicates duplicates_;                     // The documents of a node other than its label.
  size_t doc_count_ = 0;
  size_t bytes_ = 0;  // Of nodes and pages.
  size_t garbage_bytes_ = 0;
  mutable size_t walks_ = 0;
  uint64_t graph_changes_ = 0;
  const std::shared_ptr<const VectorGraph*> frozen_ = std::make_shared<const VectorGraph*>(&graph_);
  GraphRestorer* restorer_ = nullptr;  // It sets and clears this itself.

  // The graph must not change while either of these is under way.
  std::optional<VectorGraph::Insertion> insertion_;
  std::vector<VectorNode*> larger_table_;

  std::vector<VectorNode*> released_;  // The graph's nodes, while it is freed or dissolved.
  std::mt19937 random_;                // The fixed seed makes graphs reproducible.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_VECTOR_INDEX_H_
