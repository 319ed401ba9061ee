// The labels of one series, in their order and in one allocation. A name may repeat.
//
// Labels may be moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_LABELS_H_
#define SLOTMESH_NODE_TIMESERIES_LABELS_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "node/records/block.h"

namespace slotmesh::node::timeseries {

struct Label {
  std::string_view name;
  std::string_view value;
};

class Labels {
 public:
  class Iterator {
   public:
    explicit Iterator(const char* at) : at_(at) {}

    Label operator*() const {
      const Sizes sizes = ReadSizes();
      const char* const name = at_ + sizeof(Sizes);
      return {{name, sizes.name}, {name + sizes.name, sizes.value}};
    }
    // Equal for equal labels only.
    std::string_view encoded() const {
      const Sizes sizes = ReadSizes();
      return {at_, sizeof(Sizes) + sizes.name + sizes.value};
    }
    void operator++() { at_ += encoded().size(); }
    bool operator==(const Iterator&) const = default;

   private:
    friend class Labels;
    struct Sizes {
      uint32_t name;
      uint32_t value;
    };

    Sizes ReadSizes() const {
      Sizes sizes;
      std::memcpy(&sizes, at_, sizeof(sizes));
      return sizes;
    }

    const char* at_;
  };

  Labels() = default;
  Labels(const Labels& other) : bytes_(Block::CopyOf(other.bytes_.view())) {}
  Labels(Labels&&) = default;
  Labels& operator=(Labels&&) = default;

  // Returns false instead if the labels would exceed kLabelsMax or kLabelBytesMax.
  bool Add(Label label);

  Iterator begin() const { return Iterator(bytes_.data()); }
  Iterator end() const { return Iterator(bytes_.data() + bytes_.size()); }
  bool empty() const { return bytes_.size() == 0; }
  size_t size() const;
  // The value of the first label with that name.
  std::optional<std::string_view> Find(std::string_view name) const;

  size_t allocated_bytes() const { return bytes_.allocated_bytes(); }
  void Relocate(MemoryMover& mover) { bytes_.Relocate(mover); }

 private:
  Block bytes_;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_LABELS_H_
