#include "node/data/hyperloglog.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "node/data/murmur_hash.h"
#include "node/simd/kernels.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

constexpr char kMagic[] = {'H', 'Y', 'L', 'L'};
constexpr size_t kFormAt = 4;
constexpr size_t kCountAt = 8;
constexpr size_t kCountTopAt = 15;
constexpr uint8_t kOutOfDate = 0x80;
constexpr char kDense = 0;
constexpr char kSparse = 1;
constexpr int kIndexBits = 14;
constexpr int kHashBits = 64 - kIndexBits;
constexpr int kRegisterBits = 6;
// What runs can say.
constexpr int kZerosMax = 64;
constexpr int kManyZerosMax = 16384;
constexpr int kValueMax = 32;
constexpr int kValuesMax = 4;
// After a change so many runs, from the one before it on, are looked at for joining.
constexpr int kJoinMax = 5;

// --- Dense registers: a stream of 6-bit numbers, low bits first. ---

uint8_t GetDense(const uint8_t* registers, int index) {
  const int bit = index * kRegisterBits;
  const int shift = bit & 7;
  unsigned word = registers[bit >> 3];
  if (shift > 8 - kRegisterBits) word |= static_cast<unsigned>(registers[(bit >> 3) + 1]) << 8;
  return word >> shift & 63;
}

void SetDense(uint8_t* registers, int index, uint8_t value) {
  const int bit = index * kRegisterBits;
  const int shift = bit & 7;
  uint8_t* const at = registers + (bit >> 3);
  at[0] = static_cast<uint8_t>((at[0] & ~(63u << shift)) | (static_cast<unsigned>(value) << shift));
  if (shift <= 8 - kRegisterBits) return;
  const int done = 8 - shift;
  at[1] = static_cast<uint8_t>((at[1] & ~(63u >> done)) | (static_cast<unsigned>(value) >> done));
}

uint8_t* Registers(char* bytes) { return reinterpret_cast<uint8_t*>(bytes) + kHllHeaderSize; }
const uint8_t* Registers(std::string_view bytes) {
  return reinterpret_cast<const uint8_t*>(bytes.data()) + kHllHeaderSize;
}

// --- Sparse runs. ---

struct Run {
  int length = 0;   // Registers.
  int value = 0;    // Of each of them.
  size_t size = 1;  // Bytes.
};

// The run at `at`. False at the end or if it is cut off.
bool ReadRun(std::string_view bytes, size_t at, Run* run) {
  if (at >= bytes.size()) return false;
  const auto byte = static_cast<uint8_t>(bytes[at]);
  *run = {};
  if ((byte & 0x80) != 0) {
    run->value = (byte >> 2 & 31) + 1;
    run->length = (byte & 3) + 1;
  } else if ((byte & 0x40) != 0) {
    if (at + 1 >= bytes.size()) return false;
    run->size = 2;
    run->length = ((byte & 63) << 8 | static_cast<uint8_t>(bytes[at + 1])) + 1;
  } else {
    run->length = (byte & 63) + 1;
  }
  return true;
}

void AppendZeros(int length, std::string* out) {
  const int stored = length - 1;
  if (length > kZerosMax) {
    out->push_back(static_cast<char>(0x40 | stored >> 8));
    out->push_back(static_cast<char>(stored & 255));
  } else {
    out->push_back(static_cast<char>(stored));
  }
}

char ValueRun(int value, int length) {
  return static_cast<char>(0x80 | (value - 1) << 2 | (length - 1));
}

void AppendRun(int value, int length, std::string* out) {
  if (length == 0) return;
  if (value == 0) return AppendZeros(length, out);
  out->push_back(ValueRun(value, length));
}

// Calls visit(first register, run) for each run. False unless they are exactly all registers.
template <typename Visit>
bool ForEachRun(std::string_view bytes, Visit visit) {
  int first = 0;
  Run run;
  for (size_t at = kHllHeaderSize; at < bytes.size(); at += run.size) {
    if (!ReadRun(bytes, at, &run) || first + run.length > kHllRegisters) return false;
    visit(first, run);
    first += run.length;
  }
  return first == kHllRegisters;
}

// Neighbours of the same value become one where that fits.
void JoinRuns(std::string* bytes, size_t at) {
  Run run;
  for (int left = kJoinMax; left > 0 && ReadRun(*bytes, at, &run); --left) {
    Run next;
    if (run.value != 0 && ReadRun(*bytes, at + 1, &next) && next.value == run.value &&
        run.length + next.length <= kValuesMax) {
      bytes->erase(at, 1);
      (*bytes)[at] = ValueRun(run.value, run.length + next.length);
      continue;  // Perhaps the one behind fits, too.
    }
    at += run.size;
  }
}

HllChange Promote(std::string* bytes, HllRegister to) {
  if (!MakeHllDense(bytes)) return HllChange::kCorrupt;
  return RaiseDenseHll(bytes->data(), to) ? HllChange::kRaised : HllChange::kNone;
}

