#include "node/app/http_probes.h"

#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/script_run.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct RoleWithDownReason : StandaloneRole {
  std::string_view DownReason() const override { return reason; }
  std::string_view reason;
};

class HttpProbesTest : public testing::Test {
 protected:
  HttpProbesTest() { engine_.role = &role_; }

  static std::string Text(const admin::HttpResponse& response) {
    return StrCat(response.status, " ", response.body);
  }
  std::string Health() {
    return Text(HealthProbe(engine_, [this] { return findings_; }));
  }
  std::string Readiness() {
    return Text(ReadinessProbe(engine_, [this] { return why_not_ready_; }));
  }

  RoleWithDownReason role_;
  TestEngine test_engine_{{}};
  Engine& engine_ = test_engine_.engine();
  std::vector<admin::Finding> findings_;
  std::string_view why_not_ready_;
};

TEST_F(HttpProbesTest, ANodeThatServesIsHealthyDespiteFindings) {
  EXPECT_EQ(Health(), "200 ok\n");
  findings_ = {
      {.severity = admin::Finding::Severity::kError, .state = admin::ClusterCondition::kNodeDown}};
  EXPECT_EQ(Health(), "200 degraded\nnode-down\n");
}

TEST_F(HttpProbesTest, ANodeWhoseClusterIsDownIsUnhealthy) {
  role_.reason = "7 slots are not assigned";
  EXPECT_EQ(Health(), "503 7 slots are not assigned\n");
}

TEST_F(HttpProbesTest, ReadinessDoesNotDependOnHealth) {
  role_.reason = "7 slots are not assigned";
  EXPECT_EQ(Readiness(), "200 ready\n");
  role_.reason = "";
  why_not_ready_ = "syncing";
  EXPECT_EQ(Readiness(), "503 syncing\n");
  EXPECT_EQ(Health(), "200 ok\n");
}

TEST_F(HttpProbesTest, LoadingAndThenAScriptPrecedeTheClustersReasons) {
  role_.reason = why_not_ready_ = "no majority";
  ScriptRun script;
  engine_.script = &script;
  EXPECT_EQ(Health(), "503 busy\n");
  EXPECT_EQ(Readiness(), "503 busy\n");
  engine_.loading.active = true;
  EXPECT_EQ(Health(), "503 loading\n");
  EXPECT_EQ(Readiness(), "503 loading\n");
}

TEST_F(HttpProbesTest, AnEngineIsStuckAfterFiveSilentNodeTimeouts) {
  EnginePulse pulse(engine_.clock);
  pulse.Beat(engine_.config);
  test_engine_.AdvanceMillis(5 * engine_.config.cluster_node_timeout - 1);
  EXPECT_EQ(Text(LivenessProbe(pulse)), "200 alive\n");
  test_engine_.AdvanceMillis(1);
  EXPECT_EQ(Text(LivenessProbe(pulse)), "503 the engine is stuck\n");
}

}  // namespace
}  // namespace slotmesh::node
