// A JSON document as the value of a key. Thread safety is that of any Object.
#ifndef SLOTMESH_NODE_JSON_DOCUMENT_H_
#define SLOTMESH_NODE_JSON_DOCUMENT_H_

#include <utility>

#include "node/json/json_type.h"
#include "node/json/value.h"
#include "node/types/value_type.h"

namespace slotmesh::node::json {

struct Document final : Object {
  static constexpr ValueKind kKind = ValueKind::kExtension;
  static bool IsOf(const ValueType& type) { return &type == &JsonType(); }

  explicit Document(Value value) : Object(JsonType()), root(std::move(value)) {}

  Value root;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_DOCUMENT_H_
