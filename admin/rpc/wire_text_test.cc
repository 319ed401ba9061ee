#include "admin/rpc/wire_text.h"

#include "admin/rpc/admin.pb.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(WireTextTest, NestedAndRepeatedStringsBecomeParsable) {
  wire::LibrariesReply reply;
  wire::Library& library = *reply.add_libraries();
  library.set_problem("caf\xe9");
  library.add_functions("fine");
  library.add_functions("\xff");
  EXPECT_TRUE(MakeStringsValid(&reply));
  wire::LibrariesReply parsed;
  ASSERT_TRUE(parsed.ParseFromString(reply.SerializeAsString()));
  EXPECT_EQ(parsed.libraries(0).problem(), R"(caf\xe9)");
  EXPECT_EQ(parsed.libraries(0).functions(1), R"(\xff)");
  EXPECT_FALSE(MakeStringsValid(&parsed));
}

TEST(WireTextTest, FieldsOfBytesStay) {
  wire::LoadLibraryRequest request;
  request.set_text("\xff");
  EXPECT_FALSE(MakeStringsValid(&request));
  EXPECT_EQ(request.text(), "\xff");
}

}  // namespace
}  // namespace slotmesh::admin
