// Keeps objects in a bucket of S3, or of a service with the same interface.
//
// It repeats a request after a network error, and after the errors that S3 documents as transient.
// It needs no conditional writes and no multipart uploads.
#ifndef SLOTMESH_ADMIN_STORE_S3_STORE_H_
#define SLOTMESH_ADMIN_STORE_S3_STORE_H_

#include <memory>

#include "absl/status/statusor.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

inline constexpr int kS3TriesMax = 6;  // They take about 6 s if each fails at once.

// REQUIRES: IsS3Target(options.target).
absl::StatusOr<std::unique_ptr<ObjectStore>> OpenS3Store(const StoreOptions& options,
                                                         const StoreEnvironment& environment);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_STORE_H_
