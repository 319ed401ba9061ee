// The samples of one series, as a sorted row of chunks.
//
// Where a chunk ends depends only on the stored chunks and on the writes. So all copies of a series
// have the same chunks, and drop the same samples. An append and a change of the latest sample take
// constant time. Any other write encodes the rest of one chunk again.
//
// Invariants: no chunk is empty, and timestamps rise through all of them. A SampleStore may be
// moved with memcpy. Thread-compatible.
#ifndef SLOTMESH_NODE_TIMESERIES_SAMPLE_STORE_H_
#define SLOTMESH_NODE_TIMESERIES_SAMPLE_STORE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/records/block.h"
#include "node/timeseries/chunk.h"
#include "node/timeseries/sample.h"

namespace slotmesh::node::timeseries {

struct ChunkOptions {
  uint32_t bytes = 4096;
  bool compressed = true;
};

class SampleStore {
 public:
  // Gets the value that a timestamp has. Returns its new value, or nothing to refuse the write.
  using Resolve = absl::FunctionRef<std::optional<double>(double stored)>;

  // Copies of the chunks that a write can change: some at each end.
  struct Ends {
    std::vector<std::unique_ptr<Chunk>> front;
    size_t between = 0;
    std::vector<std::unique_ptr<Chunk>> back;
    size_t bytes = 0;
  };

  SampleStore() = default;
  SampleStore(const SampleStore& other);
  ~SampleStore();

  // Returns false if `resolve` refuses.
  bool Put(Sample sample, ChunkOptions options, Resolve resolve);
  // Returns the number of removed samples.
  uint64_t Erase(TimeRange range);
  // Removes the chunks that end before `time`.
  void DropChunksBefore(Timestamp time);
  // For loaders. REQUIRES: the chunk is not empty, and begins after the last one.
  void AppendChunk(std::unique_ptr<Chunk> chunk) { InsertChunk(chunks().size(), std::move(chunk)); }
  // Adds samples in any order. Of those with one timestamp, the last counts.
  void Merge(std::span<const Sample> samples, ChunkOptions options);

  // For writes at or after `changed_from`, and DropChunksBefore() up to `dropped_before`. Returns
  // nothing if the copies would exceed `bytes_max`.
  std::optional<Ends> SaveEnds(Timestamp dropped_before, Timestamp changed_from,
                               size_t bytes_max) const;
  void RestoreEnds(Ends ends);

  uint64_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  // REQUIRES: !empty().
  Sample last() const { return chunks().back()->last(); }
  uint64_t CountBefore(Timestamp time) const;

  std::span<const Chunk* const> chunks() const {
    return pointers_.As<const Chunk* const>().subspan(dropped_);
  }
  // The index of the first chunk that ends at or after `time`, or the number of chunks.
  size_t FirstChunkFrom(Timestamp time) const;

  size_t allocated_bytes() const { return pointers_.allocated_bytes() + chunk_bytes_; }
  // Moves some chunks from *next on. Returns true after the last.
  bool Relocate(MemoryMover& mover, uint64_t* next);
  void CheckInvariants() const;

 private:
  std::span<Chunk*> own_chunks() { return pointers_.As<Chunk*>().subspan(dropped_); }
  void Append(Sample sample, ChunkOptions options);
  // The only way in which a chunk changes, so that the sums stay right.
  template <typename Change>
  void ChangeChunk(size_t index, Change change);
  void SplitIfTooLarge(size_t index, ChunkOptions options);
  void EraseWithin(size_t index, TimeRange range);
  void InsertChunks(size_t index, std::span<std::unique_ptr<Chunk>> added);
  void InsertChunk(size_t index, std::unique_ptr<Chunk> chunk) { InsertChunks(index, {&chunk, 1}); }
  void RemoveChunks(size_t begin, size_t end);

  Block pointers_;      // To the chunks, which are owned.
  size_t dropped_ = 0;  // Unused pointers at the front, so that retention moves no others.
  uint64_t size_ = 0;
  size_t chunk_bytes_ = 0;
  // The last chunk before its last sample, if that is known. Counters change that sample often.
  Chunk::Mark before_last_;
};

}  // namespace slotmesh::node::timeseries

#endif  // SLOTMESH_NODE_TIMESERIES_SAMPLE_STORE_H_
