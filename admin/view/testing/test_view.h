// Builds views for the tests of the diagnosis: a healthy cluster that a test then damages.
//
// Nodes 1 to 3 are primaries, and node 1 is the asked one. With replicas, node n + 3 is the replica
// of node n. Nodes 1 to 5 vote. Node n has port 6999 + n.
#ifndef SLOTMESH_ADMIN_VIEW_TESTING_TEST_VIEW_H_
#define SLOTMESH_ADMIN_VIEW_TESTING_TEST_VIEW_H_

#include <map>

#include "admin/view/cluster_view.h"
#include "admin/view/testing/test_maps.h"

namespace slotmesh::admin {

class TestView {
 public:
  explicit TestView(bool replicas) : map(TestMapData({"0-5460", "5461-10921", "10922-16383"})) {
    for (int number = 4; replicas && number <= 6; ++number) AddReplica(number, number - 3);
  }

  void AddReplica(int number, int of) {
    map.nodes.push_back({.id = TestNode(number),
                         .shard = TestShard(of),
                         .ip = "127.0.0.1",
                         .port = static_cast<uint16_t>(6999 + number),
                         .bus_port = static_cast<uint16_t>(16999 + number),
                         .voter = number <= 5});
    map.shards[of - 1].replicas.push_back(TestNode(number));
  }

  NodeState& node(int number) {
    const NodeState healthy{.id = TestNode(number),
                            .boot = 1,
                            .report = HealthReport{.version = "1.0.0", .keys = 100},
                            .replication_offset = 1,
                            .clock_offset = absl::ZeroDuration()};
    return nodes_.try_emplace(number, healthy).first->second;
  }
  HealthReport& report(int number) {
    std::optional<HealthReport>& report = node(number).report;
    return report.has_value() ? *report : report.emplace();
  }

  ClusterView Build() {
    view.map = TestMap(map);
    view.nodes.clear();
    for (size_t i = 0; i < map.nodes.size(); ++i)
      view.nodes.push_back(node(static_cast<int>(i) + 1));
    return view;
  }

  slots::SlotMapData map;
  ClusterView view{.myself = TestNode(1),
                   .ok = true,
                   .now = absl::FromUnixSeconds(1'800'000'000),
                   .ledger = {.leader = TestNode(1)}};

 private:
  std::map<int, NodeState> nodes_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_TESTING_TEST_VIEW_H_
