// A cuckoo filter in layers (Fan et al., "Cuckoo Filter: Practically Better Than Bloom", 2014).
//
// An item is a fingerprint of one byte in one of its two buckets of any layer. A byte of 0 is a
// free slot. Bucket counts are powers of two that never fall from one layer to the next, so a
// fingerprint's bucket also tells its buckets in all older layers. Evictions take the slots in
// turn, and not at random. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_CUCKOO_FILTER_H_
#define SLOTMESH_NODE_SKETCHES_CUCKOO_FILTER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/murmur_hash.h"
#include "node/sketches/layered_filter.h"

namespace slotmesh::node {

struct CuckooShape {
  static constexpr uint64_t kBucketSizeMax = 255;
  static constexpr uint64_t kEvictionsMax = 65535;
  static constexpr uint64_t kExpansionMax = 32768;

  // Rounds the bucket count and the expansion up to powers of two. REQUIRES: bucket_size > 0.
  static CuckooShape For(uint64_t capacity, uint64_t bucket_size, uint64_t evictions,
                         uint64_t expansion);
  bool IsValid() const;
  double BucketsOfLayer(uint64_t index) const;
  double BytesOfLayer(uint64_t index) const;

  uint64_t buckets = 0;  // In the first layer.
  uint64_t bucket_size = 0;
  uint64_t evictions = 0;  // The most fingerprints that one insertion moves.
  uint64_t expansion = 0;  // The ratio of two layers' sizes, or 0 if the filter never grows.
};

struct CuckooCounts {
  uint64_t items = 0;
  uint64_t deletions = 0;  // Since the last compaction.
};

struct CuckooLayer {
  Block block;
  uint64_t buckets;
};

class CuckooFilter : public LayeredFilter<CuckooLayer, SketchKind::kCuckoo> {
 public:
  struct Hash {
    uint64_t bucket;  // Each layer uses as many low bits as it needs.
    uint8_t fingerprint;

    uint64_t other_bucket() const {
      return bucket ^ uint64_t { fingerprint } * kMurmurMultiplier32;
    }
  };

  // REQUIRES: shape.IsValid().
  static absl::StatusOr<std::unique_ptr<CuckooFilter>> Create(const CuckooShape& shape,
                                                              AdmitBytes admit);

  // A filter without layers, for loaders. REQUIRES: shape.IsValid().
  CuckooFilter(const CuckooShape& shape, const CuckooCounts& counts)
      : shape_(shape), counts_(counts) {}
  // Appends a stored layer, or returns false if it does not fit the shape.
  bool AdoptLayer(CuckooLayer layer);

  static Hash HashOf(std::string_view item) {
    const uint64_t hash = MurmurHash64A(item, 0);
    return {hash, static_cast<uint8_t>(hash % 255 + 1)};
  }
  void PrefetchFor(Hash hash) const;
  bool Contains(Hash hash) const;
  // Never less than the item's true count. As in Redis, a bucket counts twice if it is both of the
  // item's buckets.
  uint64_t Count(Hash hash) const;
  // Both change nothing unless they return kAdded.
  FilterAdd Add(Hash hash);
  FilterAdd AddIfAbsent(Hash hash) { return Contains(hash) ? FilterAdd::kPresent : Add(hash); }
  // Removes one occurrence, or returns false. Compacts once a tenth of the items is deleted.
  bool Remove(Hash hash);
  // Moves fingerprints into free slots of older layers, and frees the newest layers if that empties
  // them. Visits every slot.
  void Compact();
  // Adds a layer, or changes nothing. REQUIRES: scales(), or there is no layer yet.
  absl::Status Grow(AdmitBytes admit);

  bool scales() const { return shape_.expansion > 0; }
  const CuckooShape& shape() const { return shape_; }
  const CuckooCounts& counts() const { return counts_; }

 private:
  size_t BucketOffset(const CuckooLayer& layer, uint64_t bucket) const {
    return (bucket & (layer.buckets - 1)) * shape_.bucket_size;
  }
  uint64_t CountIn(const CuckooLayer& layer, Hash hash) const;
  bool ReplaceInBucket(CuckooLayer& layer, uint64_t bucket, uint8_t from, uint8_t to);
  bool ReplaceInLayer(CuckooLayer& layer, Hash hash, uint8_t from, uint8_t to);
  bool ReplaceNewest(Hash hash, uint8_t from, uint8_t to);
  bool PlaceByEviction(Hash hash);
  bool DrainLayer(size_t index);

  CuckooShape shape_;
  CuckooCounts counts_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_CUCKOO_FILTER_H_
