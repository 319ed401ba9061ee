#include "node/member/events/event_text.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

std::string AuditText(std::string_view name, Args args) {
  return DescribeAuditedCommand(name, args, 3).value_or(AuditedRequest()).text;
}

TEST(DescribeAuditedCommand, ShowsNamesAndNoSecrets) {
  EXPECT_EQ(AuditText("config|set", {"c", "s", "hz", "5", "MasterAuth", "pw", "mod.key", "pw"}),
            "CONFIG SET hz 5 MasterAuth (redacted) mod.key (redacted)");
  EXPECT_EQ(AuditText("acl|setuser", {"a", "s", "ann", ">pw"}), "ACL SETUSER ann ...");
  EXPECT_EQ(AuditText("acl|setuser", {"a", "s", ">pw"}), "ACL SETUSER (redacted)");
  EXPECT_EQ(AuditText("module|loadex", {"m", "l", "a.so", "ARGS", "pw"}), "MODULE LOADEX a.so ...");
  EXPECT_EQ(AuditText("function|load", {"f", "l", "#!lua name=lib\npw"}), "FUNCTION LOAD lib");
  EXPECT_EQ(AuditText("function|restore", {"f", "r", "pw"}), "FUNCTION RESTORE");
  EXPECT_EQ(AuditText("flushdb", {"renamed"}), "FLUSHDB of database 3");
  EXPECT_EQ(AuditText("cluster|migration", {"c", "m", "STATUS", "ALL"}), "");
}

TEST(EventText, AnyTextFitsIntoTheEncoding) {
  const admin::EventHistory history{
      .events = {{.text = EventText(std::string(5000, '\n')), .sequence = 1}}};
  EXPECT_EQ(admin::DecodeEvents(admin::EncodeEvents(history)), history);
}

}  // namespace
}  // namespace slotmesh::node
