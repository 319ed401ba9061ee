#include "node/cluster/shared/login_gate.h"

#include <random>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(LoginGateTest, Safety56ANodeThatStartsWithoutTheLatestChangeLocksAtOnce) {
  LoginGate gate;
  EXPECT_TRUE(gate.Step({.config = {.behind = true, .awaited = true}}).locked);
  EXPECT_FALSE(gate.Step({.config = {}}).locked);
}

TEST(LoginGateTest, Safety56AJoinerLocksIfItsFetchTakesLong) {
  LoginGate gate;
  const ConfigState joined{.behind = true, .missing = true, .awaited = true};
  EXPECT_FALSE(gate.Step({.config = {}, .has_map = true}).locked);
  EXPECT_FALSE(gate.Step({.config = joined, .now_ns = 1}).locked);
  EXPECT_TRUE(gate.Step({.config = joined, .now_ns = 1 + LoginGate::kGraceNanos}).locked);
}

TEST(LoginGateTest, Safety56ANoticeLocksUntilTheNodeServesACluster) {
  LoginGate gate;
  gate.OnPasswordNotice();
  EXPECT_TRUE(gate.Step({.config = {}, .has_map = true}).locked);
  EXPECT_TRUE(gate.Step({.config = {.behind = true, .awaited = true}, .formed = true}).locked);
  EXPECT_FALSE(gate.Step({.config = {}, .has_map = true, .formed = true}).locked);
  gate.OnPasswordNotice();
  EXPECT_FALSE(gate.Step({.config = {}, .has_map = true, .formed = true}).locked);
}

TEST(LoginGateTest, LoginsAreProvisionalUpToTheFirstCurrentStateOfEachLog) {
  std::mt19937_64 random(1);
  LoginGate gate;
  for (int log = 0; log < 2; ++log) {
    const ConfigState config{.as_of = {.log = slots::LogId::Random(random)}};
    EXPECT_TRUE(gate.Step({.config = config}).provisional);
    EXPECT_TRUE(gate.Step({.config = config, .has_map = true}).provisional);
    EXPECT_FALSE(gate.Step({.config = config, .has_map = true}).provisional);
  }
}

}  // namespace
}  // namespace slotmesh::node
