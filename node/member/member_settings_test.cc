#include "node/member/member_settings.h"

#include <gtest/gtest.h>

#include <vector>

#include "node/commands/testing/test_engine.h"
#include "node/engine/access_control.h"

namespace slotmesh::node {
namespace {

admin::MemberSettings::User DigestsOf(const std::vector<std::string_view>& rules,
                                      std::string_view secret) {
  TestEngine node(TestEngine::Options{});
  EXPECT_TRUE(node.engine().access.SetUser("app", rules).ok());
  return GatherMemberSettings(ConfigStore(), node.engine().access, secret).users.at(0);
}

TEST(MemberSettings, EveryComparedDirectiveExists) {
  TestEngine node(TestEngine::Options{});
  const auto settings = GatherMemberSettings(ConfigStore(), node.engine().access, "");
  ASSERT_FALSE(settings.directives.empty());
  for (const auto& directive : settings.directives) {
    EXPECT_NE(FindDirective(directive.name), nullptr) << directive.name;
  }
}

TEST(MemberSettings, TheOrderOfRulesAndPasswordsDoesNotCount) {
  const auto one = DigestsOf({"on", ">a", ">b", "~x", "~y"}, "secret");
  const auto other = DigestsOf({">b", ">a", "~y", "~x", "on"}, "secret");
  EXPECT_EQ(one.rules, other.rules);
  EXPECT_EQ(one.passwords, other.passwords);
  EXPECT_NE(one.rules, DigestsOf({"on", ">a", ">b", "~x"}, "secret").rules);
}

TEST(MemberSettings, APasswordAffectsOnlyADigestThatNeedsTheSecret) {
  const auto user = DigestsOf({">a"}, "secret");
  EXPECT_EQ(user.rules, DigestsOf({">b"}, "secret").rules);
  EXPECT_NE(user.passwords, DigestsOf({">b"}, "secret").passwords);
  EXPECT_NE(user.passwords, DigestsOf({">a"}, "another").passwords);
  EXPECT_EQ(DigestsOf({">a"}, "").passwords, 0u);
}

}  // namespace
}  // namespace slotmesh::node
