// Which control frames reach a node, and which way its own frames take.
#include "node/cluster/control/frame_router.h"

#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/control/detour_frame.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using testing::ElementsAre;
using testing::IsEmpty;

// Node 0 is one of three voters. All processes have the boot id 1.
class FrameRouterTest : public testing::Test {
 protected:
  FrameRouterTest() {
    std::vector<gossip::Member> members;
    for (const int number : {0, 1, 2}) {
      members.push_back({.id = NodeOf(number), .voter = true});
      peers_.Hear(own_.now, {.node = NodeOf(number)});
    }
    router_.OnMembers(own_, *gossip::Members::Make(members), {});
  }

  FrameCame FrameOf(int node, bus::FrameKind kind, std::string payload) const {
    return {{.node = NodeOf(node), .boot = 1}, {kind, 0, own_.log, std::move(payload)}};
  }
  FrameCame DirectFrom(int node) const { return FrameOf(node, bus::FrameKind::kLedger, "direct"); }
  FrameCame DetourVia(int via, int origin, int target, slots::BootId boot = 1) const {
    return FrameOf(via, bus::FrameKind::kDetour,
                   Encode(DetourFrame{.origin = NodeOf(origin),
                                      .boot = boot,
                                      .protocol = DetourFrame::kSince,
                                      .target = NodeOf(target),
                                      .payload = "detoured"}));
  }
  // The origin and payload of what the router delivers. Empty if it delivers nothing.
  std::pair<slots::NodeId, std::string> Receive(const FrameCame& input) {
    std::pair<slots::NodeId, std::string> delivered;
    const auto deliver = [&](const bus::Sender& origin, const bus::Frame& frame) {
      delivered = {origin.node, frame.payload};
      return absl::OkStatus();
    };
    EXPECT_TRUE(router_.OnFrame(own_, input, deliver, &out_).ok());
    return delivered;
  }
  bool Delivers(const FrameCame& input) { return !Receive(input).second.empty(); }

  FrameRouter::Own own_{machine_sim::kStart, NodeOf(0), machine_sim::IdOf<slots::LogId>(0)};
  const ControlOptions options_{.boot = 1};
  std::mt19937_64 random_{1};
  machine_sim::Peers peers_;
  PeerFaults faults_{options_.node_timeout};
  FrameRouter router_{options_, random_, faults_};
  ControlOutput out_;
};

TEST_F(FrameRouterTest, DropsFramesOfAnotherLogAndCountsAllButGossip) {
  for (const bus::FrameKind kind : {bus::FrameKind::kGossip, bus::FrameKind::kLedger}) {
    FrameCame input = FrameOf(1, kind, "foreign");
    input.frame.log = machine_sim::IdOf<slots::LogId>(9);
    EXPECT_FALSE(Delivers(input));
    EXPECT_EQ(router_.bad_frames(), kind == bus::FrameKind::kLedger ? 1 : 0);
  }
}

TEST_F(FrameRouterTest, DropsAndCountsAMalformedDetour) {
  EXPECT_FALSE(Delivers(FrameOf(1, bus::FrameKind::kDetour, "x")));
  EXPECT_EQ(router_.bad_frames(), 1);
}

TEST_F(FrameRouterTest, KeepsOutASecondProcessOnBothWaysUntilTheFirstOnesStreamEnds) {
  ASSERT_TRUE(Delivers(DirectFrom(1)));
  FrameCame duplicate = DirectFrom(1);
  duplicate.sender.boot = 2;
  EXPECT_FALSE(Delivers(duplicate));
  EXPECT_FALSE(Delivers(DetourVia(2, /*origin=*/1, /*target=*/0, /*boot=*/2)));

  router_.OnLink(own_.now, {NodeOf(1), /*up=*/false});
  EXPECT_TRUE(Delivers(duplicate));
}

TEST_F(FrameRouterTest, DeliversADetourAsAFrameOfItsOrigin) {
  EXPECT_THAT(Receive(DetourVia(2, /*origin=*/1, /*target=*/0)),
              testing::Pair(NodeOf(1), "detoured"));
}

TEST_F(FrameRouterTest, ForwardsADetourOnlyFromItsOriginToAMemberThatItHears) {
  const FrameCame detour = DetourVia(1, /*origin=*/1, /*target=*/2);
  Receive(detour);
  EXPECT_THAT(out_.sends, IsEmpty());
  Receive(DirectFrom(2));
  Receive(DetourVia(1, /*origin=*/3, /*target=*/2));
  EXPECT_THAT(out_.sends, IsEmpty());

  EXPECT_FALSE(Delivers(detour));
  EXPECT_EQ(out_.sends.at(0).to, NodeOf(2));
  EXPECT_EQ(out_.sends.at(0).frame.payload, detour.frame.payload);
}

TEST_F(FrameRouterTest, AlsoSendsOnADetourWhileAMemberIsSilent) {
  own_.now += options_.node_timeout / 2;
  Receive(DirectFrom(2));
  EXPECT_FALSE(router_.Reaches(own_.now, NodeOf(1)));
  EXPECT_THAT(router_.Step(own_.now, peers_), ElementsAre(NodeOf(1)));
  EXPECT_TRUE(router_.Reaches(own_.now, NodeOf(1)));

  const Lineage lineage{.generation = 2};
  router_.Send(own_, lineage, NodeOf(1), bus::FrameKind::kLedger, "entry", &out_);
  ASSERT_EQ(out_.sends.size(), 2);
  EXPECT_EQ(out_.sends[0].to, NodeOf(2));
  EXPECT_EQ(DecodeDetourFrame(out_.sends[0].frame.payload)->payload, "entry");
  EXPECT_EQ(out_.sends[1].to, NodeOf(1));
  EXPECT_EQ(out_.sends[1].frame.stream, lineage.Pack());
}

TEST_F(FrameRouterTest, ReportsNoNewDetourOfAMemberThatHasAStream) {
  router_.OnLink(own_.now, {NodeOf(1), /*up=*/true});
  own_.now += options_.node_timeout / 2;
  Receive(DirectFrom(2));
  EXPECT_THAT(router_.Step(own_.now, peers_), IsEmpty());
}

TEST_F(FrameRouterTest, RemembersWhenItLastHeardAnOlderProtocol) {
  FrameCame input = DirectFrom(1);
  input.sender.protocol = 4;
  Receive(input);
  EXPECT_EQ(router_.older_member_heard(), absl::InfinitePast());
  --input.sender.protocol;
  Receive(input);
  EXPECT_EQ(router_.older_member_heard(), own_.now);
}

}  // namespace
}  // namespace slotmesh::node
