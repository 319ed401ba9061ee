// Stores, loads and changes sketches of any kind, for tests. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_TESTING_SKETCH_HELPERS_H_
#define SLOTMESH_NODE_SKETCHES_TESTING_SKETCH_HELPERS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "node/types/value_type.h"

namespace slotmesh::node {

struct FreeSketch {
  void operator()(Object* sketch) const { sketch->type()->Free(sketch); }
};
using AnySketch = std::unique_ptr<Object, FreeSketch>;

inline bool AdmitAll(uint64_t) { return true; }

// The uncompressed body, with its type id.
std::string StoredSketch(const Object& sketch);
// Returns null unless the parts are a valid and complete body.
AnySketch LoadSketch(const std::vector<std::string>& parts);
// Runs `steps` reads and writes that depend only on the seed. No layer above 1 MiB is added.
void ExerciseSketch(Object& sketch, uint64_t seed, int steps);

// Sketches with a hundred items. `size` is their capacity, width or compression.
std::vector<AnySketch> SketchOfEachKind(uint64_t size);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_TESTING_SKETCH_HELPERS_H_
