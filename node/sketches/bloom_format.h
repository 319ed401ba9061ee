// RedisBloom's formats of a Bloom filter: that of files, and the header of BF.SCANDUMP. Pure.
//
// Filters from before RedisBloom 2.0, which have 32-bit hashes, are refused.
#ifndef SLOTMESH_NODE_SKETCHES_BLOOM_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_BLOOM_FORMAT_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/records/record_format.h"
#include "node/sketches/bloom_filter.h"

namespace slotmesh::node {

RecordFormat RedisBloomFormat();

// REQUIRES: !filter.of_valkey().
std::string ChunkHeaderOf(const BloomFilter& filter);
// Returns a filter whose bits are all 0, or InvalidArgument for a malformed header.
absl::StatusOr<std::unique_ptr<BloomFilter>> BloomFromChunkHeader(std::string_view header,
                                                                  AdmitBytes admit);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_BLOOM_FORMAT_H_
