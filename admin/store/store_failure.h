// Tells an unavailable store from an unavailable node, whose errors have the same code.
//
// The mark is a payload. A status that is rebuilt from code and message loses it.
#ifndef SLOTMESH_ADMIN_STORE_STORE_FAILURE_H_
#define SLOTMESH_ADMIN_STORE_STORE_FAILURE_H_

#include <memory>

#include "absl/status/status.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

// Returns a store that forwards each call, and marks each UNAVAILABLE.
std::unique_ptr<ObjectStore> WithMarkedFailures(std::unique_ptr<ObjectStore> store);

bool IsStoreFailure(const absl::Status& status);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_STORE_FAILURE_H_
