// RedisBloom's formats of a cuckoo filter: that of files, and the header of CF.SCANDUMP. Pure.
#ifndef SLOTMESH_NODE_SKETCHES_CUCKOO_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_CUCKOO_FORMAT_H_

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/records/record_format.h"
#include "node/sketches/cuckoo_filter.h"

namespace slotmesh::node {

RecordFormat CuckooFormat();

std::string ChunkHeaderOf(const CuckooFilter& filter);
// Returns a filter whose slots are all free, or InvalidArgument for a malformed header.
absl::StatusOr<std::unique_ptr<CuckooFilter>> CuckooFromChunkHeader(std::string_view header,
                                                                    AdmitBytes admit);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_CUCKOO_FORMAT_H_
