// The way to a value by names and indexes. Unlike a Location, it keeps its meaning when a value on
// the way is replaced. A plain, movable value.
#ifndef SLOTMESH_NODE_JSON_NAMED_LOCATION_H_
#define SLOTMESH_NODE_JSON_NAMED_LOCATION_H_

#include <string_view>
#include <vector>

#include "node/json/edit.h"

namespace slotmesh::node::json {

class NamedLocation {
 public:
  NamedLocation(View root, Location location);

  void Append(std::string_view name) { steps_.push_back(Value::OfString(name)); }

  // Replaces the value, or adds it as a member. Does nothing if the way no longer exists.
  void Set(Value& root, Value value) const;

 private:
  std::vector<Value> steps_;  // Strings and integers.
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_NAMED_LOCATION_H_
