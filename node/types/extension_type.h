// A built-in type that Redis or Valkey provides as a module, such as JSON or a Bloom filter.
//
// Its values are stored in that module's format, so that files and payloads load on both sides.
// The methods that ValueType leaves optional are required here. Thread safety is that of ValueType.
#ifndef SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
#define SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_

#include <cstddef>
#include <memory>

#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

class ExtensionType : public ValueType {
 public:
  ValueKind kind() const final { return ValueKind::kExtension; }
  Encoding EncodingOf(const Object&) const final { return Encoding::kRaw; }
  RdbType RdbTypeOf(const Object&) const final { return RdbType::kModule2; }
  void Serialise(const Object& object, RdbWriter& writer) const final {
    SerialPlace place;
    while (!SerialisePart(object, &place, SIZE_MAX, writer)) {
    }
  }

  // The nine characters of the module's type name (node/codec/type_id.h).
  std::string_view name() const override = 0;
  // Must be exact and cheap, whatever `samples` says.
  size_t MemoryUsage(const Object& object, size_t samples) const override = 0;
  // The first part begins with the type id. A part may be empty, while the type measures a value.
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override = 0;
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace& key) const override = 0;
  // A loader for the items behind the type id, or null for an unknown version of the encoding.
  // A part may end between two items, or inside an uncompressed string.
  virtual std::unique_ptr<ValueLoader> NewLoader(int encoding_version) const = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
