#include "node/json/builder.h"

#include "node/json/limits.h"

namespace slotmesh::node::json {

bool Builder::Open(bool is_object) {
  if (open_.size() == kStoredDepthMax) return false;
  open_.push_back({.begin = encoded_.size(), .is_object = is_object});
  encoded_.Reserve(kHeadBytes);
  encoded_.Advance(kHeadBytes);
  return true;
}

void Builder::Close() {
  Container closed = std::move(open_.back());
  open_.pop_back();
  if (closed.branch != nullptr) {
    Spill(closed);
    closed.branch->ShrinkToFit();
    encoded_.Truncate(closed.begin);
    return Add(Value::OfBranch(std::move(closed.branch)));
  }
  const ContainerHead head = {static_cast<uint16_t>(encoded_.size() - closed.begin), closed.count};
  Encode(closed.is_object ? Tag::kObject : Tag::kArray, head, encoded_.data() + closed.begin);
  EndValue();
}

bool Builder::HasPackedName(const Container& object, std::string_view name) {
  char* const head = encoded_.data() + object.begin;
  Encode(Tag::kObject, ContainerHead{.count = object.count}, head);
  return View(head).Find(name).has_value();
}

// A repeated name is rare, so it is left to a branch.
void Builder::AddName(std::string_view name) {
  Container& object = open_.back();
  if (object.branch == nullptr) {
    const size_t hash = name.empty() ? 0 : name.size() * 11 + name.front() * 5 + name.back();
    const uint64_t bit = uint64_t{1} << hash % 64;
    if ((object.name_filter & bit) != 0 && HasPackedName(object, name))
      object.branch = std::make_unique<Branch>(/*is_object=*/true);
    object.name_filter |= bit;
  }
  encoded_.Advance(EncodeString(name, encoded_.Reserve(kHeadBytes + name.size())));
}

void Builder::AddString(std::string_view text) {
  encoded_.Advance(EncodeString(text, encoded_.Reserve(kHeadBytes + text.size())));
  EndValue();
}

void Builder::Add(Value value) {
  char* const cell = encoded_.Reserve(kCellBytesMax);
  encoded_.Advance(value.cell_size());
  value.ReleaseTo(cell);
  EndValue(TagOf(cell) == Tag::kBranch);
}

void Builder::EndValue(bool is_branch) {
  if (open_.empty()) {
    result_ = Value::Adopt(encoded_.data());
    return;
  }
  Container& parent = open_.back();
  ++parent.count;
  if (is_branch || encoded_.size() - parent.begin > kPackedBytesMax) Spill(parent);
}

void Builder::Spill(Container& container) {
  if (container.branch == nullptr) container.branch = std::make_unique<Branch>(container.is_object);
  container.branch->AdoptChildren(encoded_.view().substr(container.begin + kHeadBytes));
  encoded_.Truncate(container.begin + kHeadBytes);
}

}  // namespace slotmesh::node::json
