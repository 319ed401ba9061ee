#include "node/member/events/event_exchange.h"

#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "node/cluster/testing/fake_control_link.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/testing/absent_peers.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kSenderNumber = 1;
constexpr uint64_t kLeaderNumber = 5;

// Notes to whom each message goes.
class RecipientLog : public AbsentPeers {
 public:
  slots::NodeId self() const override { return FakeControl::NodeIdOf(kSenderNumber); }
  Ticket Call(Topic, Args) override {
    recipients_.emplace_back("all");
    return 0;
  }
  bool CallOne(const slots::NodeId& node, Topic, Args, Ticket*) override {
    recipients_.emplace_back(node == FakeControl::NodeIdOf(kLeaderNumber) ? "leader" : "peer");
    return true;
  }

  const std::vector<std::string>& recipients() const { return recipients_; }

 private:
  std::vector<std::string> recipients_;
};

// The sender has just joined. It knows no leader at first, and has marked no peer as on demand.
std::vector<std::string> RecipientsOfARequestEvent(size_t members, const slots::NodeId& leader) {
  FakeControl control(/*seed=*/1);
  FakeControlLink& link = control.AddNode(kSenderNumber);
  for (uint64_t number = 2; number <= members; ++number) control.AddNode(number);
  link.EditPictures([](ClusterPicture& picture) { picture.leader = {}; });
  TestEngine node({.cluster = true});
  ClusterState state(link, node.engine());
  state.Refresh();

  RecipientLog nodes;
  const admin::EventHistory history;
  EventExchange exchange({node.engine(), state, nodes, history, [](const admin::EventHistory&) {}});
  exchange.Publish({{.kind = admin::EventKind::kRequest, .command = "FLUSHALL"}});
  exchange.Send(node.engine().turn_ns);
  link.EditPictures([&](ClusterPicture& picture) { picture.leader = leader; });
  state.Refresh();
  for (const int pauses : {1, 2})
    exchange.Send(node.engine().turn_ns + pauses * EventExchange::kPauseNanos);
  return nodes.recipients();
}

TEST(EventExchangeTest, AMemberOfASmallClusterNotifiesAll) {
  EXPECT_EQ(
      RecipientsOfARequestEvent(slots::kSmallClusterMax, FakeControl::NodeIdOf(kLeaderNumber)),
      std::vector<std::string>{"all"});
}

TEST(EventExchangeTest, OnlyTheLeaderOfALargeClusterNotifiesAll) {
  const size_t members = slots::kSmallClusterMax + 1;
  EXPECT_EQ(RecipientsOfARequestEvent(members, FakeControl::NodeIdOf(kSenderNumber)),
            std::vector<std::string>{"all"});
  EXPECT_EQ(RecipientsOfARequestEvent(members, FakeControl::NodeIdOf(kLeaderNumber)),
            std::vector<std::string>{"leader"});
}

}  // namespace
}  // namespace slotmesh::node
