// A built-in type that Redis or Valkey provides as a module, such as JSON or a Bloom filter.
//
// Its values are stored in that module's format, so that files and payloads load on both sides.
// The methods that ValueType leaves optional are required here. Thread safety is that of ValueType.
#ifndef SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
#define SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/types/module_form.h"
#include "node/types/value_loader.h"
#include "node/types/value_type.h"

namespace slotmesh::node {

// The protocol version (gossip/bus/frame.h) from which nodes know JSON and the sketches.
inline constexpr uint32_t kExtensionTypesProtocol = 7;

class ExtensionType : public ModuleFormType {
 public:
  // REQUIRES: the object is of an extension type.
  static const ExtensionType& Of(const Object& object) {
    return static_cast<const ExtensionType&>(*object.type());
  }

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

  // The protocol version from which nodes know this type.
  virtual uint32_t protocol() const { return kExtensionTypesProtocol; }

  // The keys that the value names, as a time series names the targets of its rules. Such a *link*
  // counts only while the other key links back.
  virtual std::vector<std::string> LinkedKeys(const Object& /*object*/) const { return {}; }
  // The key `from` of `object` becomes `to`. `partner` is the value of its linked key `linked`, or
  // null. A link that counts follows the new name, and any other is dropped. Returns true if
  // `partner` has changed.
  struct Renaming {
    std::string_view from;
    std::string_view to;
    std::string_view linked;
  };
  virtual bool Relink(Object& /*object*/, Object* /*partner*/, const Renaming& /*names*/) const {
    return false;
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_EXTENSION_TYPE_H_
