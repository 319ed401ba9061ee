// Compares each variant that this processor supports with plain loops.
#include "node/simd/kernels.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <random>
#include <string>
#include <vector>

#include "slots/base/check.h"

namespace slotmesh::node::simd {
namespace {

// The widest vector, in bytes.
constexpr size_t kAlignments = 64;

// Random bytes between two pages that fault on any access.
class GuardedBytes {
 public:
  GuardedBytes(size_t size, std::mt19937& random)
      : page_(static_cast<size_t>(getpagesize())), size_((size / page_ + 1) * page_) {
    void* const mapping =
        mmap(nullptr, size_ + 2 * page_, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    CHECK(mapping != MAP_FAILED);
    begin_ = static_cast<char*>(mapping) + page_;
    CHECK(mprotect(begin_, size_, PROT_READ | PROT_WRITE) == 0);
    for (char& byte : all()) byte = static_cast<char>(random());
  }
  ~GuardedBytes() { munmap(begin_ - page_, size_ + 2 * page_); }
  GuardedBytes(const GuardedBytes&) = delete;
  GuardedBytes& operator=(const GuardedBytes&) = delete;

  std::span<char> all() { return {begin_, size_}; }
  // Places below kAlignments are offsets from the first guard. The last place ends at the second.
  static constexpr size_t kPlaces = kAlignments + 1;
  std::span<char> At(size_t place, size_t size) {
    return place < kAlignments ? all().subspan(place, size) : all().last(size);
  }

 private:
  size_t page_;
  size_t size_;
  char* begin_;
};
constexpr size_t kPlaces = GuardedBytes::kPlaces;

std::string_view View(std::span<const char> bytes) { return {bytes.data(), bytes.size()}; }
std::span<uint8_t> Unsigned(std::span<char> bytes) {
  return {reinterpret_cast<uint8_t*>(bytes.data()), bytes.size()};
}

class KernelsTest : public testing::TestWithParam<Kernels> {
 protected:
  const Kernels& kernels_ = GetParam();
  std::mt19937 random_{1};
};

INSTANTIATE_TEST_SUITE_P(Supported, KernelsTest, testing::ValuesIn(SupportedKernels()),
                         [](const auto& variant) { return std::string(variant.param.name); });

TEST_P(KernelsTest, CountsBitsAtAllLengthsAndAlignments) {
  constexpr size_t kSizeMax = 3300;  // More than three steps of the widest variant.
  GuardedBytes memory(kSizeMax + kAlignments, random_);
  for (size_t place = 0; place < kPlaces; ++place) {
    uint64_t count = 0;
    for (size_t size = 0; size <= kSizeMax; ++size) {
      const std::span<char> bytes = memory.At(place, size);
      if (size > 0) count += std::popcount(Unsigned(bytes)[place < kAlignments ? size - 1 : 0]);
      ASSERT_EQ(kernels_.count_bits(View(bytes)), count) << place << " " << size;
    }
  }
}

TEST_P(KernelsTest, NoCounterOverflowsWhenAllBitsAreSet) {
  const std::string ones(3'000'001, '\xff');
  EXPECT_EQ(kernels_.count_bits(ones), 8 * ones.size());
}

TEST_P(KernelsTest, FindsTheEndOfARunAtAllLengthsAndAlignments) {
  constexpr size_t kSizeMax = 700;
  GuardedBytes memory(kSizeMax + kAlignments, random_);
  for (const uint8_t byte : {0x00, 0xff}) {
    std::memset(memory.all().data(), byte, memory.all().size());
    for (size_t place = 0; place < kPlaces; ++place) {
      for (size_t size = 0; size <= kSizeMax; ++size) {
        ASSERT_EQ(kernels_.count_leading(View(memory.At(place, size)), byte), size) << place;
      }
      for (size_t run = 0; run < kSizeMax; ++run) {
        for (const size_t size : {run + 1, run + 1 + random_() % (kSizeMax - run), kSizeMax}) {
          const std::span<char> bytes = memory.At(place, size);
          bytes[run] = static_cast<char>(byte ^ 1 << random_() % 8);
          ASSERT_EQ(kernels_.count_leading(View(bytes), byte), run) << place << " " << size;
          bytes[run] = static_cast<char>(byte);
        }
      }
    }
  }
}

char CombinedByte(BitOperation operation, std::span<const std::string_view> sources, size_t at) {
  const auto byte_of = [at](std::string_view source) {
    return at < source.size() ? source[at] : 0;
  };
  const int first = byte_of(sources[0]);
  int all = first;
  int odd = first;
  int others = 0;
  int exactly_one = first;
  for (const std::string_view source : sources.subspan(1)) {
    const int byte = byte_of(source);
    exactly_one = (exactly_one & ~byte) | (byte & ~(first | others));
    all &= byte;
    odd ^= byte;
    others |= byte;
  }
  // In the order of BitOperation.
  const int results[] = {
      all,        first | others, odd, ~first, first & ~others, ~first & others, first & others,
      exactly_one};
  return static_cast<char>(results[static_cast<int>(operation)]);
}

TEST_P(KernelsTest, CombinesBitsAtAllLengthsAndAlignments) {
  constexpr size_t kSizeMax = 650;  // More than two steps of the widest variant, and both ends.
  constexpr size_t kOperations = 8;
  GuardedBytes input(kSizeMax + kAlignments, random_);
  GuardedBytes output(kSizeMax + kAlignments, random_);
  for (size_t size = 0; size <= kSizeMax; ++size) {
    for (size_t round = 0; round < 2 * kOperations; ++round) {
      const auto operation = static_cast<BitOperation>(round % kOperations);
      std::vector<std::string_view> sources(1 + random_() % 4);
      for (std::string_view& source : sources) {
        const size_t length = round < kOperations ? size : random_() % (size + 1);
        const size_t place = random_() % 4 == 0 ? kAlignments : random_() % kAlignments;
        if (length > 0) source = View(input.At(place, length));
      }
      std::string combined(size, '\0');
      for (size_t at = 0; at < size; ++at) combined[at] = CombinedByte(operation, sources, at);
      for (size_t place = 0; place < kPlaces; ++place) {
        const std::span<char> result = output.At(place, size);
        std::memset(result.data(), 0x5a, size);
        std::string expected(View(output.all()));
        expected.replace(result.data() - output.all().data(), size, combined);
        kernels_.combine_bits(operation, sources, result);
        ASSERT_TRUE(View(output.all()) == expected) << size << " " << round << " " << place;
      }
    }
  }
}

constexpr size_t kRegistersMax = 16384;
constexpr size_t kRegisterCounts[] = {64,   128,  192,  256,  320,
                                      2048, 2112, 4160, 8256, kRegistersMax};

uint8_t RegisterAt(std::span<const uint8_t> packed, size_t index) {
  int value = 0;
  for (size_t i = 0; i < 6; ++i) {
    const size_t bit = 6 * index + i;
    value |= (packed[bit / 8] >> bit % 8 & 1) << i;
  }
  return static_cast<uint8_t>(value);
}

TEST_P(KernelsTest, MergesRegistersAtAllAlignments) {
  GuardedBytes input(kRegistersMax + kAlignments, random_);
  GuardedBytes output(kRegistersMax + kAlignments, random_);
  for (const size_t count : kRegisterCounts) {
    for (size_t place = 0; place < kPlaces; ++place) {
      const std::span<uint8_t> packed = Unsigned(input.At(place, count / 4 * 3));
      const std::span<uint8_t> registers = Unsigned(output.At(kPlaces - 1 - place, count));
      std::vector<uint8_t> expected(count);
      for (size_t i = 0; i < count; ++i) {
        registers[i] = random_() % kRegisterValues;
        expected[i] = std::max(registers[i], RegisterAt(packed, i));
      }
      kernels_.merge_registers(packed.data(), registers);
      ASSERT_TRUE(std::equal(expected.begin(), expected.end(), registers.begin()))
          << count << " " << place;
    }
  }
}

TEST_P(KernelsTest, UnitesRegistersAtAllAlignments) {
  GuardedBytes input(kRegistersMax + kAlignments, random_);
  GuardedBytes output(kRegistersMax + kAlignments, random_);
  for (const size_t count : kRegisterCounts) {
    const size_t size = count / 4 * 3;
    for (size_t place = 0; place < kPlaces; ++place) {
      std::vector<const uint8_t*> sources(1 + place % 3);
      for (const uint8_t*& source : sources) {
        const size_t from = &source == sources.data() ? kPlaces - 1 - place : random_() % kPlaces;
        source = Unsigned(input.At(from, size)).data();
      }
      const std::span<uint8_t> result = Unsigned(output.At(place, size));
      kernels_.unite_registers(sources, result);
      for (size_t i = 0; i < count; ++i) {
        uint8_t highest = 0;
        for (const uint8_t* source : sources) {
          highest = std::max(highest, RegisterAt({source, size}, i));
        }
        ASSERT_EQ(RegisterAt(result, i), highest) << count << " " << place << " " << i;
      }
    }
  }
}

TEST_P(KernelsTest, PacksRegistersAtAllAlignments) {
  GuardedBytes input(kRegistersMax + kAlignments, random_);
  GuardedBytes output(kRegistersMax + kAlignments, random_);
  for (uint8_t& value : Unsigned(input.all())) value %= kRegisterValues;
  for (const size_t count : kRegisterCounts) {
    for (size_t place = 0; place < kPlaces; ++place) {
      const std::span<uint8_t> registers = Unsigned(input.At(place, count));
      const std::span<uint8_t> packed = Unsigned(output.At(kPlaces - 1 - place, count / 4 * 3));
      kernels_.pack_registers(registers, packed.data());
      for (size_t i = 0; i < count; ++i) {
        ASSERT_EQ(RegisterAt(packed, i), registers[i]) << count << " " << place << " " << i;
      }
    }
  }
}

TEST_P(KernelsTest, CountsRegistersOfAnyRangeAtAllAlignments) {
  GuardedBytes memory(kRegistersMax + kAlignments, random_);
  for (const size_t count : kRegisterCounts) {
    for (size_t place = 0; place < kPlaces; ++place) {
      const std::span<uint8_t> registers = Unsigned(memory.At(place, count));
      const size_t lowest = random_() % kRegisterValues;
      // Equal registers give the counters their highest values.
      const size_t range = place % 4 == 0 ? 1 : 1 + random_() % (kRegisterValues - lowest);
      for (uint8_t& value : registers) value = lowest + random_() % range;
      if (place % 3 == 0) registers[random_() % count] = random_() % kRegisterValues;
      std::array<int, kRegisterValues> histogram;
      histogram.fill(7);
      std::array<int, kRegisterValues> expected = histogram;
      for (const uint8_t value : registers) ++expected[value];
      kernels_.count_registers(registers, histogram);
      ASSERT_EQ(histogram, expected) << count << " " << place;
    }
  }
}

constexpr size_t kOperandMax = 40 * kDistanceBlock;

float PlainDotFloats(std::span<const float> a, std::span<const float> b) {
  float sums[16] = {};
  for (size_t i = 0; i < a.size(); ++i) sums[i % 16] += a[i] * b[i];
  for (size_t i = 0; i < 8; ++i) sums[i] += sums[i + 8];
  for (size_t step = 1; step < 8; step *= 2) {
    for (size_t i = 0; i < 8; i += 2 * step) sums[i] += sums[i + step];
  }
  return sums[0];
}

TEST_P(KernelsTest, SumsFloatsInTheStatedOrderAtAllLengthsAndAlignments) {
  GuardedBytes left(kOperandMax + kAlignments, random_);
  GuardedBytes right(kOperandMax + kAlignments, random_);
  const auto fill = [this](std::span<char> bytes) {
    std::vector<float> numbers(bytes.size() / sizeof(float));
    for (float& number : numbers) number = std::normal_distribution<float>()(random_);
    std::copy_n(reinterpret_cast<const char*>(numbers.data()), bytes.size(), bytes.data());
    return numbers;
  };
  for (size_t size = 0; size <= kOperandMax; size += kDistanceBlock) {
    for (size_t place = 0; place < kPlaces; ++place) {
      const std::span<char> a = left.At(place, size);
      const std::span<char> b = right.At(place * 7 % kPlaces, size);
      const std::vector<float> numbers = fill(a);
      std::vector<float> others = fill(b);
      const float expected = PlainDotFloats(numbers, others);
      ASSERT_EQ(std::bit_cast<uint32_t>(kernels_.dot_floats(a.data(), b.data(), size)),
                std::bit_cast<uint32_t>(expected))
          << size << " " << place;
      for (size_t i = 0; i < others.size(); ++i) others[i] -= numbers[i];
      ASSERT_EQ(kernels_.sum_squared_differences(a.data(), b.data(), size),
                PlainDotFloats(others, others))
          << size << " " << place;
    }
  }
}

TEST_P(KernelsTest, MeasuresBytesAndBitsAtAllLengthsAndAlignments) {
  GuardedBytes left(kOperandMax + kAlignments, random_);
  GuardedBytes right(kOperandMax + kAlignments, random_);
  for (size_t size = 0; size <= kOperandMax; size += kDistanceBlock) {
    for (size_t place = 0; place < kPlaces; ++place) {
      const char* const a = left.At(place, size).data();
      const char* const b = right.At(place * 7 % kPlaces, size).data();
      int32_t product = 0;
      uint64_t differing = 0;
      for (size_t i = 0; i < size; ++i) {
        product += static_cast<int8_t>(a[i]) * static_cast<int8_t>(b[i]);
        differing += std::popcount(static_cast<uint8_t>(a[i] ^ b[i]));
      }
      ASSERT_EQ(kernels_.dot_int8(a, b, size), product) << size << " " << place;
      ASSERT_EQ(kernels_.count_differing_bits(a, b, size), differing) << size << " " << place;
    }
  }
}

TEST_P(KernelsTest, DistancesOfExtremeOperandsDoNotSaturate) {
  constexpr int kSize = 65536;
  const std::string lowest(kSize, '\x80');
  const std::string highest(kSize, '\x7f');
  EXPECT_EQ(kernels_.dot_int8(lowest.data(), lowest.data(), kSize), kSize * 128 * 128);
  EXPECT_EQ(kernels_.dot_int8(lowest.data(), highest.data(), kSize), kSize * -128 * 127);
  EXPECT_EQ(kernels_.count_differing_bits(lowest.data(), highest.data(), kSize), kSize * 8u);
}

}  // namespace
}  // namespace slotmesh::node::simd
