#include "admin/planning/role_plan.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "admin/view/testing/test_view.h"
#include "gossip/sim/seeds.h"

namespace slotmesh::admin {
namespace {

// Each word is a shard, and each letter the machine of a copy, with the primary first. A capital is
// a standby. A word that starts with "+" has no slots.
RoleLayout LayoutOfText(const std::string& text) {
  RoleLayout layout;
  for (const absl::string_view word : absl::StrSplit(text, ' ')) {
    ShardMembers& shard = layout.shards.emplace_back();
    shard.has_slots = word[0] != '+';
    for (const char letter : word.substr(shard.has_slots ? 0 : 1)) {
      shard.members.push_back(layout.places.size());
      layout.places.push_back({.machine = static_cast<slots::MachineId>(letter),
                               .standby = absl::ascii_isupper(letter)});
    }
  }
  return layout;
}

std::string TextOfLayout(const RoleLayout& layout) {
  std::vector<std::string> words;
  for (size_t i = 0; i < layout.shards.size(); ++i) {
    std::string word = layout.shards[i].has_slots ? "" : "+";
    for (const Place& place : layout.PlacesOf(i)) word += static_cast<char>(place.machine);
    if (word != "+") words.push_back(word);
  }
  return absl::StrJoin(words, " ");
}

Risk TotalRisk(const RoleLayout& layout) {
  Risk risk = 0;
  for (size_t i = 0; i < layout.shards.size(); ++i) risk += RiskOf(layout.PlacesOf(i));
  return risk;
}

// Performs steps by the ledger's rules. No shard with slots may fall below `floor` copies.
RoleLayout Performed(RoleLayout layout, absl::Span<const RoleStep> steps, size_t floor) {
  const auto shard_of = [&](size_t member) -> ShardMembers& {
    return *std::ranges::find_if(layout.shards, [&](const ShardMembers& shard) {
      return std::ranges::contains(shard.members, member);
    });
  };
  for (const RoleStep& step : steps) {
    ShardMembers& own = shard_of(step.member);
    ShardMembers& other = shard_of(step.primary);
    EXPECT_EQ(other.members.front(), step.primary);
    EXPECT_EQ(&own == &other, step.kind != RoleStep::Kind::kReplicate);
    if (step.kind == RoleStep::Kind::kPromote) {
      EXPECT_FALSE(layout.places[step.member].standby);
      std::iter_swap(own.members.begin(), std::ranges::find(own.members, step.member));
      continue;
    }
    EXPECT_TRUE(own.members.front() != step.member || own.members.size() == 1);
    std::erase(own.members, step.member);
    EXPECT_TRUE(!own.has_slots || own.members.size() >= floor);
    if (step.kind == RoleStep::Kind::kReplicate) other.members.push_back(step.member);
    if (step.kind == RoleStep::Kind::kDetach) layout.shards.push_back({.members = {step.member}});
    std::erase_if(layout.shards, [](const ShardMembers& shard) { return shard.members.empty(); });
  }
  return layout;
}

std::string Arranged(const std::string& text, const RoleGoal& goal = {}) {
  const RoleLayout layout = LayoutOfText(text);
  const size_t floor = goal.allows_fewer_copies ? 1 : 2;
  return TextOfLayout(Performed(layout, PlanRoles(layout, goal).steps, floor));
}

TEST(RolePlan, AFourthMachineGetsNoShardOfItsOwn) {
  const std::string grown = "ab ba bc cb ca ac +d +d +d +d";
  EXPECT_EQ(Arranged(grown, {.replicas = 1}), "ad bd bc cb ca ac +db +da");
  EXPECT_EQ(PlanRoles(LayoutOfText(grown), {.replicas = 1}).steps.size(), 4u);
}

TEST(RolePlan, MissingReplicasComeBeforeNewShards) {
  EXPECT_EQ(Arranged("a b ab +c +c", {.replicas = 1}), "ca bc ab");
  EXPECT_EQ(Arranged("ab ba +c", {.replicas = 1}), "abc ba");
  EXPECT_EQ(Arranged("abc bca +d +e", {.replicas = 1}), "abc bca +de");
  EXPECT_EQ(Arranged("ab ba +X +Y", {.replicas = 2}), "abX baY");
}

TEST(RolePlan, Safety30AnExchangeNeedsAFreeMemberOrConsent) {
  EXPECT_EQ(Arranged("aa bb"), "aa bb");
  EXPECT_EQ(Arranged("aa bb", {.allows_fewer_copies = true}), "ab ba");
  EXPECT_EQ(Arranged("aa bb +a"), "ab ba +a");
}

TEST(RolePlan, PrimariesFollowAChainAndAvoidStandbys) {
  EXPECT_EQ(Arranged("ab ab bc bc cd cd"), "ba ab cb bc dc cd");
  EXPECT_EQ(Arranged("aB aB aB aB"), "aB aB aB aB");
  EXPECT_EQ(Arranged("ab ab", {.evens_all_primaries = false}), "ab ab");
}

TEST(RolePlan, EachShardKeepsItsCopyAtTheSecondSite) {
  EXPECT_EQ(Arranged("aaX bcY", {.allows_fewer_copies = true}), "aXc bYa");
}

// Machines lie within zones. All shards with slots have `copies` copies.
RoleLayout RandomLayout(std::mt19937_64& random, size_t shards, size_t copies, size_t spares) {
  const uint64_t machines = 1 + random() % 6;
  const uint64_t zones = 1 + random() % 3;
  RoleLayout layout;
  for (size_t i = 0; i < shards + spares; ++i) {
    layout.shards.push_back({.has_slots = i < shards});
    while (layout.shards[i].members.size() < (i < shards ? copies : 1)) {
      const auto machine = static_cast<slots::MachineId>('a' + random() % machines);
      layout.shards[i].members.push_back(layout.places.size());
      layout.places.push_back({.machine = machine, .zone = 1 + machine % zones});
    }
  }
  return layout;
}

TEST(RolePlanModel, Safety30APlanKeepsAllCopiesAndASecondOneIsEmpty) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(10'000);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    std::mt19937_64 random(seed);
    const size_t copies = 1 + random() % 3;
    const size_t shards = 1 + random() % 7;
    RoleLayout layout = RandomLayout(random, shards, copies, random() % 6);
    for (Place& place : layout.places) place.standby = seed % 4 == 0 && place.machine == 'b';
    RoleGoal goal;
    if (random() % 2 == 0) goal.replicas = copies - 1 + random() % 2;
    SCOPED_TRACE(absl::StrCat("seed ", seed, ": ", TextOfLayout(layout)));
    const RolePlan plan = PlanRoles(layout, goal);
    const RoleLayout result = Performed(layout, plan.steps, copies);
    EXPECT_EQ(TotalRisk(result), TotalRisk(plan.result));
    EXPECT_TRUE(PlanRoles(result, goal).steps.empty()) << TextOfLayout(result);
  }
}

TEST(RolePlanModel, AnInterruptedPlanEndsAsWellAsAWholeOne) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(1000);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    std::mt19937_64 random(seed);
    const size_t copies = 2 + random() % 2;
    const size_t spares = copies * (random() % 3);
    const RoleLayout layout = RandomLayout(random, 2 + random() % 5, copies, spares);
    const RoleGoal goal =
        spares > 0 ? RoleGoal{.replicas = copies - 1} : RoleGoal{.allows_fewer_copies = true};
    const size_t floor = spares > 0 ? copies : copies - 1;
    const RolePlan whole = PlanRoles(layout, goal);
    for (size_t done = 1; done < whole.steps.size(); ++done) {
      const RoleLayout cut = Performed(layout, absl::MakeSpan(whole.steps).first(done), floor);
      SCOPED_TRACE(absl::StrCat("seed ", seed, ": ", TextOfLayout(cut)));
      const RoleLayout result = Performed(cut, PlanRoles(cut, goal).steps, floor);
      EXPECT_EQ(TotalRisk(result), TotalRisk(whole.result));
      for (const ShardMembers& shard : result.shards) EXPECT_EQ(shard.members.size(), copies);
    }
  }
}

