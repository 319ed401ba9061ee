#include "admin/cli/change/zone_failover.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/session/choose.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The primaries a0 to a2 vote, and b0 to b2 are their standbys. An id names the zone and the shard.
struct TwoSites {
  static constexpr absl::Duration kTimeout = absl::Seconds(3);

  TwoSites() {
    for (const char* id : {"a0", "a1", "a2", "b0", "b1", "b2"}) Add(id);
    status.set_leader("a0");
  }
  void Add(const std::string& id) {
    wire::Node& node = *status.add_nodes();
    node.set_id(id);
    node.set_zone(id.substr(0, 1));
    node.set_shard(id.substr(1, 1));
    node.set_bus_port(1);
    node.set_health("online");
    node.set_link("up");
    node.set_replication_offset(10);
    node.set_no_failover(id[0] != 'a');
    SetRole(node, id[0] == 'a');
    states[id].set_node_timeout_ms(absl::ToInt64Milliseconds(kTimeout));
    states[id].set_copied_offset(10);
    states[id].set_voters_settled(true);
  }
  static void SetRole(wire::Node& node, bool primary) {
    node.set_role(primary ? "primary" : "replica");
    node.set_slot_count(primary ? 1 : 0);
    node.set_voter(primary);
  }
  wire::Node& At(const std::string& id) {
    return *std::find_if(status.mutable_nodes()->begin(), status.mutable_nodes()->end(),
                         [&](const wire::Node& node) { return node.id() == id; });
  }
  void LoseFirstSite() {
    for (const char* id : {"a0", "a1", "a2"}) {
      errors[id] = absl::UnavailableError("silent");
      At(id).set_health("suspected");
    }
  }

  absl::Status Change(const std::string& what, absl::FunctionRef<void()> apply) {
    const std::lock_guard lock(mutex);
    if (changes.size() >= changes_max) return absl::CancelledError("killed");
    changes.push_back(what);
    apply();
    return absl::OkStatus();
  }
  // Each promotion causes an election.
  void Promote(const wire::Node& replica) {
    status.set_term(status.term() + 1);
    SetRole(At(PrimaryOf(status, replica.shard())->id()), false);
    SetRole(At(replica.id()), true);
  }
  void Recover() {
    for (wire::Node& node : *status.mutable_nodes()) node.set_voter(node.id() == "b0");
  }

  absl::StatusOr<ZoneOutcome> Switch(const std::string& zone, bool force) {
    const ZoneEnvironment environment{
        .status = [&] { return status; },
        .state_of = [&](const wire::Node& node) -> absl::StatusOr<wire::FailoverStateReply> {
          if (errors.contains(node.id())) return errors.at(node.id());
          return states.at(node.id());
        },
        .promote =
            [&](const wire::Node& node) { return Change(node.id(), [&] { Promote(node); }); },
        .set_standby = [&](const wire::Node& node,
                           bool standby) -> absl::StatusOr<wire::SetStandbyReply> {
          RETURN_IF_ERROR(
              Change(standby ? "yes" : "no", [&] { At(node.id()).set_no_failover(standby); }));
          return wire::SetStandbyReply();
        },
        .recover_quorum = [&] { return Change("recover", [&] { Recover(); }); },
        .now = [&] { return now; },
        .sleep = [&](absl::Duration time) { now += time; },
        .report = [](const std::string&) {}};
    ZoneFailover failover(environment, {zone}, force);
    RETURN_IF_ERROR(failover.Prepare().status());
    return failover.Run();
  }
  std::string Error(bool force) { return std::string(Switch("b", force).status().message()); }

  wire::ClusterStatus status;
  std::map<std::string, wire::FailoverStateReply> states;
  std::map<std::string, absl::Status> errors;
  std::mutex mutex;
  std::vector<std::string> changes;
  size_t changes_max = SIZE_MAX;
  absl::Time now;
};

TEST(ZoneFailoverTest, HandsOverTheLeadersShardLastAndThenSetsTheDirective) {
  TwoSites sites;
  EXPECT_EQ(sites.Error(/*force=*/false), "");
  EXPECT_THAT(sites.changes, ElementsAre("b2", "b1", "b0", "no", "no", "no", "yes", "yes", "yes"));
}

