// VectorSet: names with vectors, of which the nearest to a given one are found; each name may have
// attributes, a text that is meant to be JSON.
//
// All vectors have the same number of dimensions. They may be reduced from more than that as they
// are put in (and looked for): each dimension that is kept is then a sum of all, with signs as in a
// Hadamard matrix. So what a vector becomes depends on nothing but its numbers.
//
// Thread-compatible; owns all it holds. A VectorNode is valid until the next change. Cost: as of
// VectorGraph; by name O(log n).
#ifndef SLOTMESH_NODE_TYPES_VECTOR_SET_H_
#define SLOTMESH_NODE_TYPES_VECTOR_SET_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/random/bit_gen_ref.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/codec/rdb_reader.h"
#include "node/types/value_type.h"
#include "node/types/vector_graph.h"
#include "node/types/vector_node.h"

namespace slotmesh::node {

class VectorSet : public Object {
 public:
  static constexpr ValueKind kKind = ValueKind::kVectorSet;
  // Of a reduced set: what it has more of in a file than in memory grows with the product of both.
  static constexpr uint64_t kReductionMax = uint64_t{1} << 26;

  // A vector in the set's form.
  struct Coded {
    std::string bytes;
    float norm = 0;
    float scale = 0;
    VectorView view() const { return {bytes.data(), norm, scale}; }
  };

  // Empty. `reduced_from`: how many dimensions vectors have before they are reduced; 0 if they are
  // not.
  explicit VectorSet(const VectorShape& shape, uint32_t reduced_from = 0);

  const VectorShape& shape() const { return graph_.shape(); }
  uint32_t reduced_from() const { return reduced_from_; }
  uint32_t given_dimensions() const {
    return reduced_from_ > 0 ? reduced_from_ : shape().dimensions;
  }
  size_t size() const { return graph_.size(); }
  const VectorGraph& graph() const { return graph_; }
  std::string_view NameOf(const VectorNode& node) const { return node.name(shape()); }
  // Elements that have some.
  size_t with_attributes() const { return with_attributes_; }

  // Reduced first, if the set does that. REQUIRES: given_dimensions() numbers.
  Coded Encode(absl::Span<const float> vector) const;
  // As it is. REQUIRES: as many numbers as the set's dimensions.
  Coded EncodeReduced(absl::Span<const float> vector) const;
  // About the numbers that were put in (those that were left of them); signs alone for kBit.
  std::vector<float> Decode(const VectorNode& node) const;

  // Null if there is none.
  const VectorNode* Find(std::string_view name) const;
  // True if the name is new; otherwise its vector is replaced, and attributes stay. See
  // VectorGraph::Insert for `effort`.
  bool Put(std::string_view name, const Coded& vector, size_t effort, absl::BitGenRef random);
  // False if it was not there.
  bool Remove(std::string_view name);
  // An empty text removes them. REQUIRES: the name is there.
  void SetAttributes(std::string_view name, std::string_view attributes);

  // Names in the order of their bytes, from the first that is not before `from` on, until a visit
  // returns false.
  template <typename Visit>
  void ForEachNameFrom(std::string_view from, Visit&& visit) const {
    for (auto at = names_.lower_bound(from); at != names_.end(); ++at) {
      if (!visit(NameOf(**at))) return;
    }
  }

  VectorSet* Copy() const;
  // Defragmentation: moves some elements from the number `*next` on. Returns true after the last.
  bool RelocateSome(uint64_t* next, MemoryMover& mover);
  size_t MemoryUsage(size_t samples) const;
  void CheckInvariants() const;

 private:
  friend class VectorSetLoader;

  struct ByName {
    using is_transparent = void;
    bool operator()(const VectorNode* a, const VectorNode* b) const {
      return a->name(shape) < b->name(shape);
    }
    bool operator()(const VectorNode* a, std::string_view b) const { return a->name(shape) < b; }
    bool operator()(std::string_view a, const VectorNode* b) const { return a < b->name(shape); }
    VectorShape shape;
  };

  std::vector<float> Reduce(absl::Span<const float> vector) const;
  // Takes the nodes with their links. False, with nothing taken, if links are broken or a name
  // stands there twice. REQUIRES: the set is empty.
  bool Adopt(std::vector<VectorNode*>* nodes);

  VectorGraph graph_;
  absl::btree_set<VectorNode*, ByName> names_;
  size_t with_attributes_ = 0;
  const uint32_t reduced_from_;
};

// The sign in row and column of the matrix by which vectors are reduced.
constexpr bool IsNegativeInReduction(uint32_t row, uint32_t column) {
  return __builtin_parity(row & column) != 0;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_SET_H_
