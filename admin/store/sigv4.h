// Signs requests with AWS Signature Version 4, in the Authorization header. A pure function.
//
// Source: Amazon S3 API Reference, "Signature Calculations for the Authorization Header".
#ifndef SLOTMESH_ADMIN_STORE_SIGV4_H_
#define SLOTMESH_ADMIN_STORE_SIGV4_H_

#include <string>

#include "absl/time/time.h"
#include "admin/http/http_call.h"
#include "admin/store/s3_credentials.h"

namespace slotmesh::backup {

// The signature covers the body and all headers of `call`. `service` is "s3" or "sts".
// REQUIRES: the query comes from EncodedParameters().
admin::HttpCall Sign(admin::HttpCall call, const std::string& service, const std::string& region,
                     const S3Credentials& credentials, absl::Time now);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_SIGV4_H_