// The sum that Webster's method minimises. Each digit of `choice` selects one shard's primary.
double Unevenness(const RoleLayout& layout, size_t choice) {
  std::map<slots::MachineId, std::pair<double, double>> machines;  // Primaries and nodes.
  for (const Place& place : layout.places) ++machines[place.machine].second;
  for (const ShardMembers& shard : layout.shards) {
    ++machines[layout.places[shard.members[choice % shard.members.size()]].machine].first;
    choice /= shard.members.size();
  }
  double sum = 0;
  for (const auto& [id, counts] : machines) sum += counts.first * counts.first / counts.second;
  return sum;
}

TEST(RolePlanModel, SmallCasesMatchASearchOfAllPlacements) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(200);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !HasFailure(); ++seed) {
    std::mt19937_64 random(seed);
    const size_t copies = 2 + random() % 3;
    RoleLayout layout = RandomLayout(random, 9 / copies, copies, /*spares=*/0);
    SCOPED_TRACE(absl::StrCat("seed ", seed, ": ", TextOfLayout(layout)));
    const RoleLayout result = PlanRoles(layout, {.allows_fewer_copies = true}).result;
    for (size_t choice = 1; choice < 27; ++choice)
      EXPECT_LE(Unevenness(result, 0), Unevenness(result, choice) + 1e-9);
    std::ranges::sort(layout.places, {}, &Place::machine);
    Risk lowest = TotalRisk(layout);
    while (std::ranges::next_permutation(layout.places, {}, &Place::machine).found)
      lowest = std::min(lowest, TotalRisk(layout));
    EXPECT_EQ(TotalRisk(result), lowest);
  }
}

