// Keeps objects in a bucket of S3, or of a service with the same interface.
//
// It needs no conditional writes and no multipart uploads.
#ifndef SLOTMESH_ADMIN_STORE_S3_STORE_H_
#define SLOTMESH_ADMIN_STORE_S3_STORE_H_

#include <memory>

#include "absl/status/statusor.h"
#include "admin/http/http_call.h"
#include "admin/store/aws_settings.h"
#include "admin/store/credential_cache.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

// Sends nothing yet. `cache` outlives the store. REQUIRES: IsS3Target(settings.options().target).
absl::StatusOr<std::unique_ptr<ObjectStore>> OpenS3Store(const AwsSettings& settings,
                                                         CredentialCache& cache,
                                                         const admin::HttpSend& send,
                                                         const StoreEnvironment& environment);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_STORE_H_
