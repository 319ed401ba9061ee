#include "node/data/integer_table.h"

#include <bit>
#include <numeric>

#include "node/data/bit_reverse.h"
#include "node/data/hash.h"
#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {

template <size_t kColumns>
uint64_t IntegerTable<kColumns>::HashOf(uint64_t key) const {
  return HashBytes({reinterpret_cast<const char*>(&key), sizeof(key)}, seed_);
}

template <size_t kColumns>
size_t IntegerTable<kColumns>::IndexOf(uint64_t hash) const {
  const size_t mask = std::bit_ceil(buckets_.size()) - 1;
  return hash & ((hash & mask) < buckets_.size() ? mask : mask >> 1);
}

template <size_t kColumns>
auto IntegerTable<kColumns>::Of(std::span<const Row> rows, uint64_t seed)
    -> std::optional<IntegerTable> {
  IntegerTable table(seed);
  table.size_ = rows.size();
  table.buckets_.resize(rows.size() / kRowsPerBucket + 1);
  // A counting sort by bucket. In the end, `starts` has where the rows of each bucket begin.
  std::vector<uint32_t> starts(table.buckets_.size() + 1);
  std::vector<uint64_t> hashes(rows.size());
  for (size_t i = 0; i < rows.size(); ++i)
    ++starts[table.IndexOf(hashes[i] = table.HashOf(rows[i][0]))];
  std::partial_sum(starts.begin(), starts.end(), starts.begin());
  std::vector<Row> sorted(rows.size());
  for (size_t i = 0; i < rows.size(); ++i) sorted[--starts[table.IndexOf(hashes[i])]] = rows[i];
  for (size_t index = 0; index < table.buckets_.size(); ++index) {
    const std::span own(sorted.data() + starts[index], starts[index + 1] - starts[index]);
    if (Bucket::HasRepeatedKey(own)) return std::nullopt;
    table.Assign(index, own);
  }
  return table;
}

template <size_t kColumns>
bool IntegerTable<kColumns>::Contains(uint64_t key) const {
  return buckets_[IndexOf(HashOf(key))].Find(key).has_value();
}

template <size_t kColumns>
auto IntegerTable<kColumns>::Find(uint64_t key) const -> std::optional<Row> {
  const Bucket& bucket = buckets_[IndexOf(HashOf(key))];
  const std::optional<uint32_t> place = bucket.Find(key);
  return place.has_value() ? std::optional(bucket.At(*place)) : std::nullopt;
}

template <size_t kColumns>
bool IntegerTable<kColumns>::Put(const Row& row) {
  Bucket& bucket = buckets_[IndexOf(HashOf(row[0]))];
  const std::optional<uint32_t> place = bucket.Find(row[0]);
  bucket_bytes_ -= bucket.MemoryUsage();
  if (place.has_value()) {
    bucket.Replace(*place, row);
  } else {
    bucket.Insert(bucket.size(), row);
    ++size_;
  }
  bucket_bytes_ += bucket.MemoryUsage();
  if (size_ > buckets_.size() * kRowsPerBucket) Split();
  return !place.has_value();
}

template <size_t kColumns>
auto IntegerTable<kColumns>::Erase(uint64_t key) -> std::optional<Row> {
  Bucket& bucket = buckets_[IndexOf(HashOf(key))];
  const std::optional<uint32_t> place = bucket.Find(key);
  if (!place.has_value()) return std::nullopt;
  const Row row = bucket.At(*place);
  bucket_bytes_ -= bucket.MemoryUsage();
  bucket.Erase(*place);
  bucket_bytes_ += bucket.MemoryUsage();
  --size_;
  // The distance to the size that splits keeps a table from splitting and merging by turns.
  if (size_ * 3 < (buckets_.size() - 1) * kRowsPerBucket * 2) MergeLast();
  return row;
}

template <size_t kColumns>
void IntegerTable<kColumns>::Assign(size_t index, std::span<const Row> rows) {
  bucket_bytes_ -= buckets_[index].MemoryUsage();
  buckets_[index] = Bucket(rows);
  bucket_bytes_ += buckets_[index].MemoryUsage();
}

template <size_t kColumns>
void IntegerTable<kColumns>::Split() {
  const size_t added = buckets_.size();
  const size_t bit = std::bit_floor(added);
  buckets_.emplace_back();
  const Bucket& full = buckets_[added - bit];
  typename Bucket::Rows halves[2];
  for (uint32_t place = 0; place < full.size(); ++place) {
    const Row row = full.At(place);
    halves[(HashOf(row[0]) & bit) != 0 ? 1 : 0].push_back(row);
  }
  Assign(added - bit, halves[0]);
  Assign(added, halves[1]);
}

template <size_t kColumns>
void IntegerTable<kColumns>::MergeLast() {
  const size_t last = buckets_.size() - 1;
  const size_t sibling = last - std::bit_floor(last);
  typename Bucket::Rows rows;
  buckets_[sibling].AppendTo(&rows);
  buckets_[last].AppendTo(&rows);
  Assign(sibling, rows);
  Assign(last, {});
  buckets_.pop_back();
  if (buckets_.size() <= buckets_.capacity() / 4) buckets_.shrink_to_fit();
}

template <size_t kColumns>
uint64_t IntegerTable<kColumns>::Scan(uint64_t cursor,
                                      absl::FunctionRef<void(const Row&)> visit) const {
  const size_t index = IndexOf(cursor);
  const Bucket& bucket = buckets_[index];
  for (uint32_t place = 0; place < bucket.size(); ++place) visit(bucket.At(place));
  const uint64_t low_bits = (std::bit_ceil(buckets_.size()) - 1) >> 1;
  const bool is_split = (index | (low_bits + 1)) < buckets_.size();
  const uint64_t bucket_bits = is_split ? low_bits << 1 | 1 : low_bits;
  // The cursor counts upwards from the highest bit that selects the bucket.
  return BitReverse(BitReverse(cursor | ~bucket_bits) + 1);
}

template <size_t kColumns>
bool IntegerTable<kColumns>::RelocateSome(uint64_t* next, MemoryMover& mover) {
  constexpr int kAtOnce = 64;
  if (*next == 0) RebuildIfSmall(buckets_);
  for (int i = 0; i < kAtOnce && *next < buckets_.size(); ++i, ++*next)
    buckets_[*next].Relocate(mover);
  return *next >= buckets_.size();
}

template <size_t kColumns>
size_t IntegerTable<kColumns>::MemoryUsage() const {
  return bucket_bytes_ + RoundToSizeClass(buckets_.capacity() * sizeof(Bucket));
}

template <size_t kColumns>
void IntegerTable<kColumns>::CheckInvariants() const {
  uint64_t rows = 0;
  uint64_t bytes = 0;
  for (size_t index = 0; index < buckets_.size(); ++index) {
    const Bucket& bucket = buckets_[index];
    for (uint32_t place = 0; place < bucket.size(); ++place) {
      const uint64_t key = bucket.At(place)[0];
      CHECK_EQ(IndexOf(HashOf(key)), index);
      CHECK(bucket.Find(key) == place);
    }
    rows += bucket.size();
    bytes += bucket.MemoryUsage();
  }
  CHECK_EQ(rows, size_);
  CHECK_EQ(bytes, bucket_bytes_);
}

template class IntegerTable<1>;
template class IntegerTable<2>;

}  // namespace slotmesh::node
