#include "slots/machines.h"

#include <gtest/gtest.h>

#include <string>

namespace slotmesh::slots {
namespace {

NodeInfo MemberAt(char id, const std::string& ip) {
  return {.id = NodeId::FromBytes(std::string(20, id)), .ip = ip};
}

TEST(Machines, ANameReplacesTheAddress) {
  const NodeInfo a = MemberAt('a', "10.0.0.1");
  const NodeInfo b = MemberAt('b', "10.0.0.1");
  const NodeInfo c = MemberAt('c', "10.0.0.2");
  Machines machines;
  const Machines copy = machines;
  machines.Set(b.id, MachineNamed("worker"));
  machines.Set(c.id, MachineNamed("worker"));
  EXPECT_NE(machines.Of(a), machines.Of(b));
  EXPECT_EQ(machines.Of(b), machines.Of(c));
  EXPECT_EQ(copy.Of(a), copy.Of(b));
  EXPECT_NE(copy.Of(b), copy.Of(c));

  machines.Set(b.id, MachineNamed(""));
  machines.Set(c.id, MachineNamed("10.0.0.1"));
  EXPECT_EQ(machines.Of(b), machines.Of(a));
  EXPECT_EQ(machines.Of(c), machines.Of(a));
}

}  // namespace
}  // namespace slotmesh::slots
