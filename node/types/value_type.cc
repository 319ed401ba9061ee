#include "node/types/value_type.h"

#include "node/types/hash.h"
#include "node/types/list.h"
#include "node/types/set.h"
#include "node/types/zset.h"

namespace slotmesh::node {

const ValueType& CompactTypeOf(ValueKind kind) {
  if (kind == ValueKind::kHash) return HashType();
  if (kind == ValueKind::kList) return ListType();
  return kind == ValueKind::kSet ? SetType() : ZsetType();
}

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
