// Reads the XML of S3's replies. Pure functions.
//
// Source: Amazon S3 API Reference, "ListObjectsV2" and "Error responses".
#ifndef SLOTMESH_ADMIN_STORE_S3_REPLIES_H_
#define SLOTMESH_ADMIN_STORE_S3_REPLIES_H_

#include <optional>
#include <string>
#include <vector>

namespace slotmesh::backup {

struct S3Page {
  std::vector<std::string> keys;  // With the common prefixes, which end with a slash.
  std::string next;               // The continuation token. Empty on the last page.
};
// Absent if `xml` is no listing, or is a truncated one without a token.
std::optional<S3Page> ParseListing(const std::string& xml);

struct S3Error {
  std::string code;  // Such as "NoSuchKey".
  std::string message;
};
// Both fields are empty if `xml` is no error of S3.
S3Error ParseError(const std::string& xml);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_S3_REPLIES_H_
