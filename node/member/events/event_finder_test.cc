#include "node/member/events/event_finder.h"

#include <string>
#include <vector>

#include "admin/view/testing/test_maps.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using admin::TestNode;
using testing::ElementsAre;
using testing::IsEmpty;

class FindEventsTest : public testing::Test {
 protected:
  // Each event between the map `from` and the next one, as "sentence (cause)".
  std::vector<std::string> Between(const slots::SlotMapData& from, slots::SlotMapData to) {
    to.version.sequence = from.version.sequence + 1;
    after_.map = admin::TestMap(std::move(to));
    std::vector<std::string> texts;
    for (const admin::ClusterEvent& event : FindEvents({.map = admin::TestMap(from)}, after_)) {
      EXPECT_EQ(event.after, from.version.sequence);
      texts.push_back(StrCat(event.Sentence(), " (", event.cause, ")"));
    }
    return texts;
  }

  // The second node is a replica of the first one.
  static slots::SlotMapData Replicated() {
    slots::SlotMapData data = admin::TestMapData({"0-16383", ""});
    data.shards.pop_back();
    data.nodes[1].shard = data.shards[0].id;
    data.shards[0].replicas = {TestNode(2)};
    data.shards[0].primary_boot = 0;
    return data;
  }

  ClusterPicture after_;
};

TEST_F(FindEventsTest, AMapThatOnlyHasANewVersionHasNoEvents) {
  EXPECT_THAT(Between(Replicated(), Replicated()), IsEmpty());
}

TEST_F(FindEventsTest, SlotsAreCountedByTheirSource) {
  EXPECT_THAT(
      Between(admin::TestMapData({"0-99", "100-199"}),
              admin::TestMapData({"0-89", "100-198", "90-99,199-204"})),
      testing::UnorderedElementsAre(
          "127.0.0.1:7002 joined (on request)", "5 slots assigned to 127.0.0.1:7002 (on request)",
          "10 slots moved from 127.0.0.1:7000 to 127.0.0.1:7002 (on request)",
          "1 slot moved from 127.0.0.1:7001 to 127.0.0.1:7002 (on request)"));
}

TEST_F(FindEventsTest, AMemberThatHasLeftIsNamedByItsOldAddress) {
  slots::SlotMapData alone = admin::TestMapData({"0-16383"});
  EXPECT_THAT(Between(Replicated(), alone), ElementsAre("127.0.0.1:7001 left (on request)"));
}

TEST_F(FindEventsTest, TheCauseOfAFailoverIsWhatThePictureShows) {
  slots::SlotMapData promoted = Replicated();
  promoted.shards[0].primary = TestNode(2);
  promoted.shards[0].replicas = {TestNode(1)};
  promoted.shards[0].in_sync = {TestNode(1), TestNode(2)};
  const std::string text = "127.0.0.1:7001 took over from 127.0.0.1:7000 ";
  EXPECT_THAT(Between(Replicated(), promoted),
              ElementsAre(text + "(handed over on request, at a shutdown or at a script's limit)"));
  after_.peers = {{.node = TestNode(1), .state = gossip::State::kDead}};
  EXPECT_THAT(Between(Replicated(), promoted),
              ElementsAre(text + "(127.0.0.1:7000 stopped answering)"));
}

}  // namespace
}  // namespace slotmesh::node
