// Finds the access key for S3. No error quotes a line of the file.
#ifndef SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_
#define SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

struct S3Credentials {
  std::string id;
  std::string secret;
  std::string token;  // Only temporary credentials have one.
};

// Accepts the credentials file of AWS, and lines such as "export AWS_ACCESS_KEY_ID=...". Lines
// before the first section count for every profile. An error's message is the cause alone.
absl::StatusOr<S3Credentials> ParseCredentials(std::string_view text, std::string_view profile);

// Uses the first that exists: `file`, the variables of AWS, and the default file of AWS.
absl::StatusOr<S3Credentials> FindCredentials(const std::string& file,
                                              const StoreEnvironment& environment);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_
