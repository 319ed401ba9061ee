// What a t-digest tells about its observations. Pure. REQUIRES: the digest is not empty.
//
// The observation of rank r covers the positions from r to r + 1. A centroid of weight 1 is such an
// observation. A heavier one has its mean at its middle position, and values between centroids are
// interpolated linearly.
#ifndef SLOTMESH_NODE_SKETCHES_T_DIGEST_ESTIMATES_H_
#define SLOTMESH_NODE_SKETCHES_T_DIGEST_ESTIMATES_H_

#include "node/sketches/t_digest.h"

namespace slotmesh::node {

// REQUIRES: 0 <= position <= digest.weight().
double ValueAtPosition(const TDigest& digest, double position);
// The weight below the value, plus half of the weight that equals it.
double PositionOfValue(const TDigest& digest, double value);
// The mean of the observations between two quantiles. REQUIRES: 0 <= low < high <= 1.
double TrimmedMean(const TDigest& digest, double low, double high);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_T_DIGEST_ESTIMATES_H_
