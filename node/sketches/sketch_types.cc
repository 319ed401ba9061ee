#include "node/sketches/sketch_types.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "node/codec/type_id.h"
#include "node/data/memory_mover.h"
#include "node/data/prefetch.h"
#include "node/data/size_class.h"
#include "node/sketches/bloom_format.h"
#include "node/sketches/count_min.h"
#include "node/sketches/count_min_format.h"
#include "node/sketches/cuckoo_format.h"
#include "node/sketches/t_digest.h"
#include "node/sketches/t_digest_format.h"
#include "node/sketches/top_k.h"
#include "node/sketches/top_k_format.h"
#include "node/sketches/valkey_bloom_format.h"

namespace slotmesh::node {
namespace {

// The methods that follow from a format. The stored bytes hold a sketch's whole state, and equal
// sketches have equal bytes, so copies and digests are made from them too.
class StoredSketchType : public ExtensionType {
 public:
  explicit StoredSketchType(const RecordFormat& format)
      : format_(format), id_(TypeId::Of(format.name, format.version)) {}

  std::string_view name() const final { return format_.name; }
  size_t FreeEffort(const Object& object) const final {
    // A sketch is then freed in the background from the same size as a string.
    constexpr size_t kBytesPerEffort = 64 << 10;
    return 1 + MemoryUsage(object, 0) / kBytesPerEffort;
  }
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const final {
    if (!std::exchange(place->begun, true)) writer.Length(id_);
    return format_.WritePart(object, place, bytes, writer);
  }
  std::unique_ptr<ValueLoader> NewLoader(int encoding_version) const final {
    return encoding_version == format_.version ? format_.new_loader() : nullptr;
  }
  void Digest(const Object& object, DigestSink& sink) const final {
    sink.Ordered(name());
    VisitParts(object, [&](std::string_view part) {
      sink.Ordered(part);
      return true;
    });
  }
  Object* Copy(const Object& object) const final {
    const std::unique_ptr<ValueLoader> loader = format_.new_loader();
    VisitParts(object, [&](std::string_view part) {
      RdbReader reader(part);
      return loader->Add(reader);
    });
    return loader->Release();
  }

 private:
  // Stops when `visit` returns false.
  void VisitParts(const Object& object, absl::FunctionRef<bool(std::string_view)> visit) const {
    constexpr size_t kPartBytes = 64 << 10;  // Digests depend on this size.
    SerialPlace place;
    std::string part;
    RdbWriter writer(&part, /*compress=*/false);
    for (bool last = false; !last; part.clear()) {
      last = format_.WritePart(object, &place, kPartBytes, writer);
      if (!visit(part)) return;
    }
  }

  RecordFormat format_;
  uint64_t id_;
};

template <typename T>
class SketchType final : public StoredSketchType {
 public:
  using StoredSketchType::StoredSketchType;

  void Free(Object* object) const override { delete static_cast<T*>(object); }
  size_t MemoryUsage(const Object& object, size_t) const override {
    return RoundToSizeClass(sizeof(T)) + static_cast<const T&>(object).allocated_bytes();
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    T* sketch = static_cast<T*>(object);
    if (place->next == 0) sketch = mover.Move(sketch);
    place->done = sketch->Relocate(mover, &place->next);
    return sketch;
  }
  void Prefetch(const Object& object) const override {
    node::Prefetch(static_cast<const T&>(object).first_needed());
  }
};

}  // namespace

absl::Span<const ExtensionType* const> SketchTypes() {
  static const ExtensionType* const kTypes[] = {
      new SketchType<BloomFilter>(RedisBloomFormat()),
      new SketchType<BloomFilter>(ValkeyBloomFormat()),
      new SketchType<CuckooFilter>(CuckooFormat()),
      new SketchType<CountMin>(CountMinFormat()),
      new SketchType<TopK>(TopKFormat()),
      new SketchType<TDigest>(TDigestFormat()),
  };
  return kTypes;
}

const ExtensionType& SketchTypeOf(SketchKind kind) {
  return *SketchTypes()[static_cast<size_t>(kind)];
}

}  // namespace slotmesh::node
