// valkey-bloom's formats of a Bloom filter: that of files, and the argument of BF.LOAD. Pure.
//
// Both have a flag that says whether the seed is random or Valkey's fixed one. The bitmaps contain
// the seed in either case, so slotmesh ignores the flag and calls every seed random.
#ifndef SLOTMESH_NODE_SKETCHES_VALKEY_BLOOM_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_VALKEY_BLOOM_FORMAT_H_

#include <memory>
#include <string_view>

#include "node/records/record_format.h"
#include "node/sketches/bloom_filter.h"

namespace slotmesh::node {

RecordFormat ValkeyBloomFormat();

// Returns null if the argument of BF.LOAD is malformed.
std::unique_ptr<BloomFilter> BloomFromValkeyDump(std::string_view dump);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_VALKEY_BLOOM_FORMAT_H_
