#include "node/member/events/member_events.h"

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/view/testing/test_maps.h"
#include "gtest/gtest.h"
#include "node/cluster/testing/fake_control_link.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/testing/absent_peers.h"
#include "node/member/events/event_finder.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The other members. A fetch of their histories stays pending until the test ends it.
struct FetchedPeers : AbsentPeers {
  slots::NodeId self() const override { return FakeControl::NodeIdOf(1); }
  bool CallOne(const slots::NodeId&, Topic, Args, Ticket* ticket) override {
    if (connected) *ticket = 1;
    return connected;
  }
  bool IsPending(Ticket) const override { return pending != nullptr; }
  void Await(Ticket, std::function<void(const Answers&)> done) override {
    pending = std::move(done);
  }

  bool connected = true;
  std::function<void(const Answers&)> pending;
};

struct IgnoredEffects : SharedChanges, Log {
  void Submit(std::vector<SharedEdit>, Done) override {}
  void EditIndexes(int, IndexEdit, Done) override {}
  void Write(Severity, std::string_view) override {}
};

// The first of three voters. Each test begins while the fetch after its start is pending.
class MemberEventsTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const uint64_t number : {2, 3}) control_.AddNode(number);
    std::filesystem::remove(file_ + ".events");
    events_.emplace(MemberEvents::Dependencies{node_.engine(), state_, peers_, ignored_, causes_,
                                               ignored_, nullptr});
    RunFiveSeconds(/*has_majority=*/true);
  }

  void RunFiveSeconds(bool has_majority) {
    link_.EditPictures([has_majority](ClusterPicture& picture) {
      slots::SlotMapData data = picture.map->data();
      for (slots::NodeInfo& node : data.nodes) node.voter = true;
      picture.map = admin::TestMap(data);
      picture.has_majority = has_majority;
      for (PeerHealth& peer : picture.peers) {
        peer.state = has_majority ? gossip::State::kAlive : gossip::State::kSuspect;
        peer.pong_received_ms = 1;
      }
    });
    state_.Refresh();
    for (int second = 0; second < 5; ++second) {
      node_.AdvanceMillis(1000);
      events_->Step(/*has_loaded=*/true);
    }
  }

  void EndFetch(const AllNodes::Answers& answers) {
    ASSERT_NE(peers_.pending, nullptr);
    std::exchange(peers_.pending, nullptr)(answers);
  }

  void AnswerFetch(std::vector<admin::ClusterEvent> events) {
    EndFetch({{admin::EncodeEvents({events_->history().log, std::move(events)})}});
  }

  // Lets the next fetch report that the majority has seen this member fail.
  void ExpectOnlyOwnOutageAfterNextFetch() {
    RunFiveSeconds(/*has_majority=*/true);
    admin::ClusterEvent own{.kind = admin::EventKind::kNodeDown,
                            .subject = link_.self().ToHex(),
                            .source = admin::ClusterEvent::Source::kObserved,
                            .boot = link_.boot()};
    PlaceEvent(state_.map().version(), &own);
    AnswerFetch({own});
    EXPECT_EQ(SharedOutages(), "node-down ");
  }

  std::string SharedOutages() const {
    std::string kinds;
    for (const admin::ClusterEvent& event : events_->history().events) {
      if (OutageOf(event.kind) == event.kind && !IsPresumedOutage(event))
        kinds += StrCat(NameOf(event.kind), " ");
    }
    return kinds;
  }

  const std::string file_ = testing::TempDir() + "/nodes.conf";
  FakeControl control_{/*seed=*/1};
  FakeControlLink& link_ = control_.AddNode(1);
  TestEngine node_{{.cluster = true, .config = "cluster-config-file " + file_}};
  ClusterState state_{link_, node_.engine()};
  FetchedPeers peers_;
  IgnoredEffects ignored_;
  EventCauses causes_;
  std::optional<MemberEvents> events_;
};

TEST_F(MemberEventsTest, ConfirmsAnOutageIfNoMajorityHasMissedThisMember) {
  AnswerFetch({});
  RunFiveSeconds(/*has_majority=*/false);
  RunFiveSeconds(/*has_majority=*/true);
  EXPECT_EQ(SharedOutages(), "");
  AnswerFetch({});
  EXPECT_EQ(SharedOutages(), "node-down node-down majority-lost ");
  RunFiveSeconds(/*has_majority=*/true);
  EXPECT_EQ(peers_.pending, nullptr);
}

TEST_F(MemberEventsTest, AFetchThatEndsDuringAPartitionConfirmsNothing) {
  RunFiveSeconds(/*has_majority=*/false);
  AnswerFetch({});
  ExpectOnlyOwnOutageAfterNextFetch();
}

TEST_F(MemberEventsTest, AFetchThatOutlastsAPartitionConfirmsNothing) {
  RunFiveSeconds(/*has_majority=*/false);
  RunFiveSeconds(/*has_majority=*/true);
  AnswerFetch({});
  ExpectOnlyOwnOutageAfterNextFetch();
}

TEST_F(MemberEventsTest, RepeatsAFetchThatWasNotSentOrNotAnswered) {
  AnswerFetch({});
  RunFiveSeconds(/*has_majority=*/false);
  peers_.connected = false;
  RunFiveSeconds(/*has_majority=*/true);
  peers_.connected = true;
  RunFiveSeconds(/*has_majority=*/true);
  EndFetch({});
  ExpectOnlyOwnOutageAfterNextFetch();
}

}  // namespace
}  // namespace slotmesh::node
