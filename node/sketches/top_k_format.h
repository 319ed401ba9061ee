// RedisBloom's stored format of a Top-K sketch. Pure.
//
// The format has no field for TopK::draws(). It is stored in the padding of the heap's first place,
// which Redis keeps and ignores. Any number that Redis leaves there is a valid start.
#ifndef SLOTMESH_NODE_SKETCHES_TOP_K_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_TOP_K_FORMAT_H_

#include "node/records/record_format.h"

namespace slotmesh::node {

RecordFormat TopKFormat();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_TOP_K_FORMAT_H_
