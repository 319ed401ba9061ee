// Compiles the kernels for each instruction set, and chooses among them. Highway includes this
// file again for each set, so it cannot be part of a group of sources.
//
// Only Highway's headers are used. Its own dispatch needs its library, which Debian ships only as
// a shared one, and a module may bring another version of that (modules/library.h).
#include "node/simd/kernels.h"

#if defined(__SSE4_2__)
// The kernels use no AES, PCLMUL or F16C, so a processor need not have them.
#define HWY_DISABLE_PCLMUL_AES
#define HWY_DISABLE_F16C
#define HWY_DISABLED_TARGETS (~(HWY_SSE4 | HWY_AVX2 | HWY_AVX3))
#else
#define HWY_COMPILE_ONLY_STATIC
#endif
// Highway's assertions call its library.
#define HWY_IS_DEBUG_BUILD 0

#define HWY_TARGET_INCLUDE "node/simd/kernels.cc"
#include <hwy/foreach_target.h>
#include <hwy/highway.h>

// Each instruction set needs its own copy of these headers.
#undef SLOTMESH_NODE_SIMD_BITS_INL_H_
#undef SLOTMESH_NODE_SIMD_DISTANCES_INL_H_
#undef SLOTMESH_NODE_SIMD_REGISTERS_INL_H_
#include "node/simd/bits_inl.h"
#include "node/simd/distances_inl.h"
#include "node/simd/registers_inl.h"

// This function is outside HWY_BEFORE_NAMESPACE, so any processor can run it.
namespace slotmesh::node::simd::HWY_NAMESPACE {

Kernels Variant() {
  return {.name = hwy::TargetName(HWY_TARGET),
          .count_bits = CountBits,
          .count_leading = CountLeading,
          .combine_bits = CombineBits,
          .merge_registers = MergeRegisters,
          .unite_registers = UniteRegisters,
          .pack_registers = PackRegisters,
          .count_registers = CountRegisters,
          .dot_floats = SumProducts<Factors::kOperands>,
          .sum_squared_differences = SumProducts<Factors::kDifferences>,
          .dot_int8 = DotInt8,
          .count_differing_bits = CountDifferingBits};
}

}  // namespace slotmesh::node::simd::HWY_NAMESPACE

#if HWY_ONCE
namespace slotmesh::node::simd {

std::vector<Kernels> SupportedKernels() {
  std::vector<Kernels> variants;
#if defined(__SSE4_2__)
  // These are the features that Highway lets the compiler use. The tests of AVX features also fail
  // if the operating system does not save their registers.
  __builtin_cpu_init();
  const bool avx2 = __builtin_cpu_supports("avx2") && __builtin_cpu_supports("bmi") &&
                    __builtin_cpu_supports("bmi2") && __builtin_cpu_supports("fma");
  const bool avx512 = avx2 && __builtin_cpu_supports("avx512f") &&
                      __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512cd") &&
                      __builtin_cpu_supports("avx512dq") && __builtin_cpu_supports("avx512vl");
  // A build with a higher -march has no variants below that level.
#if (HWY_TARGETS & ~HWY_STATIC_TARGET) & HWY_AVX3
  if (avx512) variants.push_back(N_AVX3::Variant());
#endif
#if (HWY_TARGETS & ~HWY_STATIC_TARGET) & HWY_AVX2
  if (avx2) variants.push_back(N_AVX2::Variant());
#endif
#endif
  variants.push_back(HWY_NAMESPACE::Variant());
  return variants;
}

const Kernels kKernels = SupportedKernels().front();

}  // namespace slotmesh::node::simd
#endif  // HWY_ONCE
