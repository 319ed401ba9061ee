// Signs requests to S3 with AWS Signature Version 4, in the Authorization header. Pure functions.
//
// Source: Amazon S3 API Reference, "Signature Calculations for the Authorization Header".
#ifndef SLOTMESH_ADMIN_STORE_SIGV4_H_
#define SLOTMESH_ADMIN_STORE_SIGV4_H_

#include <map>
#include <string>
#include <string_view>

#include "absl/time/time.h"
#include "admin/http/http_client.h"
#include "admin/store/s3_credentials.h"

namespace slotmesh::backup {

struct S3Request {
  std::string method;
  std::string path;                               // Not escaped.
  std::map<std::string, std::string> query = {};  // Not escaped.
  std::string_view body = {};
};

// `host` is the value of the Host header. The result borrows the request's body.
admin::HttpClient::Request Sign(const S3Request& request, const std::string& host,
                                const std::string& region, const S3Credentials& credentials,
                                absl::Time now);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_SIGV4_H_
