// The findings of a node outside cluster mode, derived from its INFO. Pure.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "admin/diagnosis/finding.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {

// `min_replicas` is the directive min-replicas-to-write.
std::vector<Finding> CheckStandalone(const std::string& address, const InfoFields& info,
                                     uint64_t min_replicas);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_CHECK_STANDALONE_H_
