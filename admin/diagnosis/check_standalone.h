// The findings of a node outside cluster mode. Pure.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_

#include <vector>

#include "admin/diagnosis/finding.h"
#include "admin/diagnosis/standalone_state.h"

namespace slotmesh::admin {

std::vector<Finding> CheckStandalone(const StandaloneState& node);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_
