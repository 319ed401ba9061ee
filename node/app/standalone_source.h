// Gathers the condition of a node outside cluster mode for its console. Engine thread only.
#ifndef SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_
#define SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_

#include "admin/diagnosis/standalone_state.h"
#include "node/app/metrics_source.h"

namespace slotmesh::node {

admin::StandaloneState GatherStandaloneState(const MetricsSources& sources);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_STANDALONE_SOURCE_H_
