#include "node/member/events/outage_finder.h"

#include <random>

#include "admin/view/testing/test_maps.h"
#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The first of three primaries. It has its own clock, map version and history.
struct OutageWitness {
  // Shows it one picture for so many seconds, in which the last `dead` members have failed.
  void See(int dead, int seconds = 5, slots::BootId boot_of_last = 1) {
    slots::SlotMapData data = admin::TestMapData({"0-9", "10-19", "20-16383"});
    data.version.sequence = ++sequence;
    const auto view = std::make_shared<ledger::View>();
    ClusterPicture picture{.map = admin::TestMap(data), .decided = view, .has_majority = dead < 2};
    for (const int node : {2, 3}) {
      view->members.push_back({admin::TestNode(node), node == 3 ? boot_of_last : 1});
      picture.peers.push_back(
          {.node = admin::TestNode(node),
           .state = node > 3 - dead ? gossip::State::kDead : gossip::State::kAlive,
           .pong_received_ms = 1});
    }
    for (int i = 0; i < seconds; ++i) {
      finder.Follow(history);
      history.Merge({.events = finder.Step(picture, admin::TestNode(1), now += absl::Seconds(1))});
    }
  }
  std::string Kinds() const {
    std::string kinds;
    for (const admin::ClusterEvent& event : history.events)
      kinds += StrCat(NameOf(event.kind), " ");
    return kinds;
  }

  absl::Time now;
  uint64_t sequence = 0;
  admin::EventHistory history;
  OutageFinder finder;
};

TEST(OutageFinder, EachOutageAppearsOnceWhateverTheClocksAndMapsOfItsWitnesses) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(10);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    admin::EventHistory merged;
    for (int i = 0; i < 3; ++i) {
      OutageWitness witness{absl::UnixEpoch() + absl::Seconds(random() % 1000), random() % 9};
      for (const int dead : {1, 0, 2, 0, 1, 0}) {
        if (random() % 3 == 0) witness.finder = {};  // It restarts.
        witness.See(dead);
      }
      merged.Merge(witness.history);
    }
    EXPECT_EQ(merged.events.size(), 4 + 10 + 4) << seed;
  }
}

TEST(OutageFinder, AShardStaysDownWhileItsRestartedPrimaryHasNotResumed) {
  OutageWitness witness;
  witness.See(1);
  EXPECT_EQ(witness.finder.DownSince(admin::TestNode(3)), absl::FromUnixSeconds(1));
  witness.See(0, 1);
  witness.See(0, 5, /*boot_of_last=*/2);
  EXPECT_EQ(witness.Kinds(), "node-down shard-down node-up ");
}

TEST(OutageFinder, AMomentWithoutAMajorityIsNoOutage) {
  OutageWitness witness;
  witness.See(2, 1);
  witness.See(0);
  EXPECT_EQ(witness.Kinds(), "");
}

}  // namespace
}  // namespace slotmesh::node
