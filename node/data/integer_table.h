// IntegerTable: a hash table of rows whose first cell is a unique key. It holds the integers of a
// large set, or those of a large sorted set with their scores.
//
// It uses linear hashing, as HashTable does, and has the same kind of cursors. But a bucket is a
// PackedRows of about kRowsPerBucket rows, so a row has no allocation or pointer of its own. An id
// of nine digits takes about five bytes.
//
// Thread-compatible. Cost: O(1), with two cache misses. A change splits or merges at most one
// bucket.
#ifndef SLOTMESH_NODE_DATA_INTEGER_TABLE_H_
#define SLOTMESH_NODE_DATA_INTEGER_TABLE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/data/memory_mover.h"
#include "node/data/packed_rows.h"

namespace slotmesh::node {

// Exists for one and two columns.
template <size_t kColumns>
class IntegerTable {
 public:
  using Bucket = PackedRows<kColumns>;
  using Row = typename Bucket::Row;

  explicit IntegerTable(uint64_t seed) : seed_(seed), buckets_(1) {}
  // A table of these rows, several times as fast as by Put(). Absent if a key is repeated.
  static std::optional<IntegerTable> Of(std::span<const Row> rows, uint64_t seed);

  uint64_t size() const { return size_; }
  // The rows in no order. A bucket may be empty.
  const std::vector<Bucket>& buckets() const { return buckets_; }

  bool Contains(uint64_t key) const;
  std::optional<Row> Find(uint64_t key) const;
  // Adds the row, or replaces the one with its key. Returns true if the key is new.
  bool Put(const Row& row);
  // Returns the row, if the key was there.
  std::optional<Row> Erase(uint64_t key);

  // One step of a scan, with the guarantees of HashTable::Scan.
  uint64_t Scan(uint64_t cursor, absl::FunctionRef<void(const Row&)> visit) const;
  // A random row, each equally likely. below(n) gives a random number under n. REQUIRES: a row.
  template <typename Below>
  Row Sample(Below&& below) const {
    const uint64_t places = std::min(size_, kSampledRowsMax);
    for (;;) {
      const Bucket& bucket = buckets_[below(buckets_.size())];
      if (const uint64_t place = below(places); place < bucket.size()) return bucket.At(place);
    }
  }

  // Defragmentation: moves some buckets from `*next` on. Returns true after the last.
  bool RelocateSome(uint64_t* next, MemoryMover& mover);
  // Bytes allocated, without the object itself. O(1).
  size_t MemoryUsage() const;
  void CheckInvariants() const;

 private:
  // On average. A scan returns a whole bucket in each step, and a lookup reads half of one.
  static constexpr uint64_t kRowsPerBucket = 32;
  // The fullest buckets expect twice the average. This is eight standard deviations more.
  static constexpr uint64_t kSampledRowsMax = 4 * kRowsPerBucket;

  uint64_t HashOf(uint64_t key) const;
  size_t IndexOf(uint64_t hash) const;
  void Assign(size_t index, std::span<const Row> rows);
  void Split();
  void MergeLast();

  uint64_t seed_;
  uint64_t size_ = 0;
  uint64_t bucket_bytes_ = 0;
  std::vector<Bucket> buckets_;
};

extern template class IntegerTable<1>;
extern template class IntegerTable<2>;

// One step of a scan that runs through an IntegerTable, which may be null, and then through a
// HashTable. Between two steps, the integers may move from one table to the other. They also may be
// in the other table on a replica that takes the cursor over.
template <size_t kColumns, typename VisitRow, typename ScanTexts>
uint64_t ScanBothTables(uint64_t cursor, const IntegerTable<kColumns>* integers, VisitRow visit_row,
                        ScanTexts scan_texts) {
  // The lowest bits of a cursor. The others are a cursor of the table.
  constexpr int kPhaseBits = 2;
  constexpr uint64_t kInIntegers = 0;
  constexpr uint64_t kAfterIntegers = 1;
  constexpr uint64_t kWithoutIntegers = 2;
  uint64_t phase = cursor % (1 << kPhaseBits);
  uint64_t at = cursor >> kPhaseBits;
  if (integers != nullptr && phase != kAfterIntegers) {
    at = integers->Scan(phase == kInIntegers ? at : 0, visit_row);
    if (at != 0) return at << kPhaseBits | kInIntegers;
    phase = kAfterIntegers;
  } else if (phase == kInIntegers) {
    at = 0;
    phase = kWithoutIntegers;
  }
  at = scan_texts(at);
  return at == 0 ? 0 : at << kPhaseBits | phase;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DATA_INTEGER_TABLE_H_
