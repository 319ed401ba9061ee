#include "node/sketches/cuckoo_filter.h"

#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/prefetch.h"
#include "node/sketches/portable_math.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kFreeSlot = 0;

}  // namespace

CuckooShape CuckooShape::For(uint64_t capacity, uint64_t bucket_size, uint64_t evictions,
                             uint64_t expansion) {
  return {std::bit_ceil(capacity / bucket_size), bucket_size, evictions,
          expansion == 0 ? 0 : std::bit_ceil(expansion)};
}

bool CuckooShape::IsValid() const {
  return std::has_single_bit(buckets) && bucket_size > 0 && bucket_size <= kBucketSizeMax &&
         evictions > 0 && evictions <= kEvictionsMax && std::popcount(expansion) <= 1 &&
         expansion <= kExpansionMax;
}

double CuckooShape::BucketsOfLayer(uint64_t index) const {
  return static_cast<double>(buckets) * PortablePower(static_cast<double>(expansion), index);
}

double CuckooShape::BytesOfLayer(uint64_t index) const {
  return BucketsOfLayer(index) * static_cast<double>(bucket_size);
}

absl::StatusOr<std::unique_ptr<CuckooFilter>> CuckooFilter::Create(const CuckooShape& shape,
                                                                   AdmitBytes admit) {
  auto filter = std::make_unique<CuckooFilter>(shape, CuckooCounts());
  RETURN_IF_ERROR(filter->Grow(admit));
  return filter;
}

absl::Status CuckooFilter::Grow(AdmitBytes admit) {
  ASSIGN_OR_RETURN(Block block, AllocateLayer(shape_.BytesOfLayer(layers_.size()), admit));
  const uint64_t buckets = block.size() / shape_.bucket_size;
  layers_.Append({std::move(block), buckets});
  return absl::OkStatus();
}

bool CuckooFilter::AdoptLayer(CuckooLayer layer) {
  const size_t index = layers_.size();
  if (static_cast<double>(layer.buckets) != shape_.BucketsOfLayer(index)) return false;
  if (static_cast<double>(layer.block.size()) != shape_.BytesOfLayer(index)) return false;
  layers_.Append(std::move(layer));
  return true;
}

void CuckooFilter::PrefetchFor(Hash hash) const {
  const CuckooLayer& layer = layers_.back();
  Prefetch(layer.block.data() + BucketOffset(layer, hash.bucket));
  Prefetch(layer.block.data() + BucketOffset(layer, hash.other_bucket()));
}

uint64_t CuckooFilter::CountIn(const CuckooLayer& layer, Hash hash) const {
  const uint8_t* first = &layer.block.As<uint8_t>()[BucketOffset(layer, hash.bucket)];
  const uint8_t* second = &layer.block.As<uint8_t>()[BucketOffset(layer, hash.other_bucket())];
  uint64_t count = 0;
  for (size_t slot = 0; slot < shape_.bucket_size; ++slot) {
    count += (first[slot] == hash.fingerprint) + (second[slot] == hash.fingerprint);
  }
  return count;
}

bool CuckooFilter::Contains(Hash hash) const {
  for (const CuckooLayer& layer : layers_) {
    if (CountIn(layer, hash) > 0) return true;
  }
  return false;
}

uint64_t CuckooFilter::Count(Hash hash) const {
  uint64_t count = 0;
  for (const CuckooLayer& layer : layers_) count += CountIn(layer, hash);
  return count;
}

bool CuckooFilter::ReplaceInBucket(CuckooLayer& layer, uint64_t bucket, uint8_t from, uint8_t to) {
  for (uint8_t& slot :
       layer.block.As<uint8_t>().subspan(BucketOffset(layer, bucket), shape_.bucket_size)) {
    if (slot != from) continue;
    slot = to;
    return true;
  }
  return false;
}

bool CuckooFilter::ReplaceInLayer(CuckooLayer& layer, Hash hash, uint8_t from, uint8_t to) {
  return ReplaceInBucket(layer, hash.bucket, from, to) ||
         ReplaceInBucket(layer, hash.other_bucket(), from, to);
}

// A removal must prefer the largest layer. An item that collides there also collides in all smaller
// layers, so it finds the fingerprint that remains.
bool CuckooFilter::ReplaceNewest(Hash hash, uint8_t from, uint8_t to) {
  for (size_t i = layers_.size(); i-- > 0;) {
    if (ReplaceInLayer(layers_[i], hash, from, to)) return true;
  }
  return false;
}

// If the chain of evictions finds no free slot, it is undone from its end.
bool CuckooFilter::PlaceByEviction(Hash hash) {
  CuckooLayer& layer = layers_.back();
  const std::span slots = layer.block.As<uint8_t>();
  size_t turn = 0;
  for (uint64_t i = 0; i < shape_.evictions; ++i) {
    std::swap(hash.fingerprint, slots[BucketOffset(layer, hash.bucket) + turn]);
    hash.bucket = hash.other_bucket();
    if (ReplaceInBucket(layer, hash.bucket, kFreeSlot, hash.fingerprint)) return true;
    if (++turn == shape_.bucket_size) turn = 0;
  }
  for (uint64_t i = 0; i < shape_.evictions; ++i) {
    turn = (turn == 0 ? shape_.bucket_size : turn) - 1;
    hash.bucket = hash.other_bucket();
    std::swap(hash.fingerprint, slots[BucketOffset(layer, hash.bucket) + turn]);
  }
  return false;
}

FilterAdd CuckooFilter::Add(Hash hash) {
  if (!ReplaceNewest(hash, kFreeSlot, hash.fingerprint) && !PlaceByEviction(hash))
    return FilterAdd::kFull;
  ++counts_.items;
  return FilterAdd::kAdded;
}

bool CuckooFilter::Remove(Hash hash) {
  if (!ReplaceNewest(hash, hash.fingerprint, kFreeSlot)) return false;
  if (counts_.items > 0) --counts_.items;  // Chunks may bring fingerprints that nobody counted.
  ++counts_.deletions;
  if (layers_.size() > 1 && counts_.deletions > counts_.items / 10) {
    while (layers_.size() > 1 && DrainLayer(layers_.size() - 1)) layers_.RemoveLast();
    counts_.deletions = 0;
  }
  return true;
}

// Moves what it can into older layers. Returns true if the layer is then empty.
bool CuckooFilter::DrainLayer(size_t index) {
  bool empty = true;
  uint8_t* slot = layers_[index].block.As<uint8_t>().data();
  for (uint64_t bucket = 0; bucket < layers_[index].buckets; ++bucket) {
    for (const uint8_t* end = slot + shape_.bucket_size; slot != end; ++slot) {
      for (size_t older = 0; older < index && *slot != kFreeSlot; ++older) {
        if (ReplaceInLayer(layers_[older], {bucket, *slot}, kFreeSlot, *slot)) *slot = kFreeSlot;
      }
      empty = empty && *slot == kFreeSlot;
    }
  }
  return empty;
}

void CuckooFilter::Compact() {
  for (size_t i = layers_.size() - 1; i > 0; --i) {
    if (DrainLayer(i) && i + 1 == layers_.size()) layers_.RemoveLast();
  }
  counts_.deletions = 0;
}

}  // namespace slotmesh::node
