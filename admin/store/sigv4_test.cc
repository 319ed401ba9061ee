#include "admin/store/sigv4.h"

#include <string>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

// The example "GET Bucket (List Objects)" of the S3 API Reference.
TEST(Sigv4Test, GivesTheSignatureOfTheReference) {
  const admin::HttpCall request =
      Sign({.url = {.authority = "examplebucket.s3.amazonaws.com",
                    .query = admin::EncodedParameters({{"prefix", "J"}, {"max-keys", "2"}})}},
           "s3", "us-east-1", {"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"},
           absl::FromUnixSeconds(1369353600));
  std::string headers;
  for (const auto& [name, value] : request.headers) headers += value + "\n";
  EXPECT_NE(
      headers.find("Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7\n"),
      std::string::npos)
      << headers;
}

}  // namespace
}  // namespace slotmesh::backup
