#include "admin/store/aws_file.h"

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(AwsFileTest, ReadsKeysAsPeopleSaveThem) {
  for (const char* const text :
       {"[other]\naws_access_key_id=x\n[default]\naws_access_key_id = id\n"
        "aws_secret_access_key = #a=b\n",
        "\xEF\xBB\xBF[default]\r\n# A comment.\r\naws_access_key_id=id\r\n"
        "aws_secret_access_key=#a=b",
        "[ profile\tdefault ] ; ours\n  AWS_Access_Key_Id:\xC2\xA0id # new\n"
        "  aws_secret_access_key\t=\t#a=b \n",
        "export AWS_ACCESS_KEY_ID=\"id\"\nexport AWS_SECRET_ACCESS_KEY='#a=b'\n"}) {
    EXPECT_EQ(AwsFile::Parse(text).KeysOf("default"), (S3Credentials{"id", "#a=b"})) << text;
  }
}

TEST(AwsFileTest, ANestedPropertyHidesNoOtherAndACommandKeepsItsQuotes) {
  const AwsSection section = AwsFile::Parse(
                                 "[profile a]\nregion = outer\ns3 = # tuned\n  region = inner\n"
                                 "credential_process = \"/a b\" \"c ;d\"\n")
                                 .Section("a");
  EXPECT_EQ(section.Get("region"), "outer");
  EXPECT_EQ(section.Get("s3.region"), "inner");
  EXPECT_EQ(section.Get("credential_process"), "\"/a b\" \"c ;d\"");
}

}  // namespace
}  // namespace slotmesh::backup
