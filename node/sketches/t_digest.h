// A t-digest (Dunning and Ertl, "Computing Extremely Accurate Quantiles Using t-Digests", 2019).
//
// Sorted centroids stand for runs of observations. A centroid's weight is bounded in proportion to
// q(1 - q) at its quantile q, so the tails stay precise. t_digest_estimates.h has the queries.
//
// There is no buffer of unmerged observations, because the stored format cannot hold one, and a
// copy from a snapshot would drift. A few observations join neighbouring centroids that have room,
// as in the paper's clustering variant. All others are merged in a pass over the centroids.
// Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_T_DIGEST_H_
#define SLOTMESH_NODE_SKETCHES_T_DIGEST_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/records/block.h"
#include "node/sketches/sketch.h"

namespace slotmesh::node {

struct Centroid {
  double after() const { return before + weight; }

  double mean = 0;
  double weight = 0;
  double before = 0;  // The weight of all earlier centroids.
};

// The lowest and the highest observation. The defaults are those of an empty digest.
struct DigestExtremes {
  double min = std::numeric_limits<double>::max();
  double max = std::numeric_limits<double>::lowest();
};

// The first centroid whose mean is at least `value`, and the first whose mean is above it.
std::pair<size_t, size_t> CentroidsAt(std::span<const Centroid> centroids, double value);

class TDigest : public Sketch<SketchKind::kTDigest> {
 public:
  static constexpr uint64_t kCompressionMax = 100'000;
  // Doubles count exactly up to twice this weight.
  static constexpr uint64_t kWeightMax = uint64_t{1} << 52;

  // The most centroids that Redis loads at this compression.
  static uint64_t CapacityFor(uint64_t compression) { return 6 * compression + 10; }
  // Returns OutOfRange above kCompressionMax. REQUIRES: compression > 0.
  static absl::StatusOr<std::unique_ptr<TDigest>> Create(uint64_t compression);

  // REQUIRES: the centroids are sorted, consistent, and within the extremes and the limits.
  explicit TDigest(uint64_t compression, Block centroids = {}, DigestExtremes extremes = {},
                   uint64_t passes = 0)
      : centroids_(std::move(centroids)),
        extremes_(extremes),
        compression_(compression),
        passes_(passes) {}

  // Both return OutOfRange, and change nothing, if the weight would exceed kWeightMax.
  // Add overwrites the values. REQUIRES: they are finite, and `other` is another digest.
  absl::Status Add(std::span<double> values);
  absl::Status Merge(const TDigest& other);
  void Reset();

  std::span<const Centroid> centroids() const { return centroids_.As<Centroid>(); }
  bool empty() const { return centroids_.size() == 0; }
  double weight() const { return empty() ? 0 : centroids().back().after(); }
  const DigestExtremes& extremes() const { return extremes_; }
  uint64_t compression() const { return compression_; }
  // The number of merging passes so far.
  uint64_t passes() const { return passes_; }

  size_t allocated_bytes() const { return centroids_.allocated_bytes(); }
  bool Relocate(MemoryMover& mover, uint64_t*) {
    centroids_.Relocate(mover);
    return true;
  }
  const void* first_needed() const { return centroids_.data(); }

 private:
  absl::Status CheckWeight(double more) const;
  void Widen(DigestExtremes other);
  double Strictness(double total) const;
  bool JoinNeighbour(double value, double strictness);
  template <typename T>
  void MergeSorted(std::span<const T> incoming, double incoming_weight);
  void Compress(double total, double strictness);

  Block centroids_;
  DigestExtremes extremes_;
  uint64_t compression_;
  uint64_t passes_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_T_DIGEST_H_
