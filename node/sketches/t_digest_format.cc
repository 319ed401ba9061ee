#include "node/sketches/t_digest_format.h"

#include <cmath>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "node/records/record_loader.h"
#include "node/sketches/t_digest.h"

namespace slotmesh::node {
namespace {

bool WriteTDigestRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  const auto& digest = static_cast<const TDigest&>(sketch);
  const std::span centroids = digest.centroids();
  if (index > 2 * centroids.size()) return false;
  if (index == 0) {
    out.Double(static_cast<double>(digest.compression()));
    out.Double(digest.extremes().min);
    out.Double(digest.extremes().max);
    out.Unsigned(TDigest::CapacityFor(digest.compression()));
    out.Unsigned(centroids.size());
    out.Unsigned(0);  // The unmerged observations.
    out.Unsigned(digest.passes());
    out.Double(digest.weight());
    out.Double(0);  // The unmerged weight.
  } else if (index <= centroids.size()) {
    out.Double(centroids[index - 1].mean);
  } else {
    out.Double(centroids[index - 1 - centroids.size()].weight);
  }
  return true;
}

bool IsCountUpTo(double value, double most) {
  return value >= 1 && value <= most && value == std::trunc(value);
}

class TDigestLoader : public RecordLoader {
 public:
  TDigestLoader() {
    Expect({&compression_, &extremes_.min, &extremes_.max, &capacity_, &count_, &unmerged_,
            &passes_, &weight_, &unmerged_weight_},
           &TDigestLoader::OnHeader);
  }

 private:
  bool OnHeader() {
    if (!IsCountUpTo(compression_, TDigest::kCompressionMax)) return false;
    if (capacity_ != TDigest::CapacityFor(compression()) || count_ > capacity_) return false;
    if (!std::isfinite(extremes_.min) || !std::isfinite(extremes_.max)) return false;
    if (count_ == 0 && unmerged_ == 1 && unmerged_weight_ == 1) return FinishSingleObservation();
    return unmerged_ == 0 && unmerged_weight_ == 0 && Continue();
  }
  // Redis 8.8 leaves a single observation unmerged, so that only the extremes tell its value.
  bool FinishSingleObservation() {
    auto digest = std::make_unique<TDigest>(compression());
    return extremes_.min == extremes_.max && digest->Add({&extremes_.min, 1}).ok() &&
           Finish(std::move(digest));
  }
  bool OnMean() {
    block_.Resize(block_.size() + sizeof(Centroid));
    centroids().back() = {.mean = number_};
    return Continue();
  }
  bool OnWeight() {
    const double mean = centroids()[weighed_++].mean;
    // When Redis loads a digest with a single observation, it loses that observation. It keeps a
    // centroid without weight in its place, whose mean may lie outside the extremes.
    if (number_ == 0) return Continue();
    const double least = kept_ == 0 ? extremes_.min : centroids()[kept_ - 1].mean;
    const bool is_in_order = mean >= least && mean <= extremes_.max;
    if (!is_in_order || !IsCountUpTo(number_, TDigest::kWeightMax - weight_read_)) return false;
    centroids()[kept_++] = {mean, number_, weight_read_};
    weight_read_ += number_;
    return Continue();
  }
  bool Continue() {
    if (centroids().size() < count_) return Expect({&number_}, &TDigestLoader::OnMean);
    if (weighed_ < count_) return Expect({&number_}, &TDigestLoader::OnWeight);
    block_.Resize(kept_ * sizeof(Centroid));
    if (kept_ == 0) extremes_ = {};
    // Redis's total still counts the observation that it has lost.
    return (weight_ == weight_read_ || weight_ == weight_read_ + 1) &&
           Finish(std::make_unique<TDigest>(compression(), std::move(block_), extremes_, passes_));
  }

  uint64_t compression() const { return static_cast<uint64_t>(compression_); }
  std::span<Centroid> centroids() { return block_.As<Centroid>(); }

  double compression_ = 0, weight_ = 0, unmerged_weight_ = 0, number_ = 0;
  uint64_t capacity_ = 0, count_ = 0, unmerged_ = 0, passes_ = 0;
  DigestExtremes extremes_;
  Block block_;
  uint64_t weighed_ = 0;  // The centroids whose weight has been read.
  uint64_t kept_ = 0;     // Those of them that have a weight. They are moved to the front.
  double weight_read_ = 0;
};

}  // namespace

RecordFormat TDigestFormat() {
  return {"TDIS-TYPE", 0, WriteTDigestRecord, RecordLoader::New<TDigestLoader>};
}

}  // namespace slotmesh::node
