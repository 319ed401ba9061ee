// RedisBloom's stored format of a t-digest. Pure.
//
// The header counts unmerged observations, but the format has no place for them.
#ifndef SLOTMESH_NODE_SKETCHES_T_DIGEST_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_T_DIGEST_FORMAT_H_

#include "node/records/record_format.h"

namespace slotmesh::node {

RecordFormat TDigestFormat();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_T_DIGEST_FORMAT_H_
