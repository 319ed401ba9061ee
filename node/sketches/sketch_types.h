// The value types of all sketches. They are immutable, and live as long as the process.
#ifndef SLOTMESH_NODE_SKETCHES_SKETCH_TYPES_H_
#define SLOTMESH_NODE_SKETCHES_SKETCH_TYPES_H_

#include "absl/types/span.h"
#include "node/types/extension_type.h"

namespace slotmesh::node {

// In the order of SketchKind.
absl::Span<const ExtensionType* const> SketchTypes();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_SKETCH_TYPES_H_
