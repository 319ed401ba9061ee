#include "node/sketches/t_digest.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <numbers>
#include <span>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/sketches/portable_math.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

// For more observations at once, sorting and one pass are cheaper than a search for each.
constexpr size_t kJoinedValuesMax = 32;

Centroid AsCentroid(double value) { return {.mean = value, .weight = 1}; }
Centroid AsCentroid(const Centroid& centroid) { return centroid; }

// True if the centroid keeps its bound at both of its edges with `more` weight.
bool HasRoom(const Centroid& centroid, double more, double total, double strictness) {
  const double after = centroid.after() + more;
  return (centroid.weight + more) * total * strictness <=
         std::min(centroid.before * (total - centroid.before), after * (total - after));
}

// The new mean stays between the old ones in spite of rounding and overflow.
void Combine(Centroid& into, const Centroid& other) {
  into.weight += other.weight;
  const double mean = into.mean + (other.mean - into.mean) * other.weight / into.weight;
  const bool between =
      mean >= std::min(into.mean, other.mean) && mean <= std::max(into.mean, other.mean);
  into.mean = between ? mean : std::lerp(into.mean, other.mean, other.weight / into.weight);
}

}  // namespace

std::pair<size_t, size_t> CentroidsAt(std::span<const Centroid> centroids, double value) {
  const auto below = [value](const Centroid& centroid) { return centroid.mean < value; };
  const size_t begin =
      std::partition_point(centroids.begin(), centroids.end(), below) - centroids.begin();
  size_t end = begin;
  while (end < centroids.size() && centroids[end].mean == value) ++end;
  return {begin, end};
}

absl::StatusOr<std::unique_ptr<TDigest>> TDigest::Create(uint64_t compression) {
  if (compression > kCompressionMax)
    return SketchLimitError(kCompressionMax, "for its compression");
  return std::make_unique<TDigest>(compression);
}

absl::Status TDigest::CheckWeight(double more) const {
  return weight() + more > kWeightMax ? SketchLimitError(kWeightMax, "observations")
                                      : absl::OkStatus();
}

void TDigest::Widen(DigestExtremes other) {
  extremes_ = {std::min(extremes_.min, other.min), std::max(extremes_.max, other.max)};
}

// A centroid's share of the total weight is at most q(1 - q) divided by this number.
double TDigest::Strictness(double total) const {
  return static_cast<double>(compression_) /
         (2 * std::numbers::pi * PortableLog(std::max(total, 2.0)));
}

// Adds the value to the nearest adjacent centroid that has room, or returns false.
bool TDigest::JoinNeighbour(double value, double strictness) {
  const std::span all = centroids_.As<Centroid>();
  auto [begin, end] = CentroidsAt(all, value);
  if (begin == end) {
    if (begin == 0 || end == all.size()) return false;
    --begin;
    ++end;
  }
  Centroid* nearest = nullptr;
  for (Centroid& candidate : all.subspan(begin, end - begin)) {
    if (nearest != nullptr && candidate.mean - value >= value - nearest->mean) break;
    if (HasRoom(candidate, 1, weight() + 1, strictness)) nearest = &candidate;
  }
  if (nearest == nullptr) return false;
  Combine(*nearest, AsCentroid(value));
  for (Centroid& later : all.subspan(nearest - all.data() + 1)) ++later.before;
  return true;
}

// Combines neighbours from the left while they have room, and recomputes Centroid::before.
void TDigest::Compress(double total, double strictness) {
  const std::span all = centroids_.As<Centroid>();
  size_t kept = 0;
  Centroid open = {all[0].mean, all[0].weight};
  for (const Centroid& next : all.subspan(1)) {
    if (HasRoom(open, next.weight, total, strictness)) {
      Combine(open, next);
    } else {
      all[kept++] = open;
      open = {next.mean, next.weight, open.after()};
    }
  }
  all[kept++] = open;
  centroids_.Resize(kept * sizeof(Centroid));
}

template <typename T>
void TDigest::MergeSorted(std::span<const T> incoming, double incoming_weight) {
  const double total = weight() + incoming_weight;
  size_t own = centroids().size();
  centroids_.Resize((own + incoming.size()) * sizeof(Centroid));
  const std::span all = centroids_.As<Centroid>();
  for (size_t i = incoming.size(); i-- > 0;) {
    const Centroid next = AsCentroid(incoming[i]);
    for (; own > 0 && all[own - 1].mean > next.mean; --own) all[own + i] = all[own - 1];
    all[own + i] = next;
  }
  // Only a tiny compression with a huge weight needs a second, looser round.
  double strictness = Strictness(total);
  do {
    Compress(total, strictness);
    strictness /= 2;
  } while (centroids().size() >= CapacityFor(compression_));
  ++passes_;
}

absl::Status TDigest::Add(std::span<double> values) {
  RETURN_IF_ERROR(CheckWeight(static_cast<double>(values.size())));
  for (double& value : values) {
    if (value == 0) value = 0;  // Sorting would leave the order of -0 and 0 to the library.
    Widen({value, value});
  }
  if (values.size() <= kJoinedValuesMax) {
    const double strictness = Strictness(weight());
    size_t left = 0;
    for (const double value : values) {
      if (!JoinNeighbour(value, strictness)) values[left++] = value;
    }
    values = values.first(left);
  }
  while (!values.empty()) {
    // Batches of the size of Redis's buffer give Redis's centroids.
    const size_t room = std::max<size_t>(CapacityFor(compression_) - centroids().size(), 2) - 1;
    const std::span batch = values.first(std::min(room, values.size()));
    std::sort(batch.begin(), batch.end());
    MergeSorted<double>(batch, static_cast<double>(batch.size()));
    values = values.subspan(batch.size());
  }
  return absl::OkStatus();
}

absl::Status TDigest::Merge(const TDigest& other) {
  RETURN_IF_ERROR(CheckWeight(other.weight()));
  Widen(other.extremes_);
  if (!other.empty()) MergeSorted(other.centroids(), other.weight());
  return absl::OkStatus();
}

void TDigest::Reset() {
  centroids_ = Block();
  extremes_ = {};
  passes_ = 0;
}

}  // namespace slotmesh::node
