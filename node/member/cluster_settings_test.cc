#include "node/member/cluster_settings.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

TEST(ClusterSettingsTest, ANodeWhoseHttpPortWouldNotExistAnnouncesNone) {
  Config config;
  config.port = 35535;
  EXPECT_EQ(WhatToAnnounce(config).value().http_port, 65535);
  config.port = 40000;
  const absl::StatusOr<slots::NodeInfo> info = WhatToAnnounce(config);
  ASSERT_TRUE(info.ok()) << info.status();
  EXPECT_EQ(info->http_port, 0);
  EXPECT_EQ(info->bus_port, 50000);
}

TEST(ClusterSettingsTest, ANodeWhoseBusPortWouldNotExistDoesNotStart) {
  Config config;
  config.port = 60000;
  EXPECT_FALSE(WhatToAnnounce(config).ok());
}

TEST(ClusterSettingsTest, PortsForClientsLeaveTheMembersPortsAlone) {
  Config config;
  config.port = 7000;
  config.cluster_announce_client_port = 30001;
  config.cluster_announce_client_tls_port = 30101;
  const slots::NodeInfo info = WhatToAnnounce(config).value();
  EXPECT_EQ(info.port, 7000);
  EXPECT_EQ(info.for_clients, (slots::AnnouncedPorts{30001, 30101}));
}

}  // namespace
}  // namespace slotmesh::node
