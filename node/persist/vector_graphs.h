// The HNSW graphs of search indexes, as files see them: pieces that only node/search understands.
//
// A graph only saves the time of linking its vectors again. So it need not be of the same moment as
// the keys, and a file without it loses nothing. Engine thread only.
#ifndef SLOTMESH_NODE_PERSIST_VECTOR_GRAPHS_H_
#define SLOTMESH_NODE_PERSIST_VECTOR_GRAPHS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace slotmesh::node {

// The AUX field of one piece. Other servers and earlier releases skip it.
inline constexpr std::string_view kGraphNote = "slotmesh-graph";

// New vectors stay unlinked while their graph is encoded. An encoder may outlive the graphs.
class GraphEncoder {
 public:
  using Emit = absl::FunctionRef<void(std::string_view piece)>;

  virtual ~GraphEncoder() = default;
  // Does a few microseconds of work. Returns true once all pieces are emitted.
  virtual bool Step(Emit emit) = 0;
};

class VectorGraphs {
 public:
  struct Counts {
    uint64_t nodes = 0;
    // Rises by one for each node that is linked, removed or loaded. It may fall when an index ends.
    uint64_t changes = 0;
  };

  virtual std::unique_ptr<GraphEncoder> Encode() const = 0;
  // Takes the pieces of a file, in their order. REQUIRES: all keys are loaded.
  virtual void Restore(std::vector<std::string> pieces) = 0;
  virtual Counts Count() const = 0;

 protected:
  ~VectorGraphs() = default;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_VECTOR_GRAPHS_H_
