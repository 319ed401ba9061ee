// Gives a restore's target the users, settings, whole databases and function libraries of the saved
// data. Calls block.
#ifndef SLOTMESH_ADMIN_RESTORE_RESTORE_CONFIG_H_
#define SLOTMESH_ADMIN_RESTORE_RESTORE_CONFIG_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/import/library_copy.h"
#include "admin/repository/records.h"
#include "admin/restore/restore_target.h"
#include "admin/restore/saved_keys.h"

namespace slotmesh::admin {

struct ConfigPlan {
  backup::ClusterRecord changes;
  // The users and settings for which the target has other values of its own, which stay.
  std::vector<std::string> kept;
};

// With `replace`, nothing is kept. REQUIRES: the target has a layout.
absl::StatusOr<ConfigPlan> PlanConfig(const backup::ClusterRecord& saved, bool replace,
                                      RestoreTarget& target);
// Removes from *settings those that would evict the restored keys: a maxmemory below what a primary
// holds, and a maxmemory-policy if a primary is above the limit that stays. Returns a sentence for
// each. Call after the last key.
std::vector<std::string> DropEvictingSettings(RestoreTarget& target,
                                              std::map<std::string, std::string>* settings);
// It may end the tool's own login, so it is a restore's last step. Adds to *warnings the
// members that have not applied the change, and the cluster's own warnings.
absl::Status ApplyConfig(const backup::ClusterRecord& changes, RestoreTarget& target,
                         std::vector<std::string>* warnings);

// Creates the `databases` that the target lacks, and the `namespaces` that have none. A user's new
// databases share a shard if they did so before, because MOVE, SWAPDB and scripts need that.
absl::Status CreateDatabases(const std::vector<SavedDatabase>& databases,
                             const std::vector<slots::UserNamespace>& namespaces,
                             RestoreTarget& target);

// REQUIRES for both: the target takes whole databases if a library is a tenant's.
// Fails if the target has other code for one of the libraries. Changes nothing.
absl::Status CheckLibraries(const LibraryTexts& libraries, RestoreTarget& target);
absl::Status LoadLibraries(const LibraryTexts& libraries, bool replace, RestoreTarget& target);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_RESTORE_CONFIG_H_
