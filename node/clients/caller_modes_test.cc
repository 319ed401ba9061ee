#include "node/clients/caller_modes.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(CallerModesTest, AReusedClientHasTheModesOfItsLatestCallerOnly) {
  Client tenant(1, nullptr);
  tenant.single.namespace_name = "shop";
  tenant.single.isolated = tenant.no_touch = true;
  tenant.write_safety = SafetyChoice::kSynced;
  Client heir(0, nullptr);

  InheritModes(ModesOf(tenant), heir);
  EXPECT_EQ(heir.single.tenant(), "shop");
  EXPECT_TRUE(heir.no_touch);
  EXPECT_EQ(heir.write_safety, SafetyChoice::kSynced);

  InheritModes(ModesOf(Client(2, nullptr)), heir);
  EXPECT_EQ(ModesOf(heir), CallerModes());
}

}  // namespace
}  // namespace slotmesh::node
