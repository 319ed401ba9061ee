// Gives a restore's target what modules have saved besides keys, and the saved requirements of
// `slotmesh modules require`. Calls block.
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_MODULES_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_MODULES_H_

#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/restore/restore_target.h"
#include "admin/restore/saved_keys.h"

namespace slotmesh::admin {

struct ModuleDelivery {
  HostPort primary;
  std::vector<ModuleRecord> records;
};

// FAILED_PRECONDITION if a primary lacks the module of one of these data types. OK if the target
// cannot be asked.
absl::Status CheckModuleTypes(const std::set<std::string>& types, RestoreTarget& target);

// A module's records belong to a shard. So they fit if all shards have saved the same ones, or if
// the target's shards have the same slots. FAILED_PRECONDITION otherwise. REQUIRES: `keys` has made
// a pass. Leaves out the indexes of a search module that the target lacks, with a warning.
absl::StatusOr<std::vector<ModuleDelivery>> PlanModuleRecords(const SavedKeys& keys,
                                                              RestoreTarget& target,
                                                              std::vector<std::string>* warnings);

absl::Status DeliverModuleRecords(const std::vector<ModuleDelivery>& deliveries,
                                  node::ModuleValues::Part part, RestoreTarget& target);

// The requirements that the target meets. An unmet one would stop failovers, so it only adds a
// sentence to *warnings. REQUIRES: the target has a layout.
std::vector<backup::RequiredModule> PlanRequirements(
    const std::vector<backup::RequiredModule>& saved, RestoreTarget& target,
    std::vector<std::string>* warnings);

// A higher version that the target requires already stays.
absl::Status ApplyRequirements(const std::vector<backup::RequiredModule>& modules,
                               RestoreTarget& target);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_MODULES_H_
