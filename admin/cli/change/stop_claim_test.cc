#include "admin/cli/change/stop_claim.h"

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

// Three shards of a primary ("a1") and a replica ("a2"). All but "c2" vote.
class StopClaimTest : public testing::Test {
 protected:
  StopClaimTest() {
    for (const std::string id : {"a1", "a2", "b1", "b2", "c1", "c2"}) {
      wire::Node& node = *status_.add_nodes();
      node.set_id(id);
      node.set_shard(id.substr(0, 1));
      node.set_role(id[1] == '1' ? "primary" : "replica");
      node.set_slot_count(id[1] == '1' ? 100 : 0);
      node.set_link(id[1] == '1' ? "" : "up");
      node.set_replication_offset(7);
      node.set_voter(id != "c2");
    }
  }

  wire::Node& Member(const std::string& id) {
    return *std::ranges::find(*status_.mutable_nodes(), id, &wire::Node::id);
  }
  std::vector<wire::ClusterStatus> Ask(const wire::ClusterStatus& asked) {
    std::vector<wire::ClusterStatus> answers;
    for (wire::Node node : asked.nodes()) {
      if (away_.contains(node.id())) continue;
      node.set_myself(true);
      *answers.emplace_back().add_nodes() = node;
      *answers.back().mutable_findings() = status_.findings();
      answers.back().set_stopping(stopping_.contains(node.id()));
    }
    return answers;
  }
  StoppingMembers Together(const std::vector<std::string>& ids, size_t copies_needed = 1) {
    StoppingMembers stopping{.copies_needed = copies_needed};
    for (const std::string& id : ids) stopping.members.push_back(&Member(id));
    return stopping;
  }

  std::string Claim(const std::string& id) { return Claim(Together({id})); }

  std::string Claim(const StoppingMembers& stopping) {
    const auto announce = [this](const wire::Node& node, const wire::AnnounceStopRequest& request) {
      if (before_announcement_) std::exchange(before_announcement_, nullptr)();
      stopping_.erase(node.id());
      if (request.stopping()) stopping_.insert(node.id());
    };
    return ClaimStop(status_, stopping,
                     {.ask = std::bind_front(&StopClaimTest::Ask, this), .announce = announce});
  }

  wire::ClusterStatus status_;
  std::set<std::string> away_;
  std::set<std::string> stopping_;
  std::function<void()> before_announcement_;
};

TEST_F(StopClaimTest, TheLastCopyOfAShardStays) {
  away_ = {"a2", "b1"};
  EXPECT_EQ(Claim("a1"), "a1 has the last copy of its shard: a2 does not answer");
  EXPECT_THAT(Claim("b2"), HasSubstr("last copy"));
  EXPECT_TRUE(stopping_.empty());
  EXPECT_EQ(Claim("c2"), "");
}

TEST_F(StopClaimTest, AMemberWithoutTheDataIsNoStandIn) {
  Member("a2").set_link("syncing");
  EXPECT_THAT(Claim("a1"), HasSubstr("a2 does not have the current data"));
  wire::Finding& finding = *status_.add_findings();
  finding.set_node("b1");
  finding.set_state("data-missing");
  EXPECT_THAT(Claim("b2"), HasSubstr("b1 does not have the current data"));
}

TEST_F(StopClaimTest, AnOutdatedCopyWaitsWhileItIsTheLastOne) {
  away_ = {"c1"};
  Member("c2").set_replication_offset(0);
  Member("c2").set_keys(5);
  EXPECT_THAT(Claim("c2"), HasSubstr("last copy"));
  Member("c2").set_shard_keys(0);
  EXPECT_EQ(Claim("c2"), "") << "its keys are those of a former shard";
}

TEST_F(StopClaimTest, NoWaitWhereNoneCanHelp) {
  away_ = {"c1"};
  Member("c2").set_replication_offset(0);
  EXPECT_EQ(Claim("c2"), "") << "it has no copy";
  status_.mutable_nodes()->DeleteSubrange(1, 3);
  EXPECT_EQ(Claim("a1"), "") << "it is alone in its shard, and one of two voters";
}

TEST_F(StopClaimTest, TheMajorityStays) {
  away_ = {"a2"};
  EXPECT_EQ(Claim("b2"), "");
  EXPECT_EQ(Claim("c1"),
            "the majority of the 5 voters needs c1: a2 does not answer, b2 is about to stop");
  EXPECT_EQ(Claim("c2"), "") << "it does not vote";
}

TEST_F(StopClaimTest, OfTwoSimultaneousClaimsOnlyOnePasses) {
  before_announcement_ = [this] { EXPECT_EQ(Claim("a2"), ""); };
  EXPECT_THAT(Claim("a1"), HasSubstr("a2 is about to stop"));
  EXPECT_EQ(stopping_, std::set<std::string>{"a2"});
}

TEST_F(StopClaimTest, TheMembersOfAMachineCountTogether) {
  away_ = {"c1"};
  EXPECT_EQ(Claim(Together({"a1", "b2"})),
            "the majority of the 5 voters needs a1 and b2: c1 does not answer");
  EXPECT_TRUE(stopping_.empty());
  away_.clear();
  Member("a2").set_lacks_synced_writes(true);
  EXPECT_THAT(Claim(Together({"a1", "b2"})), HasSubstr("a2 does not have the current data"));
  Member("a2").set_lacks_synced_writes(false);
  EXPECT_EQ(Claim(Together({"a1", "b2"})), "");
  EXPECT_EQ(stopping_, (std::set<std::string>{"a1", "b2"}));
}

TEST_F(StopClaimTest, SomeMembersCanNeverBeSpared) {
  EXPECT_EQ(WhyIndispensable(status_, Together({"a1", "b2", "c2"})), "");
  EXPECT_EQ(WhyIndispensable(status_, Together({"a1", "a2"})),
            "the shard of a1 has no copy elsewhere");
  EXPECT_THAT(WhyIndispensable(status_, Together({"a1", "b1", "c1"})), HasSubstr("majority"));
  EXPECT_THAT(WhyIndispensable(status_, Together({"a2"}, /*copies_needed=*/2)),
              HasSubstr("would refuse writes"));
}

}  // namespace
}  // namespace slotmesh::admin