// The offset of a run, and the index of its first register.
struct RunStart {
  size_t at = kHllHeaderSize;
  int first = 0;
};

// Advances `start` to two runs before the run that has register `index`. Raising that register or
// a later one leaves this run in place.
void SkipRunsBefore(std::string_view bytes, int index, RunStart* start) {
  Run runs[3];
  while (ReadRun(bytes, start->at, &runs[0]) &&
         ReadRun(bytes, start->at + runs[0].size, &runs[1]) &&
         ReadRun(bytes, start->at + runs[0].size + runs[1].size, &runs[2]) &&
         start->first + runs[0].length + runs[1].length + runs[2].length <= index) {
    start->at += runs[0].size;
    start->first += runs[0].length;
  }
}

HllChange RaiseSparse(std::string* bytes, HllRegister to, size_t sparse_max, RunStart start = {}) {
  if (to.value > kValueMax) return Promote(bytes, to);
  // The run that has the register.
  size_t at = start.at;
  size_t previous = at;
  int first = start.first;
  Run run;
  while (true) {
    if (!ReadRun(*bytes, at, &run)) return HllChange::kCorrupt;
    if (to.index < first + run.length) break;
    previous = at;
    at += run.size;
    first += run.length;
  }
  if (run.value >= to.value) return HllChange::kNone;
  std::string runs;
  AppendRun(run.value, to.index - first, &runs);
  AppendRun(to.value, 1, &runs);
  AppendRun(run.value, first + run.length - 1 - to.index, &runs);
  if (runs.size() > run.size && bytes->size() + runs.size() - run.size > sparse_max) {
    return Promote(bytes, to);
  }
  bytes->replace(at, run.size, runs);
  JoinRuns(bytes, previous);
  DropHllCount(bytes->data());
  return HllChange::kRaised;
}

// --- The estimate. ---

double Sigma(double x) {
  if (x == 1) return INFINITY;
  double y = 1;
  double z = x;
  double before;
  do {
    x *= x;
    before = z;
    z += x * y;
    y += y;
  } while (before != z);
  return z;
}

double Tau(double x) {
  if (x == 0 || x == 1) return 0;
  double y = 1;
  double z = 1 - x;
  double before;
  do {
    x = std::sqrt(x);
    before = z;
    y *= 0.5;
    z -= std::pow(1 - x, 2) * y;
  } while (before != z);
  return z / 3;
}

// The number of registers with each value.
using Histogram = std::array<int, simd::kRegisterValues>;

uint64_t Estimate(const Histogram& with_value) {
  constexpr double kAlpha = 0.721347520444481703680;
  constexpr double kCount = kHllRegisters;
  double z = kCount * Tau((kCount - with_value[kHashBits + 1]) / kCount);
  for (int value = kHashBits; value >= 1; --value) {
    z += with_value[value];
    z *= 0.5;
  }
  z += kCount * Sigma(with_value[0] / kCount);
  return static_cast<uint64_t>(std::llroundl(kAlpha * kCount * kCount / z));
}

}  // namespace

HllRegister HllRegisterOf(std::string_view element) {
  constexpr uint64_t kSeed = 0xadc83b19;
  const uint64_t hash = MurmurHash64A(element, kSeed);
  const uint64_t rest = hash >> kIndexBits | uint64_t{1} << kHashBits;
  return {static_cast<int>(hash & (kHllRegisters - 1)),
          static_cast<uint8_t>(std::countr_zero(rest) + 1)};
}

bool IsHll(std::string_view bytes) {
  if (bytes.size() < kHllHeaderSize || std::memcmp(bytes.data(), kMagic, sizeof(kMagic)) != 0) {
    return false;
  }
  const char form = bytes[kFormAt];
  return form == kSparse || (form == kDense && bytes.size() == kHllDenseSize);
}

bool IsHllDense(std::string_view bytes) { return bytes[kFormAt] == kDense; }

std::string EmptyHll() {
  std::string bytes(kMagic, sizeof(kMagic));
  bytes.push_back(kSparse);
  bytes.resize(kHllHeaderSize);
  static_assert(kManyZerosMax == kHllRegisters);
  AppendZeros(kHllRegisters, &bytes);
  return bytes;
}

HllChange RaiseHll(std::string* bytes, HllRegister to, size_t sparse_max) {
  if (!IsHllDense(*bytes)) return RaiseSparse(bytes, to, sparse_max);
  return RaiseDenseHll(bytes->data(), to) ? HllChange::kRaised : HllChange::kNone;
}

bool RaiseDenseHll(char* bytes, HllRegister to) {
  uint8_t* const registers = Registers(bytes);
  if (GetDense(registers, to.index) >= to.value) return false;
  SetDense(registers, to.index, to.value);
  DropHllCount(bytes);
  return true;
}

uint8_t DenseHllRegister(std::string_view bytes, int index) {
  return GetDense(Registers(bytes), index);
}

