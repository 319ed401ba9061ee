#include "node/load/client_reports.h"

#include <string>
#include <tuple>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/client_limit.h"

namespace slotmesh::node {
namespace {

TEST(ReportClients, FillsTheFieldsAndCutsLongTexts) {
  TestEngine node({.cluster = false});
  Client client(7, nullptr);
  client.address = "/run/a b.sock:0";
  client.name = "a=b";
  client.lib_name = std::string(admin::kReportedTextBytesMax + 1, 'x');
  client.created_ms = node.engine().now_ms - 3999;
  client.last_interaction_ms = node.engine().now_ms + 5000;  // The clock was set back.
  client.commands = 9;
  ClientTable clients;
  clients.Add(client);
  const admin::ClientLoad row =
      ReportClients(node.engine(), clients, {ClientOrder::kAge}, 1).rows.at(0);
  EXPECT_EQ(std::tie(row.id, row.age_seconds, row.idle_seconds, row.commands),
            std::tuple(7U, 3U, 0U, 9U));
  EXPECT_EQ(std::tie(row.address, row.name, row.flags, row.command),
            std::tuple("/run/a b.sock:0", "a=b", "N", ""));
  EXPECT_EQ(row.library.size(), admin::kReportedTextBytesMax);
  EXPECT_EQ(row.memory_bytes, ClientMemory(client, 0));
}

}  // namespace
}  // namespace slotmesh::node
