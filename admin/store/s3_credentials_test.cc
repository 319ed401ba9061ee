#include "admin/store/s3_credentials.h"

#include <string>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(S3CredentialsTest, ReadsFilesAsPeopleSaveThem) {
  for (const char* const text :
       {"[other]\naws_access_key_id=x\naws_secret_access_key=y\n[default]\naws_access_key_id = "
        "id\naws_secret_access_key = a=b\n",
        "\xEF\xBB\xBF[default]\r\n# A "
        "comment.\r\naws_access_key_id=id\r\naws_secret_access_key=a=b",
        "export AWS_ACCESS_KEY_ID=\"id\"\nexport AWS_SECRET_ACCESS_KEY='a=b'\n"}) {
    const absl::StatusOr<S3Credentials> read = ParseCredentials(text, "default");
    ASSERT_TRUE(read.ok()) << text << read.status();
    EXPECT_EQ(read->id + " " + read->secret, "id a=b");
  }
}

TEST(S3CredentialsTest, AnErrorQuotesNoSecret) {
  const absl::Status error =
      ParseCredentials("aws_secret_access_key = hidden\n", "default").status();
  ASSERT_FALSE(error.ok());
  EXPECT_EQ(error.message().find("hidden"), std::string::npos);
}

}  // namespace
}  // namespace slotmesh::backup
