// A built-in type that Redis or Valkey provides as a module, such as JSON or a Bloom filter.
//
// Its values are stored in that module's format, so that files and payloads load on both sides.
// The methods that ValueType leaves optional are required here. Thread safety is that of ValueType.
#ifndef SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
#define SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_

#include <cstddef>
#include <cstdint>
#include <memory>

#include "node/types/module_form.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// The protocol version (gossip/bus/frame.h) from which nodes know these types and their commands.
inline constexpr uint32_t kExtensionTypesProtocol = 7;

class ExtensionType : public ModuleFormType {
 public:
  ValueKind kind() const final { return ValueKind::kExtension; }
  Encoding EncodingOf(const Object&) const final { return Encoding::kRaw; }
  void Serialise(const Object& object, RdbWriter& writer) const final {
    SerialPlace place;
    while (!SerialisePart(object, &place, SIZE_MAX, writer)) {
    }
  }

  // Must be exact and cheap, whatever `samples` says.
  size_t MemoryUsage(const Object& object, size_t samples) const override = 0;
  // The first part begins with the type id. A part may be empty, while the type measures a value.
  // Each call costs about `bytes` of work, however large an element or an allocation is.
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override = 0;
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace& key) const override = 0;
  // A part may end between two items, or inside an uncompressed string.
  std::unique_ptr<ValueLoader> NewLoader(int encoding_version) const override = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
