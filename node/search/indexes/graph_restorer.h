// Gives an empty VectorIndex the links of a stored graph, in slices.
//
//   1. AddNodes() builds the graph of *vacant* nodes, which have links but no vectors.
//   2. The owner puts the documents into the index. A vector *claims* the node with its
//      fingerprint. Any other vector is unlinked, as a new one is.
//   3. Finish() marks the nodes that are still vacant as removed, so that maintenance links their
//      neighbours to each other. If they are too many, or if the stored graph is damaged, it
//      *dissolves* the graph instead, and all vectors are unlinked.
//
// Documents and vectors therefore come only from the keys. The index may change between two slices,
// but must not be searched before Finish() has returned true. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_GRAPH_RESTORER_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_GRAPH_RESTORER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/stored_graph.h"
#include "node/search/indexes/vector_index.h"

namespace slotmesh::node::search {

class GraphRestorer {
 public:
  // Gets the end of a sentence about the graph, for the log.
  using Report = std::function<void(std::string_view outcome)>;

  GraphRestorer(std::shared_ptr<const StoredGraph> stored, Report report)
      : stored_(std::move(stored)), report_(std::move(report)), reader_(*stored_) {}
  // An index that is left unfinished may only be freed.
  ~GraphRestorer();
  GraphRestorer(const GraphRestorer&) = delete;
  GraphRestorer& operator=(const GraphRestorer&) = delete;

  // Call once, before the steps. Borrows the index. REQUIRES: it is an empty HNSW index.
  void Attach(VectorIndex& index);
  bool AddNodes(Budget& budget);
  // Gives the document the vector's node. Returns null if the stored graph has none for it.
  VectorNode* Claim(DocId doc, const VectorView& vector);
  bool Finish(Budget& budget);

  const std::shared_ptr<const StoredGraph>& stored() const { return stored_; }
  // An estimate. The nodes count for the index.
  size_t MemoryUsage() const;

 private:
  enum class Phase : uint8_t { kAdd, kClaim, kFreeTables, kRemoveVacant, kDissolve, kDone };
  using NodeTable = absl::flat_hash_map<uint64_t, VectorNode*>;

  // A hash table cannot pause while it grows, so the fingerprints are spread over many.
  static constexpr int kTableBits = 8;
  NodeTable& TableOf(uint64_t fingerprint) { return tables_[fingerprint >> (64 - kTableBits)]; }

  bool AddNode();
  void Judge();
  // These return their estimated nanoseconds.
  int64_t StepFreeTables();
  int64_t StepRemoveVacant();
  int64_t StepDissolve();

  const std::shared_ptr<const StoredGraph> stored_;
  const Report report_;
  GraphReader reader_;
  VectorIndex* index_ = nullptr;
  Phase phase_ = Phase::kAdd;
  bool is_damaged_ = false;
  GraphReader::Node read_;
  std::vector<char> zero_vector_;
  std::array<NodeTable, 1 << kTableBits> tables_;  // By fingerprint.
  size_t vacant_ = 0;
  size_t position_ = 0;  // The phase's next table or node.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_GRAPH_RESTORER_H_
