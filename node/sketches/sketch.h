// What the sketches have in common: their kinds, their limits and the check before they allocate.
//
// A sketch summarises many items in little memory, and answers approximately. Each operation
// depends only on its arguments and on the state that the stored format holds, so every copy of a
// sketch stays equal. Reads change nothing. Sketches are thread-compatible.
//
// Besides its operations, each class has these methods for its ValueType:
//   size_t allocated_bytes() const               its memory without the object, in constant time
//   bool Relocate(MemoryMover&, uint64_t* next)  moves some allocations; true after the last
//   const void* first_needed() const             the memory that most commands read first
#ifndef SLOTMESH_NODE_SKETCHES_SKETCH_H_
#define SLOTMESH_NODE_SKETCHES_SKETCH_H_

#include <cstdint>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "node/records/record_loader.h"
#include "node/types/extension_type.h"

namespace slotmesh::node {

enum class SketchKind : uint8_t { kBloom, kValkeyBloom, kCuckoo, kCountMin, kTopK, kTDigest };

const ExtensionType& SketchTypeOf(SketchKind kind);

// The base of a class whose values have one of these kinds.
template <SketchKind... kKinds>
struct Sketch : Object {
  static constexpr ValueKind kKind = ValueKind::kExtension;
  static bool IsOf(const ValueType& type) { return ((&type == &SketchTypeOf(kKinds)) || ...); }

  Sketch() : Sketch(kKinds...) {}
  explicit Sketch(SketchKind kind) : Object(SketchTypeOf(kind)) {}
};

inline constexpr uint64_t kSketchBytesMax = RecordLoader::kStringBytesMax;

// True for a valid error rate or probability.
constexpr bool IsProperFraction(double value) { return value > 0 && value < 1; }

// Decides whether the server has room for that many more bytes.
using AdmitBytes = absl::FunctionRef<bool(uint64_t)>;

// Checks that a sketch of `held` bytes may allocate `more`. That is a double, so that a product of
// arguments cannot overflow. Returns OutOfRange above kSketchBytesMax, and Cancelled if `admit`
// refuses. Every function that takes an AdmitBytes passes these errors on.
absl::Status CheckSketchGrowth(uint64_t held, double more, AdmitBytes admit);

// The error for a sketch that would have more than `most` of `what`.
absl::Status SketchLimitError(uint64_t most, std::string_view what);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_SKETCH_H_
