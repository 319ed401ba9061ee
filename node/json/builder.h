// Builds a Value from the events of a parser. Small containers end up packed, and large ones become
// branches as they grow, so no event takes long. Of two members with one name, the later value
// takes the earlier place.
//
// Thread-compatible. REQUIRES: the events follow the grammar of JSON.
#ifndef SLOTMESH_NODE_JSON_BUILDER_H_
#define SLOTMESH_NODE_JSON_BUILDER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "node/json/scratch.h"
#include "node/json/value.h"

namespace slotmesh::node::json {

class Builder {
 public:
  // Returns false if the container would be deeper than kStoredDepthMax.
  [[nodiscard]] bool Open(bool is_object);
  void Close();
  void AddName(std::string_view name);
  void AddString(std::string_view text);
  // REQUIRES: null, a boolean, a number or a branch.
  void Add(Value value);

  size_t depth() const { return open_.size(); }
  // True if the open container at this depth is an object.
  bool IsObject(size_t depth) const { return open_[depth].is_object; }
  // REQUIRES: the outermost value is complete.
  Value Finish() { return std::move(result_); }

 private:
  struct Container {
    size_t begin = 0;  // In `encoded_`.
    bool is_object = false;
    uint16_t count = 0;
    uint64_t name_filter = 0;        // A Bloom filter of the packed names.
    std::unique_ptr<Branch> branch;  // If set, it takes the complete children in batches.
  };

  bool HasPackedName(const Container& object, std::string_view name);
  void EndValue(bool is_branch = false);
  void Spill(Container& container);

  Scratch encoded_;
  absl::InlinedVector<Container, 8> open_;
  Value result_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_BUILDER_H_
