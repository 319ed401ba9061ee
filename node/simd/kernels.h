// Loops that use vector instructions, with one variant for each instruction set: SSE4 (x86-64-v2),
// AVX2 and AVX-512 on x86-64, and NEON on arm64. The process chooses a variant when it starts.
//
// All variants return the same results, bit for bit. A kernel accepts any alignment, and accesses
// no byte outside its arguments. Kernels keep no state, so any thread may call them.
#ifndef SLOTMESH_NODE_SIMD_KERNELS_H_
#define SLOTMESH_NODE_SIMD_KERNELS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "node/simd/bit_operation.h"

namespace slotmesh::node::simd {

// A HyperLogLog register has 6 bits. Packed registers form a stream of bits, low bits first.
// Unpacked registers take a byte each. Kernels take a positive multiple of kRegisterBlock.
inline constexpr size_t kRegisterValues = 64;
inline constexpr size_t kRegisterBlock = 64;

// The operands of a distance consist of whole blocks of this many bytes.
inline constexpr size_t kDistanceBlock = 32;

struct Kernels {
  // Highway's name of the instruction set.
  const char* name;

  // Returns the number of set bits.
  uint64_t (*count_bits)(std::string_view bytes);
  // Returns the number of leading bytes that equal `byte`.
  size_t (*count_leading)(std::string_view bytes, uint8_t byte);
  // Fills `result`. A source that is shorter than `result` continues with zeros.
  // REQUIRES: there is a source, and none overlaps `result`.
  void (*combine_bits)(BitOperation operation, std::span<const std::string_view> sources,
                       std::span<char> result);

  // Raises each of `registers` to at least its counterpart in `packed`.
  void (*merge_registers)(const uint8_t* packed, std::span<uint8_t> registers);
  // Fills `result` with the highest of each packed register of the sources, which have its size.
  // REQUIRES: no source overlaps `result`.
  void (*unite_registers)(std::span<const uint8_t* const> sources, std::span<uint8_t> result);
  // REQUIRES for both: each register is below kRegisterValues.
  void (*pack_registers)(std::span<const uint8_t> registers, uint8_t* packed);
  // Adds the number of registers with each value to `histogram`.
  void (*count_registers)(std::span<const uint8_t> registers,
                          std::span<int, kRegisterValues> histogram);

  // Distances take two operands of `size` bytes each.
  //
  // Rounds each product, and adds the i-th product to partial sum i % 16. Then adds sum i + 8 to
  // sum i, and adds those eight as a balanced tree of neighbours.
  float (*dot_floats)(const char* a, const char* b, size_t size);
  // The dot product of a - b with itself, summed in the same order.
  float (*sum_squared_differences)(const char* a, const char* b, size_t size);
  // Multiplies signed bytes. REQUIRES: the result fits.
  int32_t (*dot_int8)(const char* a, const char* b, size_t size);
  uint64_t (*count_differing_bits)(const char* a, const char* b, size_t size);
};

// The variants that this processor can run, the fastest first. There is at least one.
std::vector<Kernels> SupportedKernels();

// The fastest variant. Static initialisers must not use it, because one of them sets it.
extern const Kernels kKernels;

}  // namespace slotmesh::node::simd

#endif  // SLOTMESH_NODE_SIMD_KERNELS_H_
