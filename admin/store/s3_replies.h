// Reads the listings of S3, and the errors of S3 and STS. Pure functions.
//
// Source: Amazon S3 API Reference, "ListObjectsV2" and "Error responses".
#ifndef SLOTMESH_ADMIN_STORE_S3_REPLIES_H_
#define SLOTMESH_ADMIN_STORE_S3_REPLIES_H_

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

namespace slotmesh::backup {

struct S3Page {
  std::vector<std::string> keys;  // With the common prefixes, which end with a slash.
  std::string next;               // The continuation token. Empty on the last page.
};
// Absent if `xml` is no listing, or is a truncated one without a token.
std::optional<S3Page> ParseListing(std::string_view xml);

struct S3Error {
  std::string code;  // Such as "NoSuchKey".
  std::string message;
  std::string region;  // Of the bucket, if the request was signed for another one.
};
// All fields are empty if `xml` is no error.
S3Error ParseError(std::string_view xml);

// UNAVAILABLE if a retry may succeed, or else FAILED_PRECONDITION. The message is one line. It
// omits `secrets`, because some services quote the request.
absl::Status StatusOfError(int http_status, const S3Error& error,
                           std::initializer_list<std::string_view> secrets);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_REPLIES_H_
