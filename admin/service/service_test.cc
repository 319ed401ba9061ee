#include "admin/service/service.h"

#include "admin/rpc/admin.pb.h"
#include "admin/rpc/methods.h"
#include "admin/service/method.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using ::testing::ElementsAre;
using Edit = wire::ChangeConfigRequest::Edit;

std::vector<std::string> RightsForKinds(std::initializer_list<Edit::Kind> kinds) {
  wire::ChangeConfigRequest request;
  for (const Edit::Kind kind : kinds) request.add_edits()->set_kind(kind);
  return *RightsFor("ChangeConfig", request.SerializeAsString());
}

TEST(AdminRights, EveryRpcHasARowThatDecidesThem) {
  for (int i = 0; i < AdminRpcs().method_count(); ++i) {
    const std::string& name = AdminRpcs().method(i)->name();
    const auto row = FindAdminMethod(name);
    ASSERT_TRUE(row.ok()) << name;
    EXPECT_TRUE(!(*row)->rights.empty() || (*row)->more_rights != nullptr) << name;
  }
  EXPECT_TRUE(absl::IsUnimplemented(RightsFor("Other", "").status()));
}

TEST(AdminRights, EachEditNeedsItsOwn) {
  EXPECT_THAT(RightsForKinds({Edit::SET_SETTING, Edit::RESET_SETTING}), ElementsAre("config|set"));
  EXPECT_THAT(RightsForKinds({Edit::DELETE_USER}), ElementsAre("acl|deluser"));
  for (const Edit::Kind kind :
       {Edit::SET_USER, Edit::RESET_USER, Edit::IMPORT_USERS, Edit::CLEAR, Edit::UNKNOWN}) {
    EXPECT_THAT(RightsForKinds({Edit::SET_SETTING, kind}),
                ElementsAre("acl|setuser", "config|set"));
  }
}

TEST(AdminRights, ADryRunNeedsThoseOfItsChange) {
  wire::DryRunRequest request;
  request.set_method("Failover");
  EXPECT_THAT(*RightsFor("DryRun", request.SerializeAsString()), ElementsAre("cluster|failover"));
  for (const char* const no_change : {"DryRun", "Status", "Other"}) {
    request.set_method(no_change);
    EXPECT_THAT(*RightsFor("DryRun", request.SerializeAsString()), ElementsAre("acl|setuser"));
  }
}

TEST(AdminRights, AnEmptyOrMalformedChangeNeedsAnAdministrator) {
  EXPECT_THAT(RightsForKinds({}), ElementsAre("acl|setuser"));
  EXPECT_THAT(*RightsFor("ChangeConfig", "\xff"), ElementsAre("acl|setuser"));
}

}  // namespace
}  // namespace slotmesh::admin
