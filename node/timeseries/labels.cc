#include "node/timeseries/labels.h"

#include "node/timeseries/sample.h"

namespace slotmesh::node::timeseries {

bool Labels::Add(Label label) {
  using Sizes = Iterator::Sizes;
  const size_t at = bytes_.size();
  const size_t count = size();
  const size_t text_bytes = label.name.size() + label.value.size();
  if (count == kLabelsMax || at - count * sizeof(Sizes) + text_bytes > kLabelBytesMax) return false;
  bytes_.Resize(at + sizeof(Sizes) + text_bytes);
  const Sizes sizes = {static_cast<uint32_t>(label.name.size()),
                       static_cast<uint32_t>(label.value.size())};
  std::memcpy(bytes_.data() + at, &sizes, sizeof(sizes));
  char* const name = bytes_.data() + at + sizeof(sizes);
  label.value.copy(name + label.name.copy(name, sizes.name), sizes.value);
  return true;
}

size_t Labels::size() const {
  size_t count = 0;
  for (Iterator at = begin(); at != end(); ++at) ++count;
  return count;
}

std::optional<std::string_view> Labels::Find(std::string_view name) const {
  for (const Label label : *this) {
    if (label.name == name) return label.value;
  }
  return std::nullopt;
}

}  // namespace slotmesh::node::timeseries
