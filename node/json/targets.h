// The values that a path selects for a change, in an order that keeps their locations valid.
//
// Thread-compatible. The views end with the first edit of the document.
#ifndef SLOTMESH_NODE_JSON_TARGETS_H_
#define SLOTMESH_NODE_JSON_TARGETS_H_

#include <cstddef>
#include <cstdint>

#include "absl/container/inlined_vector.h"
#include "absl/status/status.h"
#include "node/json/edit.h"
#include "node/json/path.h"

namespace slotmesh::node::json {

class Targets {
 public:
  struct Target {
    View value;
    uint32_t begin;  // Of its location, in `positions_`.
    uint32_t depth;
    uint32_t match;  // Its place in the path's order.
  };

  // Errors and `steps` are those of Select. REQUIRES: no targets yet.
  absl::Status Find(View root, absl::Span<const Selector> query, int64_t* steps);

  // Each selected value once, in reverse document order, so a value precedes those around it.
  absl::Span<const Target> all() const { return targets_; }
  Location LocationOf(const Target& target) const {
    return {positions_.data() + target.begin, target.depth};
  }
  // For each match in the path's order, its index in all(). A path may match a value twice.
  absl::Span<const uint32_t> matches() const { return matches_; }

  // Drops the targets that lie inside others, and clears matches().
  void KeepOutermost();
  // Removes the targets from their containers. REQUIRES: only outermost ones, without the root.
  void EraseFrom(Value& root) &&;

 private:
  absl::InlinedVector<Target, 2> targets_;
  absl::InlinedVector<uint32_t, 4> matches_;
  absl::InlinedVector<uint32_t, 8> positions_;
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_TARGETS_H_
