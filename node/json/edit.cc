#include "node/json/edit.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/functional/function_ref.h"

namespace slotmesh::node::json {
namespace {

// A change of the children of a packed container.
struct Splice {
  Range removed;
  absl::Span<const Value> added = {};  // For an object, names and values alternate.
  int count_change = 0;
  bool keeps_name = false;  // Only the value of the one removed member is replaced.
};

// More than kPackedBytesMax if one of the values is a branch.
size_t PackedSize(absl::Span<const Value> values) {
  size_t size = 0;
  for (const Value& value : values)
    size += value.view().is_branch() ? kPackedBytesMax : value.view().bytes();
  return size;
}

// REQUIRES: the result has at most kPackedBytesMax bytes.
void SplicePacked(Value& packed, Location location, const Splice& splice) {
  const std::string_view old = packed.view().packed();
  absl::InlinedVector<View, 8> containers = {packed.view()};
  for (const uint32_t position : location) containers.push_back(containers.back().At(position));
  View::Iterator child = containers.back().begin(splice.removed.first);
  const char* const cut = splice.keeps_name ? (*child).value.encoded() : child.start();
  for (uint32_t i = 0; i < splice.removed.count; ++i) ++child;

  char result[kPackedBytesMax];
  char* end = std::copy(old.data(), cut, result);
  for (const Value& value : splice.added) end += value.view().packed().copy(end, kPackedBytesMax);
  end = std::copy(child.start(), old.data() + old.size(), end);
  for (const View& container : containers) {
    auto head = PayloadOf<ContainerHead>(container.encoded());
    head.bytes += (end - result) - old.size();
    if (&container == &containers.back()) head.count += splice.count_change;
    Encode(container.tag(), head, result + (container.encoded() - old.data()));
  }
  packed = Value::Adopt(result);
}

// One edit of a container, for both of its forms.
struct Edit {
  size_t growth;  // At most this many packed bytes.
  absl::FunctionRef<void(Value& packed, Location rest)> on_packed;
  absl::FunctionRef<void(Branch&)> on_branch;
};

// Unpacks each container on the way that has no room for the edit.
void Apply(Value& value, Location location, const Edit& edit) {
  if (!value.view().is_branch() && value.view().bytes() + edit.growth <= kPackedBytesMax)
    return edit.on_packed(value, location);
  Branch& branch = value.Unpack();
  if (location.empty()) return edit.on_branch(branch);
  Value child = branch.Take(location[0]);
  Apply(child, location.subspan(1), edit);
  branch.Put(location[0], std::move(child));
}

void Apply(Value& root, Location container, const Splice& splice,
           absl::FunctionRef<void(Branch&)> on_branch) {
  const auto on_packed = [&](Value& packed, Location rest) { SplicePacked(packed, rest, splice); };
  Apply(root, container, {PackedSize(splice.added), on_packed, on_branch});
}

}  // namespace

View Resolve(View root, Location location) {
  for (const uint32_t position : location) root = root.At(position);
  return root;
}

void Replace(Value& root, Location location, Value value) {
  if (location.empty()) {
    root = std::move(value);
    return;
  }
  const uint32_t position = location.back();
  location.remove_suffix(1);
  Apply(root, location, {.removed = {position, 1}, .added = {&value, 1}, .keeps_name = true},
        [&](Branch& branch) { branch.Put(position, std::move(value)); });
}

void Insert(Value& root, Location array, uint32_t index, absl::Span<Value> values) {
  Apply(root, array, {{index, 0}, values, static_cast<int>(values.size())},
        [&](Branch& branch) { branch.Insert(index, values); });
}

void AddMember(Value& root, Location object, std::string_view name, Value value) {
  Value member[] = {Value::OfString(name), std::move(value)};
  Apply(root, object, {{Resolve(root.view(), object).size(), 0}, member, 1},
        [&](Branch& branch) { branch.SetMember(std::move(member[0]), std::move(member[1])); });
}

void Erase(Value& root, Location container, absl::Span<const Range> ranges) {
  const auto on_packed = [&](Value& packed, Location rest) {
    for (auto range = ranges.rbegin(); range != ranges.rend(); ++range)
      SplicePacked(packed, rest, {*range, {}, -static_cast<int>(range->count)});
  };
  Apply(root, container, {0, on_packed, [&](Branch& branch) { branch.Erase(ranges); }});
}

void Merge(Value& root, Location location, View patch) {
  if (!patch.is_object()) return Replace(root, location, Value::CopyOf(patch));
  if (!Resolve(root.view(), location).is_object())
    Replace(root, location, Value::EmptyContainer(/*is_object=*/true));
  absl::InlinedVector<uint32_t, 8> inner(location.begin(), location.end());
  inner.emplace_back();
  for (const Child change : patch) {
    const std::string_view name = change.name().string();
    const std::optional<Child> member = Resolve(root.view(), location).Find(name);
    if (change.value.kind() == Kind::kNull) {
      if (member.has_value()) Erase(root, location, {{member->position, 1}});
    } else if (member.has_value()) {
      inner.back() = member->position;
      Merge(root, inner, change.value);
    } else {
      Value added;
      Merge(added, {}, change.value);
      AddMember(root, location, name, std::move(added));
    }
  }
}

}  // namespace slotmesh::node::json
