// RedisBloom's stored format of a Count-Min sketch. Pure.
#ifndef SLOTMESH_NODE_SKETCHES_COUNT_MIN_FORMAT_H_
#define SLOTMESH_NODE_SKETCHES_COUNT_MIN_FORMAT_H_

#include "node/records/record_format.h"

namespace slotmesh::node {

RecordFormat CountMinFormat();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_COUNT_MIN_FORMAT_H_
