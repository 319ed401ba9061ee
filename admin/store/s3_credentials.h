// An access key of AWS, and the documents in which services and programs deliver one.
//
// No error quotes a document. Pure functions.
#ifndef SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_
#define SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::backup {

struct S3Credentials {
  bool complete() const { return !id.empty() && !secret.empty(); }

  std::string id;
  std::string secret;
  std::string token = {};  // Only temporary credentials have one.
  absl::Time expiry = absl::InfiniteFuture();

  friend bool operator==(const S3Credentials&, const S3Credentials&) = default;
};

// Reads the output of a credential process, or the reply of a container's or an instance's service.
absl::StatusOr<S3Credentials> CredentialsFromJson(std::string_view json);
// Reads a reply of STS.
absl::StatusOr<S3Credentials> CredentialsFromXml(std::string_view xml);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_CREDENTIALS_H_
