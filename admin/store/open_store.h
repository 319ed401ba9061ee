// Chooses the kind of store for a repository.
#ifndef SLOTMESH_ADMIN_STORE_OPEN_STORE_H_
#define SLOTMESH_ADMIN_STORE_OPEN_STORE_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

// INVALID_ARGUMENT for a mistyped URL, which would pass for a relative path.
absl::Status CheckTargetForm(const std::string& target);

// Contacts no server yet. INVALID_ARGUMENT for a malformed setting, and for missing credentials.
// All stores of the process share their temporary credentials, so reopening one costs no request.
absl::StatusOr<std::unique_ptr<ObjectStore>> OpenStore(const StoreOptions& options,
                                                       const StoreEnvironment& environment);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_OPEN_STORE_H_
