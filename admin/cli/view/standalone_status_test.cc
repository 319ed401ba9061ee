#include "admin/cli/view/standalone_status.h"

#include <string>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// Each finding as its state, with "!" for an error.
std::string StandaloneStates(const std::string& info, uint64_t min_replicas = 0) {
  std::string states;
  const wire::ClusterStatus status = StandaloneStatus({"h", 1}, info, min_replicas);
  for (const wire::Finding& finding : status.findings()) {
    states += finding.state() + (finding.severity() == wire::Finding::ERROR ? "!" : "");
  }
  return states;
}

TEST(StandaloneStatusTest, AHealthyNodeHasItsNumbersAndNoFindings) {
  const wire::ClusterStatus status = StandaloneStatus(
      {"h", 1}, "# A\r\nrole:master\r\ndb0:keys=2,expires=1\r\ndb7:keys=30,expires=0\r\n", 0);
  EXPECT_EQ(status.state(), "ok");
  EXPECT_EQ(status.nodes(0).keys(), 32u);
  EXPECT_EQ(status.nodes(0).role(), "primary");
  EXPECT_TRUE(status.findings().empty());
}

TEST(StandaloneStatusTest, FaultsHaveTheStatesOfACluster) {
  EXPECT_EQ(StandaloneStates("loading:1"), "loading!");
  EXPECT_EQ(StandaloneStates("aof_last_write_status:err"), "save-failing!");
  EXPECT_EQ(StandaloneStates("master_link_status:down"), "replica-link-down");
  EXPECT_EQ(StandaloneStates("full_syncs_in_a_row:2"), "");
  EXPECT_EQ(StandaloneStates("full_syncs_in_a_row:3"), "full-syncs-repeat");
  EXPECT_EQ(StandaloneStates("replicas_lag_seconds:9"), "");
  EXPECT_EQ(StandaloneStates("replicas_lag_seconds:10"), "replica-lagging");
  EXPECT_EQ(StandaloneStates("role:master\r\nmin_slaves_good_slaves:1", 2), "too-few-copies!");
  EXPECT_EQ(StandaloneStates("role:master\r\nmin_slaves_good_slaves:2", 2), "");
  const std::string certificate = "tls_server_cert_serial:1\r\ntls_server_cert_expires_in_seconds:";
  EXPECT_EQ(StandaloneStates(certificate + "0"), "certificate-expired!");
  EXPECT_EQ(StandaloneStates(certificate + "60"), "certificate-expiring");
  EXPECT_EQ(StandaloneStates(certificate + "99999999"), "");
}

TEST(StandaloneStatusTest, OnlyANodeThatCannotEvictIsFull) {
  const std::string node = "role:master\r\nmaxmemory:1000\r\nmaxmemory_policy:";
  EXPECT_EQ(StandaloneStates(node + "noeviction\r\nused_memory:800"), "");
  EXPECT_EQ(StandaloneStates(node + "noeviction\r\nused_memory:950"), "memory-full");
  EXPECT_EQ(StandaloneStates(node + "noeviction\r\nused_memory:1001"), "memory-full!");
  EXPECT_EQ(StandaloneStates(node + "allkeys-lru\r\nused_memory:1001"), "");
  EXPECT_EQ(StandaloneStates(
                node + "volatile-lru\r\nused_memory:1001\r\ncurrent_eviction_exceeded_time:5000"),
            "memory-full!");
}

}  // namespace
}  // namespace slotmesh::admin
