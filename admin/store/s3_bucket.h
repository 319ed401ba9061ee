// Derives from the settings where a bucket is, and what its uploads must say. A pure function.
#ifndef SLOTMESH_ADMIN_STORE_S3_BUCKET_H_
#define SLOTMESH_ADMIN_STORE_S3_BUCKET_H_

#include <string>

#include "absl/status/statusor.h"
#include "admin/http/http_call.h"
#include "admin/store/aws_settings.h"

namespace slotmesh::backup {

struct S3Bucket {
  std::string name;
  std::string prefix;  // Of the repository's keys. Empty, or ends with a slash.
  std::string region;
  admin::Url url;                 // Without a final slash.
  admin::HttpHeaders encryption;  // For PUT. S3 refuses them in a GET.
};

// An empty `region` is the default one. INVALID_ARGUMENT names a malformed setting.
absl::StatusOr<S3Bucket> FindBucket(const AwsSettings& settings, const std::string& region);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_BUCKET_H_
