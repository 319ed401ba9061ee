// The stored form of an HNSW graph (docs/internals/formats.md), in pieces of about 64 KiB.
//
// It has neither keys nor vectors. A node is stored as its vector's *fingerprint*, which finds the
// vector among the documents again. Links go both ways, so a node lists only those to earlier
// nodes. That halves the size, and lets a reader link each node as it comes. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_INDEXES_STORED_GRAPH_H_
#define SLOTMESH_NODE_SEARCH_INDEXES_STORED_GRAPH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/search/parser/definition.h"
#include "node/types/vector_graph.h"
#include "slots/encoding.h"

namespace slotmesh::node::search {

struct StoredGraph {
  std::string name;
  uint32_t nodes = 0;  // What its first piece claims.
  size_t bytes = 0;
  std::vector<std::string> pieces = {};
};

// Has all that the links depend on, so a graph fits exactly the fields that give the same name.
std::string GraphName(int database, const Definition& definition, const Field& field);
uint64_t FingerprintOf(const VectorShape& shape, const VectorView& vector);

// Reads only the pieces' headers, and drops the pieces that are of another version or of no graph.
std::vector<StoredGraph> GroupPieces(std::vector<std::string> pieces);

class GraphWriter {
 public:
  explicit GraphWriter(std::string name) : name_(std::move(name)) {}

  // Encodes the next node, and returns the piece that it completes, if any.
  // REQUIRES: nodes() < graph.size(), and the graph has not changed since the first call.
  std::optional<std::string> WriteNode(const VectorGraph& graph);
  uint32_t nodes() const { return nodes_; }

 private:
  const std::string name_;
  slots::Writer piece_;
  uint32_t nodes_ = 0;
};

class GraphReader {
 public:
  struct Link {
    int level;
    uint32_t to;
  };
  struct Node {
    uint64_t fingerprint = 0;
    int level = 0;
    std::vector<Link> links;  // They lead to earlier nodes, and are not checked otherwise.
  };

  // Borrows the graph.
  explicit GraphReader(const StoredGraph& graph) : graph_(graph) {}

  bool done() const { return nodes_ == graph_.nodes; }
  // Returns false if the graph is damaged or incomplete. REQUIRES: !done().
  bool ReadNode(Node* node);

 private:
  bool OpenNextPiece();

  const StoredGraph& graph_;
  size_t pieces_ = 0;
  slots::Reader rest_{""};  // Of the last piece that was opened.
  uint32_t nodes_ = 0;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_INDEXES_STORED_GRAPH_H_
