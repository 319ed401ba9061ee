#include "node/json/named_location.h"

#include <optional>
#include <utility>

namespace slotmesh::node::json {

NamedLocation::NamedLocation(View root, Location location) {
  for (const uint32_t position : location) {
    const Child child = *root.begin(position);
    steps_.push_back(root.is_object() ? Value::CopyOf(child.name()) : Value::OfInteger(position));
    root = child.value;
  }
}

void NamedLocation::Set(Value& root, Value value) const {
  std::vector<uint32_t> location;
  View parent = root.view();
  for (const Value& owned_step : steps_) {
    const View step = owned_step.view();
    if (step.is_string() ? !parent.is_object() : !parent.is_array()) return;
    if (!step.is_string() && step.integer() >= parent.size()) return;
    const std::optional<Child> child =
        step.is_string() ? parent.Find(step.string()) : *parent.begin(step.integer());
    if (!child.has_value()) {
      if (&owned_step == &steps_.back()) AddMember(root, location, step.string(), std::move(value));
      return;
    }
    location.push_back(child->position);
    parent = child->value;
  }
  Replace(root, location, std::move(value));
}

}  // namespace slotmesh::node::json
