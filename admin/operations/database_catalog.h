// Creates, limits, isolates and deletes whole databases, and keeps the records of their users.
//
// Each call blocks until the ledger has decided. Borrows `control`.
#ifndef SLOTMESH_ADMIN_OPERATIONS_DATABASE_CATALOG_H_
#define SLOTMESH_ADMIN_OPERATIONS_DATABASE_CATALOG_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "admin/operations/operation.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

class DatabaseCatalog {
 public:
  explicit DatabaseCatalog(ClusterControl& control) : control_(control) {}

  // `on` names a member of the shard that gets the database. Empty: the shard with the least load.
  absl::Status CreateDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                              const std::string& on, bool isolated = false);
  // Ends a user's isolation. A user without databases then also sees the shared ones.
  absl::Status ShareDatabases(const std::string& user);
  // An absent argument keeps its value. With `isolated`, it also isolates the user.
  absl::Status LimitDatabase(const slots::DatabaseName& name, std::optional<uint64_t> maxmemory,
                             const std::optional<std::string>& policy, bool isolated,
                             const OperationEnvironment& environment);
  // The user does not see the shared databases afterwards, even if this was its last one.
  absl::Status DeleteDatabase(const slots::DatabaseName& name);

 private:
  // Gives the user of this database its own channels, scripts, libraries and tracking.
  absl::Status IsolateUser(const slots::DatabaseName& name);
  // Records the namespace of the database's user, if that has no other database.
  absl::Status KeepNamespaceIfLast(const slots::WholeDatabase& database);

  ClusterControl& control_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_OPERATIONS_DATABASE_CATALOG_H_
