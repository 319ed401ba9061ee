// Gives a restore's destination the saved requirements of `slotmesh modules require`. Calls block.
#ifndef SLOTMESH_ADMIN_RESTORE_MODULE_REQUIREMENTS_H_
#define SLOTMESH_ADMIN_RESTORE_MODULE_REQUIREMENTS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "admin/repository/records.h"
#include "admin/restore/restore_target.h"

namespace slotmesh::admin {

// The requirements that the destination meets. An unmet one would stop failovers, so it only adds a
// sentence to *warnings. REQUIRES: the destination has a layout.
std::vector<backup::RequiredModule> PlanRequirements(
    const std::vector<backup::RequiredModule>& saved, const RestoreTarget& destination,
    std::vector<std::string>* warnings);

// A higher version that the destination requires already stays.
absl::Status ApplyRequirements(const std::vector<backup::RequiredModule>& modules,
                               RestoreTarget& destination);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_MODULE_REQUIREMENTS_H_
