#include "node/sketches/t_digest_estimates.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <span>
#include <utility>

namespace slotmesh::node {
namespace {

// The first and the last position at which the estimate is the centroid's mean.
double FirstPosition(const Centroid& centroid) {
  return centroid.before + (centroid.weight == 1 ? 0 : centroid.weight / 2);
}
double LastPosition(const Centroid& centroid) {
  return centroid.before + (centroid.weight == 1 ? 1 : centroid.weight / 2);
}

// The centroids at index - 1 and at index. The extremes stand in beyond the ends.
std::pair<Centroid, Centroid> CentroidsAround(const TDigest& digest, size_t index) {
  const std::span all = digest.centroids();
  return {
      index > 0 ? all[index - 1] : Centroid{digest.extremes().min, 1, 0},
      index < all.size() ? all[index] : Centroid{digest.extremes().max, 1, digest.weight() - 1}};
}

}  // namespace

double ValueAtPosition(const TDigest& digest, double position) {
  if (position < 1) return digest.extremes().min;
  if (position >= digest.weight() - 1) return digest.extremes().max;
  const std::span all = digest.centroids();
  const auto reached = [position](const Centroid& one) { return FirstPosition(one) <= position; };
  const auto [left, right] =
      CentroidsAround(digest, std::partition_point(all.begin(), all.end(), reached) - all.begin());
  const double behind = position - LastPosition(left);
  if (behind <= 0) return left.mean;
  const double ahead = FirstPosition(right) - position;
  // This form rounds as Redis's answers do, but it can overflow.
  const double value = (left.mean * ahead + right.mean * behind) / (ahead + behind);
  if (std::isfinite(value)) return std::clamp(value, left.mean, right.mean);
  return std::lerp(left.mean, right.mean, behind / (ahead + behind));
}

double PositionOfValue(const TDigest& digest, double value) {
  if (value < digest.extremes().min) return 0;
  if (value > digest.extremes().max) return digest.weight();
  const std::span all = digest.centroids();
  const auto [begin, end] = CentroidsAt(all, value);
  if (begin < end) return (all[begin].before + all[end - 1].after()) / 2;
  const auto [left, right] = CentroidsAround(digest, begin);
  const double scale = std::isfinite(right.mean - left.mean) ? 1 : 0.5;
  const double share =
      (value * scale - left.mean * scale) / (right.mean * scale - left.mean * scale);
  return LastPosition(left) + (FirstPosition(right) - LastPosition(left)) * share;
}

double TrimmedMean(const TDigest& digest, double low, double high) {
  const double from = std::floor(low * digest.weight());
  const double to = std::max(std::ceil(high * digest.weight()), from + 1);
  // Scaling by a power of two keeps a huge sum finite, and does not change its digits.
  const double largest = std::max(-digest.extremes().min, digest.extremes().max);
  const double scale = std::isfinite(2 * largest * digest.weight()) ? 1 : 0.5 / TDigest::kWeightMax;
  double sum = 0;
  for (const Centroid& centroid : digest.centroids()) {
    const double weight = std::min(centroid.after(), to) - std::max(centroid.before, from);
    if (weight > 0) sum += centroid.mean * scale * weight;
  }
  return sum / (to - from) / scale;
}

}  // namespace slotmesh::node
