#include "admin/view/member_name.h"

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class MemberNameTest : public testing::Test {
 protected:
  // The id of the member, or the error.
  std::string Find(const std::string& name) {
    const auto index = FindNamed(members_, name, [this](const std::string& host) {
      resolved_.push_back(host);
      if (host == "alias.example") return std::vector<std::string>{"192.0.2.9", "192.0.2.2"};
      return std::vector<std::string>();
    });
    return index.ok() ? members_[*index].id : index.status().ToString();
  }

  std::vector<MemberNames> members_ = {
      {.id = "aaaa01", .shard = "ffff01", .ip = "127.0.0.1", .port = 7000},
      {.id = "aaaa02", .ip = "192.0.2.2", .hostname = "db.example", .port = 7001, .tls_port = 8001},
      {.id = "bbbb03", .ip = "2001:db8::3", .tls_port = 7002},
  };
  std::vector<std::string> resolved_;
};

TEST_F(MemberNameTest, EveryFormFindsTheMemberWithoutTheResolver) {
  for (const char* name : {"aaaa01", "ffff01", "7000", "127.0.0.1:7000", "localhost:7000"}) {
    EXPECT_EQ(Find(name), "aaaa01") << name;
  }
  for (const char* name : {"7001", "8001", "192.0.2.2", "192.0.2.2:8001", "db.example",
                           "DB.example:7001", "db.example:8001"}) {
    EXPECT_EQ(Find(name), "aaaa02") << name;
  }
  for (const char* name : {"bbbb", "BBBB0", "7002", "[2001:db8::3]:7002", "[2001:db8:0::03]:7002",
                           "[2001:db8::3]", "2001:db8::3"}) {
    EXPECT_EQ(Find(name), "bbbb03") << name;
  }
  EXPECT_THAT(resolved_, testing::IsEmpty());
}

TEST_F(MemberNameTest, OtherHostNamesAreResolved) {
  EXPECT_EQ(Find("alias.example:7001"), "aaaa02");
  EXPECT_EQ(Find("alias.example"), "aaaa02");
  EXPECT_THAT(Find("alias.example:7000"), HasSubstr("NOT_FOUND"));
}

TEST_F(MemberNameTest, MistypedIdIsNotResolved) {
  EXPECT_THAT(Find("123456"), HasSubstr("NOT_FOUND"));
  EXPECT_THAT(resolved_, testing::IsEmpty());
}

TEST_F(MemberNameTest, PartlyRightNamesFindNobody) {
  for (const char* name : {"", "bbb", "ffff", "0", ":7000", "127.0.0.1:", "127.0.0.1:0", "[]",
                           "127.0.0.1:7001", "localhost:7001", "db.example:7000", "7003"}) {
    EXPECT_THAT(Find(name), HasSubstr(absl::StrCat("NOT_FOUND: no member is called ", name)));
  }
}

TEST_F(MemberNameTest, NameOfSeveralMembersIsRefusedWithTheirIds) {
  const auto names = [](const char* first, const char* second) {
    return AllOf(HasSubstr("INVALID_ARGUMENT"), HasSubstr(first), HasSubstr(second));
  };
  EXPECT_THAT(Find("aaaa"), names("aaaa01", "aaaa02"));
  // A new node has the address of a lost one, and an id that starts like another member's port.
  members_.push_back({.id = "7002cc", .ip = "127.0.0.1", .port = 7000});
  EXPECT_THAT(Find("127.0.0.1:7000"), names("aaaa01", "7002cc"));
  EXPECT_THAT(Find("localhost"), names("aaaa01", "7002cc"));
  EXPECT_THAT(Find("7002"), names("bbbb03", "7002cc"));
  EXPECT_EQ(Find("7002c"), "7002cc");
}

}  // namespace
}  // namespace slotmesh::admin
