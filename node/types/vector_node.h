// VectorNode: one element of a vector set in one allocation: its vector, its links to others, its
// name.
//
//   header | vector, in whole blocks | links of level 0, of level 1, ... | name
//
// Links are numbers of nodes, in no order. A level has room for a fixed number of them.
// How long a vector is and how many links there may be stands in the set's VectorShape, once for
// all. An element of 128 dimensions in int8 form with a name of 14 bytes takes about 320 bytes.
#ifndef SLOTMESH_NODE_TYPES_VECTOR_NODE_H_
#define SLOTMESH_NODE_TYPES_VECTOR_NODE_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/types/span.h"
#include "node/data/memory_mover.h"
#include "node/data/set_member.h"
#include "node/types/vector_distance.h"

namespace slotmesh::node {

// The code of the largest component of a vector that is quantised to 8 bits.
inline constexpr float kInt8Max = 127;

// How numbers are kept. On disk: never renumber.
enum class VectorForm : uint8_t {
  kFloat = 0,
  kInt8 = 1,  // In steps of a 127th of the vector's biggest.
  kBit = 2,   // Whether they are above zero.
};

// Vector sets use only the cosine. The other metrics need VectorForm::kFloat.
enum class VectorMetric : uint8_t {
  kCosine,        // 1 minus the cosine: 0 for the same direction, and 2 for the opposite one.
  kL2,            // The square of the Euclidean distance.
  kInnerProduct,  // 1 minus the dot product.
};

// What all vectors of a set have in common.
struct VectorShape {
  static constexpr uint32_t kDimensionsMax = 65536;
  static constexpr uint32_t kLinksMin = 4;
  static constexpr uint32_t kLinksMax = 4096;
  static constexpr int kLevelMax = 15;

  uint32_t dimensions = 0;
  VectorForm form = VectorForm::kInt8;
  VectorMetric metric = VectorMetric::kCosine;
  uint16_t links = 16;  // M of the paper: how many a node is given on each level.

  // As the file has it, and in whole blocks.
  size_t plain_bytes() const;
  size_t vector_bytes() const { return RoundToVectorBlocks(plain_bytes()); }
  // Twice as many on the lowest level, where searches spend their time.
  uint32_t room(int level) const { return level == 0 ? 2u * links : links; }
};

// A vector in its set's form. For the cosine, its length is 1 except for rounding.
struct VectorView {
  const char* bytes;
  float norm;   // Length of the vector as it was given.
  float scale;  // kInt8: the biggest number.
};

// The distance in the shape's metric. It is infinite if a sum overflows.
float VectorDistance(const VectorShape& shape, const VectorView& a, const VectorView& b);

// A cosine distance as clients see it: from 1 for the same direction to 0 for the opposite one.
inline double VectorScore(float distance) { return 1 - double{distance} / 2; }

class VectorNode {
 public:
  VectorNode() = delete;
  // Without links and attributes. REQUIRES: level <= kLevelMax; the view's bytes are in whole
  // blocks.
  static VectorNode* New(const VectorShape& shape, const VectorView& vector, int level,
                         std::string_view name);
  // With the same links and attributes.
  VectorNode* Copy(const VectorShape& shape) const;
  static void Free(VectorNode* node);

  int level() const { return level_; }
  VectorView vector() const { return {body(), norm_, scale_}; }
  void set_vector(const VectorShape& shape, const VectorView& vector);
  std::string_view name(const VectorShape& shape) const;

  absl::Span<const uint32_t> links(const VectorShape& shape, int level) const;
  bool IsFull(const VectorShape& shape, int level) const;
  bool IsLinked(const VectorShape& shape, int level, uint32_t to) const;
  // REQUIRES: there is room.
  void AddLink(const VectorShape& shape, int level, uint32_t to);
  // REQUIRES: the link is there.
  void RemoveLink(const VectorShape& shape, int level, uint32_t to);
  void ReplaceLink(const VectorShape& shape, int level, uint32_t to, uint32_t by);
  void ClearLinks(const VectorShape& shape);

  // A number that the owner chooses. It shares a cache line with the start of the vector.
  uint32_t label() const { return label_; }
  void set_label(uint32_t label) { label_ = label; }

  // Empty: there are none.
  std::string_view attributes() const {
    return attributes_ == nullptr ? std::string_view() : attributes_->text();
  }
  void set_attributes(std::string_view text);
  void RelocateAttributes(MemoryMover& mover) { attributes_ = mover.Move(attributes_); }

  // Asks for what measuring the distance to it needs.
  void Prefetch(const VectorShape& shape) const;
  // Bytes allocated, attributes included.
  size_t MemoryUsage(const VectorShape& shape) const;

  uint32_t number = 0;  // Where it stands among all nodes of its set.

 private:
  static size_t LinksOffset(const VectorShape& shape, int level);
  // How many, and which.
  uint32_t* LinkWords(const VectorShape& shape, int level) const;
  char* body() const { return reinterpret_cast<char*>(const_cast<VectorNode*>(this) + 1); }

  uint32_t name_size_;
  float norm_;
  float scale_;
  SetMember* attributes_;
  uint8_t level_;
  uint32_t label_;
};
static_assert(sizeof(VectorNode) == kVectorBlock);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_VECTOR_NODE_H_
