// Measures each supported variant of the kernels beside memcpy. A rate counts the bytes of one
// source, which stays in the processor's caches.
//
//   bazel run //node/simd:kernels_bench
#include <benchmark/benchmark.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <random>
#include <string>
#include <vector>

#include "node/simd/kernels.h"

namespace slotmesh::node::simd {
namespace {

constexpr size_t kRegisters = 16384;
constexpr size_t kPackedSize = kRegisters / 4 * 3;

template <typename Step>
void Add(const std::string& name, size_t size, Step step) {
  const auto run = [size, step](benchmark::State& state) {
    // The first string is zero, so that a search reads all of it.
    std::array<std::string, 3> strings = {std::string(size, '\0'), std::string(size, 'a'),
                                          std::string(size, 'b')};
    for (auto _ : state) {
      step(strings[0], strings[1], strings[2]);
      benchmark::ClobberMemory();
    }
    state.SetBytesProcessed(static_cast<int64_t>(state.iterations() * size));
  };
  benchmark::RegisterBenchmark((name + "/" + std::to_string(size)).c_str(), run);
}

void AddBits(const Kernels& kernels, size_t size) {
  const std::string variant = kernels.name;
  Add(variant + "/count_bits", size,
      [=](auto& a, auto&, auto&) { benchmark::DoNotOptimize(kernels.count_bits(a)); });
  Add(variant + "/count_leading", size,
      [=](auto& a, auto&, auto&) { benchmark::DoNotOptimize(kernels.count_leading(a, 0)); });
  Add(variant + "/combine_bits/and", size, [=](auto& a, auto& b, auto& to) {
    kernels.combine_bits(BitOperation::kAnd, std::array<std::string_view, 2>{a, b}, to);
  });
  Add(variant + "/combine_bits/not", size, [=](auto& a, auto&, auto& to) {
    kernels.combine_bits(BitOperation::kNot, std::array<std::string_view, 1>{a}, to);
  });
}

void AddDistances(const Kernels& kernels, size_t size) {
  const auto add = [&](const char* name, auto distance) {
    Add(std::string(kernels.name) + name, size, [=](auto& a, auto& b, auto&) {
      benchmark::DoNotOptimize(distance(a.data(), b.data(), size));
    });
  };
  add("/dot_floats", kernels.dot_floats);
  add("/dot_int8", kernels.dot_int8);
  add("/count_differing_bits", kernels.count_differing_bits);
}

// `registers` must outlive the benchmarks.
void AddRegisters(const Kernels& kernels, std::span<uint8_t> registers) {
  const std::string variant = kernels.name;
  Add(variant + "/merge_registers", kPackedSize, [=](auto& zeros, auto&, auto&) {
    kernels.merge_registers(reinterpret_cast<const uint8_t*>(zeros.data()), registers);
  });
  Add(variant + "/unite_registers", kPackedSize, [=](auto& a, auto& b, auto& to) {
    const std::array sources = {reinterpret_cast<const uint8_t*>(a.data()),
                                reinterpret_cast<const uint8_t*>(b.data())};
    kernels.unite_registers(sources, {reinterpret_cast<uint8_t*>(to.data()), to.size()});
  });
  Add(variant + "/pack_registers", kPackedSize, [=](auto& to, auto&, auto&) {
    kernels.pack_registers(registers, reinterpret_cast<uint8_t*>(to.data()));
  });
  Add(variant + "/count_registers", kRegisters, [=](auto&, auto&, auto&) {
    std::array<int, kRegisterValues> histogram = {};
    kernels.count_registers(registers, histogram);
  });
}

// The registers after a million elements.
std::vector<uint8_t> TypicalRegisters() {
  std::mt19937 random(1);
  std::vector<uint8_t> registers(kRegisters);
  for (int i = 0; i < 1'000'000; ++i) {
    uint8_t& value = registers[random() % kRegisters];
    value = std::max<uint8_t>(value, 1 + std::countr_zero(static_cast<uint32_t>(random())));
  }
  return registers;
}

void RunBenchmarks() {
  std::vector<uint8_t> registers = TypicalRegisters();
  for (const size_t size : {size_t{16}, size_t{256}, kPackedSize, size_t{100'000}}) {
    Add("memcpy", size,
        [](auto& a, auto&, auto& to) { std::memcpy(to.data(), a.data(), a.size()); });
    for (const Kernels& kernels : SupportedKernels()) AddBits(kernels, size);
  }
  for (const Kernels& kernels : SupportedKernels()) AddRegisters(kernels, registers);
  for (const size_t size : {32, 128, 768, 3072}) {
    for (const Kernels& kernels : SupportedKernels()) AddDistances(kernels, size);
  }
  benchmark::RunSpecifiedBenchmarks();
}

}  // namespace
}  // namespace slotmesh::node::simd

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  slotmesh::node::simd::RunBenchmarks();
}
