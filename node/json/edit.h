// Changes a value inside a document. An edit copies at most one packed container, and otherwise
// only shifts the cells of the array that it changes.
//
// Thread-compatible. An edit cannot fail, so the caller checks the limits first. It invalidates all
// views of the document. It keeps locations valid, except those inside the changed value.
#ifndef SLOTMESH_NODE_JSON_EDIT_H_
#define SLOTMESH_NODE_JSON_EDIT_H_

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"
#include "node/json/value.h"

namespace slotmesh::node::json {

// The way to a value: the position of a child on each level. It is empty for the root.
using Location = absl::Span<const uint32_t>;

View Resolve(View root, Location location);

void Replace(Value& root, Location location, Value value);
// Takes the values.
void Insert(Value& root, Location array, uint32_t index, absl::Span<Value> values);
// REQUIRES: the object has no member of this name.
void AddMember(Value& root, Location object, std::string_view name, Value value);
// REQUIRES: the ranges ascend, and contain only positions of children.
void Erase(Value& root, Location container, absl::Span<const Range> ranges);
// Applies a merge patch (RFC 7396). REQUIRES: the patch is no part of the document.
void Merge(Value& root, Location location, View patch);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_EDIT_H_
