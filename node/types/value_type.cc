#include "node/types/value_type.h"

namespace slotmesh::node {

Object* ValueType::Relocate(Object* object, MemoryMover&, RelocationPlace* place,
                            const KeyPlace&) const {
  place->done = true;
  return object;
}

bool ValueType::SerialisePart(const Object& object, SerialPlace*, size_t, RdbWriter& writer) const {
  Serialise(object, writer);
  return true;
}

}  // namespace slotmesh::node