bool MakeHllDense(std::string* bytes) {
  if (IsHllDense(*bytes)) return true;
  std::string dense = bytes->substr(0, kHllHeaderSize);
  dense[kFormAt] = kDense;
  dense.resize(kHllDenseSize);
  uint8_t* const registers = Registers(dense.data());
  const bool whole = ForEachRun(*bytes, [&](int first, const Run& run) {
    if (run.value == 0) return;
    for (int i = 0; i < run.length; ++i) {
      SetDense(registers, first + i, static_cast<uint8_t>(run.value));
    }
  });
  if (whole) *bytes = std::move(dense);
  return whole;
}

void DropHllCount(char* bytes) {
  bytes[kCountTopAt] = static_cast<char>(static_cast<uint8_t>(bytes[kCountTopAt]) | kOutOfDate);
}

void CacheHllCount(char* bytes, uint64_t count) {
  std::memcpy(bytes + kCountAt, &count, sizeof(count));
}

std::optional<uint64_t> CachedHllCount(std::string_view bytes) {
  if ((static_cast<uint8_t>(bytes[kCountTopAt]) & kOutOfDate) != 0) return std::nullopt;
  return LoadLittleEndian<uint64_t>(bytes.data() + kCountAt);
}

bool MergeHll(std::string_view bytes, HllRegisters* registers) {
  if (IsHllDense(bytes)) {
    simd::kKernels.merge_registers(Registers(bytes), *registers);
    return true;
  }
  return ForEachRun(bytes, [&](int first, const Run& run) {
    if (run.value == 0) return;
    for (int i = first; i < first + run.length; ++i) {
      (*registers)[i] = std::max((*registers)[i], static_cast<uint8_t>(run.value));
    }
  });
}

uint64_t CountHll(const HllRegisters& registers) {
  Histogram histogram = {};
  simd::kKernels.count_registers(registers, histogram);
  return Estimate(histogram);
}

std::optional<uint64_t> CountHll(std::string_view bytes) {
  if (IsHllDense(bytes)) {
    HllRegisters registers = {};
    MergeHll(bytes, &registers);
    return CountHll(registers);
  }
  Histogram histogram = {};
  if (!ForEachRun(bytes, [&](int, const Run& run) { histogram[run.value] += run.length; })) {
    return std::nullopt;
  }
  return Estimate(histogram);
}

void RaiseHllRegisters(std::string* bytes, const HllRegisters& registers, size_t sparse_max) {
  constexpr int kBlock = 8;
  HllRegisters present = {};
  MergeHll(*bytes, &present);
  RunStart start;
  for (int first = 0; first < kHllRegisters; first += kBlock) {
    if (std::memcmp(&present[first], &registers[first], kBlock) == 0) continue;
    for (int i = first; i < first + kBlock; ++i) {
      if (registers[i] <= present[i]) continue;
      if (IsHllDense(*bytes)) {
        RaiseDenseHll(bytes->data(), {i, registers[i]});
      } else {
        SkipRunsBefore(*bytes, i, &start);
        RaiseSparse(bytes, {i, registers[i]}, sparse_max, start);
      }
    }
  }
}

PackedHllRegisters PackHll(const HllRegisters& registers) {
  PackedHllRegisters packed;
  simd::kKernels.pack_registers(registers, packed.data());
  return packed;
}

PackedHllRegisters UniteDenseHlls(std::span<const std::string_view> sources) {
  absl::InlinedVector<const uint8_t*, 8> registers;
  for (const std::string_view source : sources) registers.push_back(Registers(source));
  PackedHllRegisters packed;
  simd::kKernels.unite_registers(registers, packed);
  return packed;
}

void StoreDenseHll(const PackedHllRegisters& registers, char* bytes) {
  bytes[kFormAt] = kDense;
  DropHllCount(bytes);
  std::memcpy(Registers(bytes), registers.data(), registers.size());
}

bool SparseHllHasAll(std::string_view bytes, absl::Span<const std::string_view> elements) {
  std::array<HllRegister, 16> registers;
  while (!elements.empty()) {
    const absl::Span<HllRegister> some = absl::MakeSpan(registers).subspan(0, elements.size());
    std::ranges::transform(elements.first(some.size()), some.begin(), HllRegisterOf);
    elements.remove_prefix(some.size());
    std::ranges::sort(some, {}, &HllRegister::index);
    RunStart next;
    Run run;
    for (const HllRegister& wanted : some) {
      for (; next.first <= wanted.index; next = {next.at + run.size, next.first + run.length}) {
        if (!ReadRun(bytes, next.at, &run)) return false;
      }
      if (run.value < wanted.value) return false;
    }
  }
  return true;
}

std::optional<std::string> DescribeSparseHll(std::string_view bytes) {
  std::string text;
  const bool whole = ForEachRun(bytes, [&](int, const Run& run) {
    if (!text.empty()) text += ' ';
    if (run.value != 0) {
      absl::StrAppend(&text, "v:", run.value, ",", run.length);
    } else {
      absl::StrAppend(&text, run.size == 2 ? "Z:" : "z:", run.length);
    }
  });
  if (!whole) return std::nullopt;
  return text;
}

}  // namespace slotmesh::node