TEST(ZoneFailoverTest, TheZonesOfThePrimariesOnlySetTheDirective) {
  TwoSites sites;
  sites.At("b1").set_no_failover(false);
  EXPECT_THAT(sites.Switch("a", /*force=*/false).value().promoted, IsEmpty());
  EXPECT_TRUE(sites.At("b1").no_failover());
}

TEST(ZoneFailoverTest, ASecondRunFinishesAfterAnyStep) {
  for (const bool force : {false, true}) {
    for (size_t steps = 0; steps < (force ? 7 : 9); ++steps) {
      SCOPED_TRACE(absl::StrCat("force ", force, ", steps ", steps));
      TwoSites sites;
      if (force) sites.LoseFirstSite();
      sites.changes_max = steps;
      EXPECT_THAT(sites.Error(force), HasSubstr("killed"));
      sites.changes_max = SIZE_MAX;
      EXPECT_EQ(sites.Error(force), "");
      EXPECT_EQ(std::ranges::count(sites.changes, "recover"), force ? 1 : 0);
      for (const char* id : {"b0", "b1", "b2"}) {
        EXPECT_EQ(std::ranges::count(sites.changes, id), 1);
        EXPECT_FALSE(sites.At(id).no_failover());
      }
    }
  }
}

TEST(ZoneFailoverTest, ARefusalPrecedesAllChanges) {
  const auto refuses = [](bool force, const char* why, void (*spoil)(TwoSites&)) {
    TwoSites sites;
    if (force) sites.LoseFirstSite();
    spoil(sites);
    EXPECT_THAT(sites.Error(force), HasSubstr(why));
    EXPECT_THAT(sites.changes, IsEmpty()) << why;
  };
  refuses(false, "a0 has no replica", [](TwoSites& s) { s.At("b0").set_link("down"); });
  refuses(false, "in sync", [](TwoSites& s) { s.At("b0").set_lacks_synced_writes(true); });
  refuses(false, "slots are moving", [](TwoSites& s) { s.status.add_migrations(); });
  refuses(false, "a1 does not answer", [](TwoSites& s) { s.At("a1").set_health("failed"); });
  refuses(false, "older", [](TwoSites& s) { s.errors["a2"] = absl::UnimplementedError(""); });
  refuses(true, "still answers: a1", [](TwoSites& s) { s.errors.erase("a1"); });
  refuses(true, "a1: secret",
          [](TwoSites& s) { s.errors["a1"] = absl::UnauthenticatedError("secret"); });
  refuses(true, "answers the members", [](TwoSites& s) { s.At("a1").set_health("online"); });
  refuses(true, "reach a majority", [](TwoSites& s) { s.states["b1"].set_has_majority(true); });
  refuses(true, "has data", [](TwoSites& s) { s.states["b2"].set_copied_offset(0); });
  refuses(true, "a2 has no replica", [](TwoSites& s) { s.At("b2").set_lacks_module(true); });
}

TEST(ZoneFailoverTest, ForcePrefersTheNewestCopyToOldKeys) {
  TwoSites sites;
  for (const char* id : {"b0-newer", "b1-restarted", "c2"}) sites.Add(id);
  sites.states["b0-newer"].set_copied_offset(11);
  for (const char* id : {"b1-restarted", "b2"}) {
    sites.states[id].set_copied_offset(0);
    sites.states[id].set_held_keys(1000);
  }
  sites.LoseFirstSite();
  EXPECT_THAT(sites.Switch("b", /*force=*/true).value().promoted,
              ElementsAre("b0-newer", "b1", "b2"));
}

TEST(ZoneFailoverTest, FailsIfANewPrimaryAcceptsNoWrites) {
  TwoSites sites;
  sites.states["b1"].set_write_obstacle("it has no lease");
  EXPECT_EQ(sites.Error(/*force=*/false), "b1 accepts no writes: it has no lease");
}

TEST(ZoneFailoverTest, UnsettledVotesOnlyCauseAWarning) {
  TwoSites sites;
  sites.states["a0"].set_voters_settled(false);
  EXPECT_THAT(sites.Switch("b", /*force=*/false).value().warnings,
              ElementsAre(HasSubstr("not settled")));
}

}  // namespace
}  // namespace slotmesh::admin
