#include "node/cluster/driver/nodes_conf_text.h"

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

template <typename Id = slots::NodeId>
Id IdOf(char digit) {
  return *Id::FromHex(std::string(40, digit));
}

// Writes out the ids, which the tests abbreviate as <1>.
std::string WithIds(std::string text) {
  for (const char digit : std::string_view("123ab")) {
    absl::StrReplaceAll({{std::string{'<', digit, '>'}, std::string(40, digit)}}, &text);
  }
  return text;
}

// Node 1 is a primary, node 2 its replica, and node 3 an arbiter.
std::shared_ptr<const slots::SlotMap> ExampleMap() {
  slots::SlotMapData data{.current_epoch = 7};
  const auto shard = IdOf<slots::ShardId>('a');
  data.nodes = {
      {.id = IdOf('1'), .shard = shard, .ip = "10.0.0.1", .port = 1, .bus_port = 2},
      {.id = IdOf('2'),
       .shard = shard,
       .ip = "fd00::2",
       .hostname = "db-2",
       .port = 7000,
       .tls_port = 7443,
       .bus_port = 17000,
       .zone = "z1",
       .labels = {.human_name = "blue", .client_ipv4 = "192.0.2.2", .no_failover = true}},
      {.id = IdOf('3'), .ip = "10.0.0.3", .bus_port = 4, .zone = "a b,c", .arbiter = true}};
  data.shards = {{.id = shard,
                  .epoch = 5,
                  .primary = IdOf('1'),
                  .replicas = {IdOf('2')},
                  .slots = slots::SlotSet::Of(0, 99)}};
  data.shards[0].slots |= slots::SlotSet::Of(200, 200);
  data.shards[0].slots.Add(slots::kSlotCount);  // The text omits whole databases.
  return slots::SlotMap::Build(data).value();
}

TEST(NodesConfTextTest, TheTextHasValkeysFormat) {
  const slots::NodeInfo self{.id = IdOf('1'), .ip = "10.0.0.9", .port = 7000, .bus_port = 17000};
  const std::vector<ledger::OpenedSlot> opened = {
      {.slot = 5, .shard = IdOf<slots::ShardId>('a'), .migrating_to = IdOf('3')},
      {.slot = 6, .shard = IdOf<slots::ShardId>('b'), .importing_from = IdOf('1')}};
  const std::vector<slots::NodeId> failed = {IdOf('2')};
  EXPECT_EQ(
      FormatNodesConf({.self = self, .map = *ExampleMap(), .opened = opened, .failed = failed}),
      WithIds("<1> 10.0.0.9:7000@17000,,tls-port=0,shard-id=<a> myself,master - 0 0 5 "
              "connected 0-99 200 [5->-<3>]\n"
              "<2> fd00::2:7000@17000,db-2,availability-zone=z1,client-ipv4=192.0.2.2,"
              "tls-port=7443,nodename=blue,shard-id=<a> slave,fail,nofailover <1> 0 0 5 "
              "disconnected\n"
              "<3> 10.0.0.3:0@4,,tls-port=0 master - 0 0 0 connected\n"
              "vars currentEpoch 7 lastVoteEpoch 0\n"));
}

TEST(NodesConfTextTest, ATlsClusterListsTheTlsPortFirst) {
  const slots::NodeInfo self{.id = IdOf('1'), .ip = "::1", .port = 1, .tls_port = 2, .bus_port = 3};
  EXPECT_EQ(FormatNodesConf({.self = self, .map = *slots::SlotMap::Empty(), .tls_first = true}),
            WithIds("<1> ::1:2@3,,tcp-port=1 myself,master - 0 0 0 connected\n"
                    "vars currentEpoch 0 lastVoteEpoch 0\n"));
}

TEST(NodesConfTextTest, PortsForClientsAreFieldsBehindTheAddress) {
  const slots::NodeInfo self{
      .id = IdOf('1'), .ip = "a", .port = 1, .bus_port = 3, .for_clients = {4, 5}};
  EXPECT_TRUE(FormatNodesConf({.self = self, .map = *slots::SlotMap::Empty()})
                  .starts_with(WithIds("<1> a:1@3,,client-tls-port=5,client-tcp-port=4,tls-")));
}

TEST(NodesConfTextTest, FilesAsEditorsSaveThemGiveTheSameAddresses) {
  const ListedNodes expected = {{IdOf('1'), {"10.0.0.1", 7000, 17001, "db-1"}},
                                {IdOf('2'), {"fd00::2", 7000, 17000, ""}}};
  for (const char* text : {
           "<1> 10.0.0.1:7000@17001,db-1,tls-port=0 myself,master\n<2> fd00::2:7000@17000,,a=b x\n",
           "\xEF\xBB\xBF<1> 10.0.0.1:7000@17001,db-1\r\n<2> fd00::2:7000@17000\r\nvars a 1\r\n",
           "<1> 10.0.0.1:7000@17001,db-1\r<2> fd00::2:7000@17000\r",
           "\n  \n# Moved on Monday.\n  <1>\t10.0.0.1:7000@17001,db-1 \n\n<2>  [fd00::2]:7000",
       }) {
    const absl::StatusOr<ParsedNodesConf> parsed = ParseNodesConf(WithIds(text));
    ASSERT_TRUE(parsed.ok()) << text;
    EXPECT_EQ(parsed->problems, std::vector<std::string>()) << text;
    EXPECT_EQ(parsed->nodes, expected) << text;
  }
}

TEST(NodesConfTextTest, ABadLineIsNamedAndTheOthersCount) {
  for (const char* line : {"12 10.0.0.2:1@2", "<2>", "<2> 10.0.0.2", "<2> 10.0.0.2:1@70000",
                           "<2> 10.0.0.2<NEW>:1@2", "<2> unix:/tmp/a:1@2", "<1> 10.0.0.2:1@2"}) {
    const absl::StatusOr<ParsedNodesConf> parsed =
        ParseNodesConf(WithIds(StrCat("<1> a:1@2\r\n\r\n", line, "\r\n<3> :0@0\r\n")));
    ASSERT_TRUE(parsed.ok()) << line;
    ASSERT_EQ(parsed->problems.size(), 1U) << line;
    EXPECT_TRUE(parsed->problems[0].starts_with("line 3: ")) << parsed->problems[0];
    EXPECT_EQ(parsed->nodes, (ListedNodes{{IdOf('1'), {"a", 1, 2, ""}}, {IdOf('3'), {}}})) << line;
  }
}

TEST(NodesConfTextTest, BinaryAndUtf16FilesAreRefused) {
  EXPECT_FALSE(ParseNodesConf("\x01node").ok());
  EXPECT_FALSE(ParseNodesConf(std::string("\xFF\xFEv\0", 4)).ok());
}

TEST(NodesConfTextTest, NodesAndProblemsAreBounded) {
  std::string text;
  for (size_t i = 1; i <= kListedNodesMax + 2 * kLineProblemsMax; ++i) {
    absl::StrAppend(&text, std::string(24, '0'), absl::Hex(i, absl::kZeroPad16), " a:1@2\n");
  }
  const absl::StatusOr<ParsedNodesConf> parsed = ParseNodesConf(text);
  EXPECT_EQ(parsed->nodes.size(), kListedNodesMax);
  EXPECT_EQ(parsed->problems.size(), kLineProblemsMax);
}

}  // namespace
}  // namespace slotmesh::node
