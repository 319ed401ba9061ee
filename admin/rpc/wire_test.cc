#include "admin/rpc/wire.h"

#include <gtest/gtest.h>

#include "admin/view/testing/test_view.h"

namespace slotmesh::admin {
namespace {

TEST(Wire, ANodeOutsideItsOwnMapStillReportsItsMachine) {
  TestView cluster(/*replicas=*/false);
  ClusterView view = cluster.Build();
  EXPECT_FALSE(ToWire(view).has_unlisted_self());
  view.myself = view.own_info.id = TestNode(9);
  view.machines.Set(view.myself, slots::MachineNamed("new"));
  EXPECT_EQ(ToWire(view).unlisted_self().machine(), slots::MachineNamed("new"));
}

}  // namespace
}  // namespace slotmesh::admin
