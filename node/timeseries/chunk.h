// Consecutive samples of one series, in the encoding of RedisTimeSeries.
//
// A compressed chunk is a variant of Gorilla (Pelkonen et al., VLDB 2015). Bits start at the lowest
// of each 64-bit word. The first sample is not in them. Each further one has:
//
//   time   0 if the delta has not changed. Otherwise one to six 1s, a 0 unless they are six, and
//          the signed change of the delta in 5, 8, 11, 15, 32 or 64 bits.
//   value  0 if it has not changed. Otherwise the bits of its XOR with the last value that lie in a
//          *window*: after 10 the last window, and after 11 a new one, which has its leading zeros
//          in 5 bits and its width minus one in 6.
//
// The allocation grows with the samples. A Chunk may be moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_CHUNK_H_
#define SLOTMESH_NODE_TIMESERIES_CHUNK_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "node/records/block.h"
#include "node/timeseries/sample.h"

namespace slotmesh::node::timeseries {

class Chunk {
 public:
  // The state of the encoding after some samples. The default is the start of a chunk.
  struct Mark {
    Sample last = {};
    uint64_t delta = 0;  // Between the last two timestamps.
    uint32_t count = 0;
    uint32_t bits = 0;
    // The zeros around the window. No XOR fits the first one.
    uint8_t leading = 32;
    uint8_t trailing = 32;
  };

  explicit Chunk(bool compressed) : compressed_(compressed) {}
  Chunk(const Chunk& other);
  struct Loaded {
    std::unique_ptr<Chunk> chunk;  // Null unless the bytes hold that many samples.
    bool is_sorted = true;         // Otherwise the chunk may only be read.
  };
  // Takes `count` stored samples, of which a compressed chunk has the first apart.
  static Loaded FromBytes(bool compressed, Block bytes, uint64_t count, Sample first);

  // Returns false instead if the chunk has samples and would exceed `bytes_max`. REQUIRES: the
  // sample is the latest.
  bool TryAppend(Sample sample, size_t bytes_max);
  // Drops the samples after the mark.
  void Truncate(const Mark& mark);
  // Replaces the samples after the mark, whatever size that takes, and frees the spare room.
  void Rewrite(const Mark& mark, std::span<const Sample> samples);
  void Relocate(MemoryMover& mover) { data_.Relocate(mover); }

  // Decodes the samples after *mark until `out` is full, and advances the mark. Returns them.
  std::span<Sample> Read(Mark* mark, std::span<Sample> out) const;
  // The mark before the first sample at or after `time`.
  Mark Seek(Timestamp time) const;
  std::vector<Sample> ReadRest(Mark mark) const;

  bool compressed() const { return compressed_; }
  uint32_t size() const { return end_.count; }
  // These two REQUIRE: size() > 0.
  Sample first() const { return first_; }
  Sample last() const { return end_.last; }
  const Mark& end() const { return end_; }
  // The used words.
  std::string_view bytes() const { return {data_.data(), BytesFor(end_.bits)}; }
  size_t allocated_bytes() const {
    return RoundToSizeClass(sizeof(*this)) + data_.allocated_bytes();
  }

 private:
  static size_t BytesFor(size_t bits) { return (bits + 63) / 64 * 8; }
  bool Reserve(size_t more_bits, size_t bytes_max);
  bool TryEncode(Sample sample, size_t bytes_max);
  void Write(uint64_t bits, unsigned width);
  void Decode(Mark* mark, std::span<Sample> out) const;

  Block data_;  // Whole words.
  Sample first_ = {};
  Mark end_;
  bool compressed_;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_CHUNK_H_
