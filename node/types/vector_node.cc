#include "node/types/vector_node.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>

#include "node/data/prefetch.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {

size_t VectorShape::plain_bytes() const {
  switch (form) {
    case VectorForm::kFloat:
      return size_t{dimensions} * sizeof(float);
    case VectorForm::kInt8:
      return dimensions;
    case VectorForm::kBit:
      return (size_t{dimensions} + 63) / 64 * sizeof(uint64_t);
  }
  return 0;
}

float VectorDistance(const VectorShape& shape, const VectorView& a, const VectorView& b) {
  const size_t bytes = shape.vector_bytes();
  float cosine = 0;
  switch (shape.form) {
    case VectorForm::kFloat:
      if (shape.metric == VectorMetric::kL2) {
        return SquaredDistanceOfFloats(a.bytes, b.bytes, bytes);
      }
      if (shape.metric == VectorMetric::kInnerProduct) {
        const float product = DotProductOfFloats(a.bytes, b.bytes, bytes);
        return std::isnan(product) ? INFINITY : 1 - product;
      }
      cosine = DotProductOfFloats(a.bytes, b.bytes, bytes);
      break;
    case VectorForm::kInt8: {
      const float step = a.scale * b.scale / (kInt8Max * kInt8Max);
      cosine = static_cast<float>(DotProductOfInt8(a.bytes, b.bytes, bytes)) * step;
      break;
    }
    case VectorForm::kBit: {
      const auto differing = static_cast<float>(HammingDistance(a.bytes, b.bytes, bytes));
      return differing * 2 / static_cast<float>(shape.dimensions);
    }
  }
  return std::clamp(1 - cosine, 0.0f, 2.0f);
}

VectorNode* VectorNode::New(const VectorShape& shape, const VectorView& vector, int level,
                            std::string_view name) {
  const size_t name_offset = LinksOffset(shape, level + 1);
  void* memory = std::calloc(1, name_offset + name.size());
  CHECK(memory != nullptr);
  auto* node = static_cast<VectorNode*>(memory);
  node->level_ = static_cast<uint8_t>(level);
  node->name_size_ = static_cast<uint32_t>(name.size());
  node->set_vector(shape, vector);
  if (!name.empty())
    std::memcpy(static_cast<char*>(memory) + name_offset, name.data(), name.size());
  return node;
}

VectorNode* VectorNode::Copy(const VectorShape& shape) const {
  const size_t bytes = LinksOffset(shape, level_ + 1) + name_size_;
  void* memory = std::malloc(bytes);
  CHECK(memory != nullptr);
  std::memcpy(memory, this, bytes);
  auto* copy = static_cast<VectorNode*>(memory);
  copy->attributes_ = nullptr;
  copy->set_attributes(attributes());
  return copy;
}

void VectorNode::Free(VectorNode* node) {
  SetMember::Free(node->attributes_);
  std::free(node);
}

void VectorNode::set_vector(const VectorShape& shape, const VectorView& vector) {
  norm_ = vector.norm;
  scale_ = vector.scale;
  std::memcpy(body(), vector.bytes, shape.vector_bytes());
}

size_t VectorNode::LinksOffset(const VectorShape& shape, int level) {
  size_t offset = sizeof(VectorNode) + shape.vector_bytes();
  if (level > 0) offset += (1 + shape.room(0)) * sizeof(uint32_t);
  if (level > 1) offset += (level - 1) * (1 + shape.room(1)) * sizeof(uint32_t);
  return offset;
}

uint32_t* VectorNode::LinkWords(const VectorShape& shape, int level) const {
  char* begin = reinterpret_cast<char*>(const_cast<VectorNode*>(this));
  return reinterpret_cast<uint32_t*>(begin + LinksOffset(shape, level));
}

std::string_view VectorNode::name(const VectorShape& shape) const {
  return {reinterpret_cast<const char*>(this) + LinksOffset(shape, level_ + 1), name_size_};
}

absl::Span<const uint32_t> VectorNode::links(const VectorShape& shape, int level) const {
  const uint32_t* words = LinkWords(shape, level);
  return {words + 1, words[0]};
}

bool VectorNode::IsFull(const VectorShape& shape, int level) const {
  return LinkWords(shape, level)[0] == shape.room(level);
}

bool VectorNode::IsLinked(const VectorShape& shape, int level, uint32_t to) const {
  const auto linked = links(shape, level);
  return std::find(linked.begin(), linked.end(), to) != linked.end();
}

void VectorNode::AddLink(const VectorShape& shape, int level, uint32_t to) {
  uint32_t* words = LinkWords(shape, level);
  CHECK(words[0] < shape.room(level));
  words[++words[0]] = to;
}

void VectorNode::RemoveLink(const VectorShape& shape, int level, uint32_t to) {
  uint32_t* words = LinkWords(shape, level);
  ReplaceLink(shape, level, to, words[words[0]]);
  --words[0];
}

void VectorNode::ReplaceLink(const VectorShape& shape, int level, uint32_t to, uint32_t by) {
  uint32_t* words = LinkWords(shape, level);
  uint32_t* const end = words + 1 + words[0];
  uint32_t* const link = std::find(words + 1, end, to);
  CHECK(link != end);
  *link = by;
}

void VectorNode::ClearLinks(const VectorShape& shape) {
  for (int level = 0; level <= level_; ++level) LinkWords(shape, level)[0] = 0;
}

void VectorNode::set_attributes(std::string_view text) {
  SetMember::Free(attributes_);
  attributes_ = text.empty() ? nullptr : SetMember::New(text);
}

void VectorNode::Prefetch(const VectorShape& shape) const {
  constexpr size_t kLine = 64;
  constexpr size_t kLinesMax = 16;  // The processor goes on by itself.
  const char* begin = reinterpret_cast<const char*>(this);
  const size_t bytes = std::min(sizeof(*this) + shape.vector_bytes(), kLinesMax * kLine);
#pragma GCC unroll 1
  for (size_t at = 0; at < bytes; at += kLine) node::Prefetch(begin + at);
}

size_t VectorNode::MemoryUsage(const VectorShape& shape) const {
  const size_t bytes = LinksOffset(shape, level_ + 1) + name_size_;
  return RoundToSizeClass(bytes) + (attributes_ == nullptr ? 0 : attributes_->MemoryUsage());
}

}  // namespace slotmesh::node
