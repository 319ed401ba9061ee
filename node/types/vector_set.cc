#include "node/types/vector_set.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <memory>

#include "node/types/vector_set_type.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {}  // namespace

VectorSet::VectorSet(const VectorShape& shape, uint32_t reduced_from)
    : Object(VectorSetType()), graph_(shape), names_(ByName{shape}), reduced_from_(reduced_from) {}

// --- Numbers in and out ---

// A fast Walsh-Hadamard transform: all rows of the matrix at once, of which the first are kept.
std::vector<float> VectorSet::Reduce(absl::Span<const float> vector) const {
  std::vector<float> sums(vector.begin(), vector.end());
  sums.resize(std::bit_ceil(sums.size()));
  for (size_t half = 1; half < sums.size(); half *= 2) {
    for (size_t begin = 0; begin < sums.size(); begin += 2 * half) {
      for (size_t at = begin; at < begin + half; ++at) {
        const float a = sums[at];
        const float b = sums[at + half];
        sums[at] = a + b;
        sums[at + half] = a - b;
      }
    }
  }
  sums.resize(shape().dimensions);
  const float scale = 1 / std::sqrt(static_cast<float>(vector.size()));
  for (float& sum : sums) sum *= scale;
  return sums;
}

VectorSet::Coded VectorSet::Encode(absl::Span<const float> vector) const {
  CHECK_EQ(vector.size(), given_dimensions());
  return reduced_from_ > 0 ? EncodeReduced(Reduce(vector)) : EncodeReduced(vector);
}

VectorSet::Coded VectorSet::EncodeReduced(absl::Span<const float> vector) const {
  CHECK_EQ(vector.size(), shape().dimensions);
  float squares = 0;
  for (const float number : vector) squares += number * number;
  Coded coded;
  coded.bytes.resize(shape().vector_bytes());
  coded.norm = 1;
  // Without a direction: all numbers stay zero.
  if (squares == 0 || !std::isfinite(squares)) return coded;
  coded.norm = std::sqrt(squares);
  if (shape().form == VectorForm::kBit) {
    std::vector<uint64_t> words(shape().plain_bytes() / sizeof(uint64_t));
    for (size_t i = 0; i < vector.size(); ++i) words[i / 64] |= uint64_t{vector[i] > 0} << (i % 64);
    std::memcpy(coded.bytes.data(), words.data(), shape().plain_bytes());
    return coded;
  }
  std::vector<float> unit(vector.begin(), vector.end());
  for (float& number : unit) number /= coded.norm;
  if (shape().form == VectorForm::kFloat) {
    std::memcpy(coded.bytes.data(), unit.data(), shape().plain_bytes());
    return coded;
  }
  for (const float number : unit) coded.scale = std::max(coded.scale, std::abs(number));
  const float steps = kInt8Max / coded.scale;
  for (size_t i = 0; i < unit.size(); ++i) {
    coded.bytes[i] = static_cast<char>(std::lround(unit[i] * steps));
  }
  return coded;
}

std::vector<float> VectorSet::Decode(const VectorNode& node) const {
  const VectorView coded = node.vector();
  std::vector<float> vector(shape().dimensions);
  switch (shape().form) {
    case VectorForm::kFloat:
      std::memcpy(vector.data(), coded.bytes, shape().plain_bytes());
      for (float& number : vector) number *= coded.norm;
      break;
    case VectorForm::kInt8:
      for (size_t i = 0; i < vector.size(); ++i) {
        vector[i] = static_cast<float>(static_cast<int8_t>(coded.bytes[i])) * coded.scale /
                    kInt8Max * coded.norm;
      }
      break;
    case VectorForm::kBit:
      for (size_t i = 0; i < vector.size(); ++i) {
        vector[i] = (coded.bytes[i / 8] >> (i % 8) & 1) != 0 ? 1 : -1;
      }
      break;
  }
  return vector;
}

// --- Elements ---

const VectorNode* VectorSet::Find(std::string_view name) const {
  const auto at = names_.find(name);
  return at == names_.end() ? nullptr : *at;
}

bool VectorSet::Put(std::string_view name, const Coded& vector, size_t effort,
                    absl::BitGenRef random) {
  const auto at = names_.find(name);
  if (at == names_.end()) {
    VectorNode* const node =
        VectorNode::New(shape(), vector.view(), graph_.DrawLevel(random), name);
    names_.insert(node);
    graph_.Insert(node, effort);
    return true;
  }
  VectorNode* const node = *at;
  const VectorView before = node->vector();
  if (vector.norm != before.norm || vector.scale != before.scale ||
      vector.bytes != std::string_view(before.bytes, vector.bytes.size())) {
    graph_.Remove(node->number);
    node->set_vector(shape(), vector.view());
    graph_.Insert(node, effort);
  }
  return false;
}

bool VectorSet::Remove(std::string_view name) {
  const auto at = names_.find(name);
  if (at == names_.end()) return false;
  VectorNode* const node = *at;
  names_.erase(at);
  with_attributes_ -= !node->attributes().empty();
  VectorNode::Free(graph_.Remove(node->number));
  return true;
}

void VectorSet::SetAttributes(std::string_view name, std::string_view attributes) {
  const auto at = names_.find(name);
  CHECK(at != names_.end());
  with_attributes_ -= !(*at)->attributes().empty();
  (*at)->set_attributes(attributes);
  with_attributes_ += !attributes.empty();
}

// --- The whole set ---

bool VectorSet::Adopt(std::vector<VectorNode*>* nodes) {
  const std::vector<VectorNode*> adopted = *nodes;
  for (VectorNode* const node : adopted) {
    if (!names_.insert(node).second) {
      names_.clear();
      return false;
    }
  }
  if (!graph_.Adopt(nodes)) {
    names_.clear();
    return false;
  }
  for (const VectorNode* const node : adopted) with_attributes_ += !node->attributes().empty();
  return true;
}

VectorSet* VectorSet::Copy() const {
  auto copy = std::make_unique<VectorSet>(shape(), reduced_from_);
  std::vector<VectorNode*> nodes(size());
  for (uint32_t number = 0; number < nodes.size(); ++number) {
    nodes[number] = graph_.at(number).Copy(shape());
  }
  CHECK(copy->Adopt(&nodes));
  return copy.release();
}

bool VectorSet::RelocateSome(uint64_t* next, MemoryMover& mover) {
  constexpr int kAtOnce = 8;
  if (*next == 0) {
    RebuildIfSmall(names_);
    graph_.RebuildIndex();
  }
  for (int i = 0; i < kAtOnce && *next < size(); ++i, ++*next) {
    VectorNode& node = graph_.at(static_cast<uint32_t>(*next));
    node.RelocateAttributes(mover);
    mover.Move(&node, [&](VectorNode& copy) {
      names_.insert(names_.erase(names_.find(&node)), &copy);
      graph_.Replace(&copy);
    });
  }
  return *next >= size();
}

size_t VectorSet::MemoryUsage(size_t samples) const {
  constexpr size_t kBytesPerName = 11;  // Pointers, in blocks that are three quarters full.
  return sizeof(*this) + graph_.MemoryUsage(samples) + names_.size() * kBytesPerName;
}

void VectorSet::CheckInvariants() const {
  graph_.CheckInvariants();
  CHECK_EQ(names_.size(), graph_.size());
  size_t with_attributes = 0;
  for (const VectorNode* const node : names_) {
    CHECK_EQ(&graph_.at(node->number), node);
    with_attributes += !node->attributes().empty();
  }
  CHECK_EQ(with_attributes, with_attributes_);
}

}  // namespace slotmesh::node