std::string Formed(const std::string& machines, int replicas, size_t with_data = 0) {
  RoleLayout layout = LayoutOfText(machines);
  std::vector<Founder> nodes;
  nodes.reserve(layout.places.size());
  for (const Place& place : layout.places) nodes.push_back({place, nodes.size() < with_data});
  const auto shards = PlanFirstRoles(nodes, replicas);
  if (!shards.ok()) return std::string(shards.status().message());
  layout.shards = *shards;
  return TextOfLayout(layout);
}

TEST(FirstRoles, SeparateCopiesAndSpreadPrimaries) {
  EXPECT_EQ(Formed("aabbcc", 1), "ac ba cb");
  EXPECT_EQ(Formed("abcabc", 1), "ac ba cb");
  EXPECT_EQ(Formed("XYabcd", 2), "aXc bYd");
  EXPECT_EQ(Formed("abc", 1), "abc");
}

TEST(FirstRoles, ZonesCountAmongDifferentMachines) {
  const auto shards = PlanFirstRoles({{{1, 10}}, {{2, 10}}, {{3, 20}}, {{4, 20}}}, 1);
  EXPECT_EQ(shards->at(0).members, (std::vector<size_t>{0, 3}));
  EXPECT_EQ(shards->at(1).members, (std::vector<size_t>{2, 1}));
}

TEST(FirstRoles, EachShardGetsOneStandbyInAnyOrder) {
  std::vector<Founder> nodes;
  nodes.reserve(9);
  for (uint32_t i = 0; i < 9; ++i)
    nodes.push_back({{.machine = i + 1, .zone = i < 6 ? 1 + i % 3 : i, .standby = i >= 6}});
  const auto is_standby = [&](size_t node) { return nodes[node].place.standby; };
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(1000);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::ranges::shuffle(nodes, std::mt19937_64(seed));
    const auto shards = PlanFirstRoles(nodes, 2);
    for (const ShardMembers& shard : *shards)
      ASSERT_EQ(std::ranges::count_if(shard.members, is_standby), 1) << "seed " << seed;
  }
}

TEST(FirstRoles, AStandbyIsKnownByItsReportBeforeTheLedgerHasItsLabel) {
  TestView test(/*replicas=*/false);
  test.report(2).Set(Symptom::kStandby);
  const RoleLayout layout = RoleLayout::Of(test.Build());
  EXPECT_FALSE(layout.places[0].standby);
  EXPECT_TRUE(layout.places[1].standby);
}

TEST(FirstRoles, NodesWithDataStayPrimaries) {
  EXPECT_EQ(Formed("aabb", 1, /*with_data=*/2), "ab ab");
  EXPECT_TRUE(Formed("aabb", 1, /*with_data=*/3).starts_with("3 nodes own slots"));
}

TEST(FirstRoles, TooFewNodesAreAnError) {
  EXPECT_FALSE(PlanFirstRoles({}, 0).ok());
  EXPECT_EQ(Formed("ab", 2), "2 nodes are not enough for a primary with 2 replicas");
  EXPECT_EQ(Formed("a", 1), "1 node is not enough for a primary with 1 replica");
}

}  // namespace
}  // namespace slotmesh::admin
