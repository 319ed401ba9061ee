#include "node/timeseries/chunk.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

namespace slotmesh::node::timeseries {
namespace {

constexpr unsigned kPlainSampleBits = 8 * sizeof(Sample);
// By the number of 1s before the change of the delta.
constexpr unsigned kDeltaWidths[] = {0, 5, 8, 11, 15, 32, 64};
constexpr unsigned kDeltaOnesMax = std::size(kDeltaWidths) - 1;
constexpr unsigned kLeadingBits = 5;
constexpr unsigned kWidthBits = 6;
constexpr unsigned kNewWindowBits = 2 + kLeadingBits + kWidthBits;
// Decoding costs least in runs of about this length, which fit on the stack.
constexpr size_t kRunSamples = 64;

// REQUIRES: width <= 64.
constexpr uint64_t LowBits(uint64_t bits, unsigned width) {
  return width == 64 ? bits : bits & ((uint64_t{1} << width) - 1);
}

// REQUIRES: 0 < width <= 64.
constexpr uint64_t SignExtended(uint64_t bits, unsigned width) {
  return static_cast<uint64_t>(static_cast<int64_t>(bits << (64 - width)) >> (64 - width));
}

// A code's prefix, and the bits that follow it.
struct Code {
  uint64_t prefix = 0;
  unsigned prefix_width = 1;
  uint64_t bits = 0;
  unsigned width = 0;
};

Code CodeOfDeltaChange(uint64_t change) {
  if (change == 0) return {};
  unsigned ones = 1;
  while (SignExtended(change, kDeltaWidths[ones]) != change) ++ones;
  return {LowBits(UINT64_MAX, ones), std::min(ones + 1, kDeltaOnesMax),
          LowBits(change, kDeltaWidths[ones]), kDeltaWidths[ones]};
}

// Updates the window in *mark.
Code CodeOfXor(uint64_t changed, Chunk::Mark* mark) {
  if (changed == 0) return {};
  const unsigned leading = std::min<unsigned>(std::countl_zero(changed), (1 << kLeadingBits) - 1);
  const unsigned trailing = std::countr_zero(changed);
  const unsigned width = 64 - leading - trailing;
  const unsigned last_width = 64 - mark->leading - mark->trailing;
  const bool fits = leading >= mark->leading && trailing >= mark->trailing;
  if (fits && last_width < width + kLeadingBits + kWidthBits)
    return {0b01, 2, changed >> mark->trailing, last_width};
  mark->leading = leading;
  mark->trailing = trailing;
  return {0b11 | leading << 2 | (width - 1) << (2 + kLeadingBits), kNewWindowBits,
          changed >> trailing, width};
}

}  // namespace

Chunk::Chunk(const Chunk& other)
    : data_(Block::CopyOf(other.bytes())),
      first_(other.first_),
      end_(other.end_),
      compressed_(other.compressed_) {}

Chunk::Loaded Chunk::FromBytes(bool compressed, Block bytes, uint64_t count, Sample first) {
  // RedisTimeSeries lets a chunk exceed its size a little. This limit keeps `bits` from
  // overflowing.
  constexpr size_t kStoredBytesMax = 8 * kChunkBytesMax;
  const size_t bits = bytes.size() / 8 * 64;
  const size_t count_max = compressed ? 1 + bits / 2 : bits / kPlainSampleBits;
  if (bytes.size() > kStoredBytesMax || count > count_max) return {};
  auto chunk = std::make_unique<Chunk>(compressed);
  chunk->data_ = std::move(bytes);
  chunk->end_.count = count;
  chunk->end_.bits = bits;
  chunk->first_ = compressed || count == 0 ? first : chunk->data_.As<Sample>().front();
  bool is_sorted = true;
  Mark mark;
  std::array<Sample, kRunSamples> run;
  while (mark.count < count) {
    const Mark before = mark;
    const std::span<const Sample> samples = chunk->Read(&mark, run);
    const auto is_disorder = [](const Sample& a, const Sample& b) { return a.time >= b.time; };
    if (mark.bits > bits) return {};
    is_sorted = is_sorted && (before.count == 0 || !is_disorder(before.last, samples.front())) &&
                std::ranges::adjacent_find(samples, is_disorder) == samples.end();
  }
  chunk->Rewrite(mark, {});
  return {std::move(chunk), is_sorted};
}

bool Chunk::Reserve(size_t more_bits, size_t bytes_max) {
  const size_t needed = BytesFor(end_.bits + more_bits);
  if (needed > bytes_max && size() > 0) return false;
  if (needed > data_.size()) [[unlikely]]
    data_.Resize(std::max(needed, std::min(RoundToSizeClass(needed + needed / 4), bytes_max)));
  return true;
}

// The bits above the written ones are zero afterwards.
void Chunk::Write(uint64_t bits, unsigned width) {
  if (width == 0) return;
  uint64_t* const word = data_.As<uint64_t>().data() + end_.bits / 64;
  const unsigned used = end_.bits % 64;
  word[0] = (used == 0 ? 0 : word[0]) | bits << used;
  if (used + width > 64) word[1] = bits >> (64 - used);
  end_.bits += width;
}

bool Chunk::TryEncode(Sample sample, size_t bytes_max) {
  Mark next = end_;
  next.delta = sample.time - end_.last.time;
  const Code time = CodeOfDeltaChange(next.delta - end_.delta);
  const Code value = CodeOfXor(
      std::bit_cast<uint64_t>(sample.value) ^ std::bit_cast<uint64_t>(end_.last.value), &next);
  if (!Reserve(time.prefix_width + time.width + value.prefix_width + value.width, bytes_max))
    return false;
  end_ = next;
  Write(time.prefix, time.prefix_width);
  Write(time.bits, time.width);
  Write(value.prefix, value.prefix_width);
  Write(value.bits, value.width);
  return true;
}

bool Chunk::TryAppend(Sample sample, size_t bytes_max) {
  if (!compressed_) {
    if (!Reserve(kPlainSampleBits, bytes_max)) return false;
    data_.As<Sample>()[size()] = sample;
    end_.bits += kPlainSampleBits;
  } else if (size() > 0 && !TryEncode(sample, bytes_max)) {
    return false;
  }
  if (end_.count++ == 0) first_ = sample;
  end_.last = sample;
  return true;
}

void Chunk::Truncate(const Mark& mark) {
  end_ = mark;
  if (mark.bits % 64 == 0) return;
  uint64_t& word = data_.As<uint64_t>()[mark.bits / 64];
  word = LowBits(word, mark.bits % 64);
}

[[gnu::flatten]] void Chunk::Rewrite(const Mark& mark, std::span<const Sample> samples) {
  Truncate(mark);
  for (const Sample& sample : samples) TryAppend(sample, SIZE_MAX);
  data_.Resize(bytes().size());
}

// Any bits are safe, so that FromBytes() can check them by their result.
void Chunk::Decode(Mark* mark, std::span<Sample> out) const {
  if (out.empty()) return;
  const uint64_t* const words = data_.As<uint64_t>().data();
  const size_t last_word = (end_.bits - 1) / 64;
  size_t at = mark->bits;
  const auto peek = [&] {
    const uint64_t low = words[std::min(at / 64, last_word)];
    const uint64_t high = words[std::min(at / 64 + 1, last_word)];
    return low >> (at % 64) | high << 1 << (63 - at % 64);
  };
  Timestamp time = mark->last.time;
  uint64_t delta = mark->delta;
  auto value = std::bit_cast<uint64_t>(mark->last.value);
  unsigned width = 64 - mark->leading - mark->trailing;
  unsigned trailing = mark->trailing;
  for (Sample& sample : out) {
    uint64_t bits = peek();
    if ((bits & 1) == 0) {
      ++at;
      bits >>= 1;
    } else {
      const unsigned ones = std::min<unsigned>(std::countr_one(bits), kDeltaOnesMax);
      at += std::min(ones + 1, kDeltaOnesMax);
      delta += SignExtended(peek(), kDeltaWidths[ones]);
      at += kDeltaWidths[ones];
      bits = peek();
    }
    if ((bits & 1) == 0) {
      ++at;
    } else {
      if ((bits & 2) != 0) {
        const unsigned room = 64 - LowBits(bits >> 2, kLeadingBits);
        width = std::min<unsigned>(LowBits(bits >> (2 + kLeadingBits), kWidthBits) + 1, room);
        trailing = room - width;
        at += kLeadingBits + kWidthBits;
      }
      at += 2;
      value ^= LowBits(peek(), width) << trailing;
      at += width;
    }
    time += delta;
    sample = {time, std::bit_cast<double>(value)};
  }
  mark->delta = delta;
  mark->bits = at;
  mark->leading = 64 - width - trailing;
  mark->trailing = trailing;
}

std::span<Sample> Chunk::Read(Mark* mark, std::span<Sample> out) const {
  out = out.first(std::min<size_t>(out.size(), size() - mark->count));
  if (out.empty()) return out;
  if (!compressed_) {
    std::memcpy(out.data(), &data_.As<Sample>()[mark->count], out.size_bytes());
    mark->bits += out.size() * kPlainSampleBits;
  } else if (mark->count == 0) {
    mark->last = out.front() = first_;
    Decode(mark, out.subspan(1));
  } else {
    Decode(mark, out);
  }
  mark->count += out.size();
  mark->last = out.back();
  return out;
}

Chunk::Mark Chunk::Seek(Timestamp time) const {
  if (size() == 0 || time <= first_.time) return {};
  if (time > last().time) return end_;
  const auto count_before = [time](std::span<const Sample> samples) -> uint32_t {
    return std::ranges::lower_bound(samples, time, {}, &Sample::time) - samples.begin();
  };
  if (!compressed_) {
    const std::span<const Sample> samples = data_.As<Sample>().first(size());
    const uint32_t count = count_before(samples);
    return {.last = samples[count - 1], .count = count, .bits = count * kPlainSampleBits};
  }
  std::array<Sample, kRunSamples> run;
  for (Mark mark;;) {
    Mark before = mark;
    const std::span<Sample> samples = Read(&mark, run);
    if (mark.last.time < time) continue;
    Read(&before, samples.first(count_before(samples)));
    return before;
  }
}

std::vector<Sample> Chunk::ReadRest(Mark mark) const {
  std::vector<Sample> samples;
  samples.reserve(size() - mark.count + 1);  // Most callers insert one.
  samples.resize(size() - mark.count);
  Read(&mark, samples);
  return samples;
}

}  // namespace slotmesh::node::timeseries
