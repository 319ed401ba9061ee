#include "node/types/vector_set_type.h"

#include <bit>
#include <cmath>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "node/codec/module_items.h"
#include "node/codec/rdb_writer.h"
#include "node/types/vector_set.h"

namespace slotmesh::node {
namespace {

uint64_t FloatBits(float value) { return std::bit_cast<uint32_t>(value); }

std::string ReductionMatrix(const VectorSet& set) {
  const float size = 1 / std::sqrt(static_cast<float>(set.reduced_from()));
  std::string matrix;
  matrix.reserve(sizeof(float) * set.reduced_from() * set.shape().dimensions);
  for (uint32_t row = 0; row < set.shape().dimensions; ++row) {
    for (uint32_t column = 0; column < set.reduced_from(); ++column) {
      const float number = IsNegativeInReduction(row, column) ? -size : size;
      matrix.append(reinterpret_cast<const char*>(&number), sizeof(number));
    }
  }
  return matrix;
}

void WriteHead(const VectorSet& set, ItemWriter& items) {
  const VectorShape& shape = set.shape();
  items.Unsigned(shape.dimensions);
  items.Unsigned(set.size());
  items.Unsigned(static_cast<uint64_t>(shape.form) | uint64_t{shape.links} << 8);
  items.Unsigned((set.reduced_from() > 0 ? kHasReduction : 0) |
                 (set.with_attributes() > 0 ? kHasAttributes : 0));
  if (set.reduced_from() == 0) return;
  items.Unsigned(set.reduced_from());
  items.Text(ReductionMatrix(set));
}

void WriteLinks(const VectorSet& set, const VectorNode& node, int level, ItemWriter& items) {
  const VectorShape& shape = set.shape();
  const auto links = node.links(shape, level);
  items.Unsigned(links.size());
  items.Unsigned(shape.room(level));
  float farthest_distance = 0;
  uint64_t farthest = 0;
  for (size_t i = 0; i < links.size(); ++i) {
    items.Unsigned(links[i] + 1);
    const float distance = VectorDistance(shape, node.vector(), set.graph().at(links[i]).vector());
    if (distance <= farthest_distance) continue;
    farthest_distance = distance;
    farthest = i;
  }
  items.Unsigned(farthest | FloatBits(farthest_distance) << 32);
}

void WriteNode(const VectorSet& set, const VectorNode& node, ItemWriter& items) {
  const VectorShape& shape = set.shape();
  items.Text(set.NameOf(node));
  if (set.with_attributes() > 0) items.Text(node.attributes());
  const VectorView vector = node.vector();
  items.Bytes({vector.bytes, shape.plain_bytes()});
  constexpr size_t kNumbers = 3;          // Number, level, norm and scale.
  constexpr size_t kNumbersPerLevel = 3;  // Besides the links.
  size_t numbers = kNumbers;
  for (int level = 0; level <= node.level(); ++level) {
    numbers += kNumbersPerLevel + node.links(shape, level).size();
  }
  items.Unsigned(numbers);
  items.Unsigned(node.number + 1);
  items.Unsigned(static_cast<uint64_t>(node.level()) | kNodeVersion << kNodeVersionShift);
  for (int level = 0; level <= node.level(); ++level) WriteLinks(set, node, level, items);
  items.Unsigned(FloatBits(vector.norm) | FloatBits(vector.scale) << 32);
}

class Type final : public ModuleFormType {
 public:
  ValueKind kind() const override { return ValueKind::kVectorSet; }
  std::string_view name() const override { return "vectorset"; }
  Encoding EncodingOf(const Object&) const override { return Encoding::kRaw; }
  void Free(Object* object) const override { delete static_cast<VectorSet*>(object); }
  size_t FreeEffort(const Object& object) const override {
    return static_cast<const VectorSet&>(object).size();
  }
  size_t MemoryUsage(const Object& object, size_t samples) const override {
    return static_cast<const VectorSet&>(object).MemoryUsage(samples);
  }
  Object* Copy(const Object& object) const override {
    return static_cast<const VectorSet&>(object).Copy();
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    auto* moved = mover.Move(static_cast<VectorSet*>(object));
    place->done = moved->RelocateSome(&place->next, mover);
    return moved;
  }
  std::unique_ptr<ValueLoader> NewLoader(int) const override { return NewVectorSetLoader(); }
  void Serialise(const Object& object, RdbWriter& writer) const override {
    SerialPlace place;
    (void)SerialisePart(object, &place, SIZE_MAX, writer);
  }
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    const auto& set = static_cast<const VectorSet&>(object);
    ItemWriter items(writer);
    const size_t begin = writer.size();
    if (!std::exchange(place->begun, true)) {
      writer.Length(kVectorSetTypeId);
      WriteHead(set, items);
    }
    while (place->next < set.size() && writer.size() - begin < bytes) {
      WriteNode(set, set.graph().at(static_cast<uint32_t>(place->next++)), items);
    }
    if (place->next < set.size()) return false;
    items.End();
    return true;
  }
  // Links are by chance, and not part of the value.
  void Digest(const Object& object, DigestSink& sink) const override {
    const auto& set = static_cast<const VectorSet&>(object);
    for (uint32_t number = 0; number < set.size(); ++number) {
      const VectorNode& node = set.graph().at(number);
      const VectorView vector = node.vector();
      const float sizes[] = {vector.norm, vector.scale};
      sink.Unordered({set.NameOf(node),
                      {vector.bytes, set.shape().plain_bytes()},
                      {reinterpret_cast<const char*>(sizes), sizeof(sizes)},
                      node.attributes()});
    }
  }
};

const Type kType;

}  // namespace

const ModuleFormType& VectorSetType() { return kType; }

}  // namespace slotmesh::node
