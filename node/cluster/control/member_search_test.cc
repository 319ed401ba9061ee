// MemberSearch and PeerAddresses, with the answers of other nodes written out.
#include "node/cluster/control/member_search.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"
#include "slots/base/strings.h"

namespace slotmesh::node::machine_sim {
namespace {

constexpr const char* kOwnAddress = "192.0.2.100:17000";
constexpr const char* kNew = "192.0.2.50:17000";

// Node 0 of a cluster of three. It has no majority.
class MemberSearchTest : public testing::Test {
 protected:
  MemberSearchTest() {
    for (int node = 0; node < 3; ++node) {
      const auto slot = static_cast<slots::Slot>(node);
      log_.AddPrimary(node, node, slots::SlotSet::Of(slot, slot));
    }
    TakeMap();
  }

  ControlFacts Facts() const {
    ControlFacts facts = log_.Facts(now_, NodeOf(0), reports_, local_);
    facts.has_majority = has_majority_;
    return facts;
  }
  void TakeMap() { peers_.OnMap(Facts(), &out_); }
  void Step() { search_.Step(Facts(), &out_); }
  void Round() {
    now_ += MemberSearch::kRoundInterval;
    out_ = {};
    Step();
  }
  // The addresses that got this request since the last Round.
  std::map<std::string, uint64_t> Asked(std::string_view method = kAskHello) const {
    std::map<std::string, uint64_t> asked;
    for (const ControlOutput::Ask& ask : out_.asks) {
      if (ask.method == method) asked[ask.address] = ask.ask;
    }
    return asked;
  }
  Hello HelloOf(int node, const std::string& announced) const {
    return {.node = NodeOf(node),
            .log = Facts().log,
            .member = true,
            .peers = {{NodeOf(node), announced}}};
  }
  std::optional<std::string> Answer(const std::string& address, const Hello& hello) {
    return search_.OnAnswered(Facts(), kOwnAddress, {Asked().at(address), Encode(hello)}, &out_);
  }
  std::optional<std::string> AnswerAtSeed(const Hello& hello) {
    search_.ReplaceHints({{.host = "192.0.2.50", .bus_port = 17000}});
    Round();
    return Answer(kNew, hello);
  }
  const std::string& AddressOf(int node) const { return peers_.Find(NodeOf(node))->address; }

  Log log_;
  Peers reports_;
  LocalState local_;
  absl::Time now_ = kStart;
  bool has_majority_ = false;
  uint64_t last_ask_ = 0;
  PeerAddresses peers_;
  MemberSearch search_{peers_, last_ask_, /*first_turn=*/7};
  ControlOutput out_;
};

TEST_F(MemberSearchTest, AMemberIsRecordedWhereItAnswersAndLearnsThisNodesAddress) {
  EXPECT_EQ(AnswerAtSeed(HelloOf(1, kNew)), std::nullopt);
  EXPECT_EQ(AddressOf(1), kNew);
  ASSERT_TRUE(Asked(kAskMeet).contains(kNew));
  EXPECT_EQ(*DecodeMeetRequest(out_.asks.back().payload),
            (MeetRequest{kOwnAddress, NodeOf(1), /*only_follow=*/true}));
}

TEST_F(MemberSearchTest, AMembersIdInAnotherLogChangesNothing) {
  Hello stranger = HelloOf(1, kNew);
  stranger.log = IdOf<slots::LogId>(9);
  stranger.peers.push_back({NodeOf(2), "192.0.2.51:17000"});
  EXPECT_EQ(AnswerAtSeed(stranger), std::nullopt);
  Step();
  EXPECT_EQ(AddressOf(1), BusAddress(InfoOf(1)));
  EXPECT_TRUE(Asked(kAskMeet).empty());
  EXPECT_FALSE(Asked().contains("192.0.2.51:17000"));
}

TEST_F(MemberSearchTest, JoinDecidesIfThisNodeWasRemovedOrItsLogWasTakenIn) {
  Hello hello = HelloOf(1, kNew);
  hello.member = false;
  hello.sequence = 1000;
  EXPECT_EQ(AnswerAtSeed(hello), kNew);
  hello.log = IdOf<slots::LogId>(9);
  hello.joined = true;
  EXPECT_EQ(AnswerAtSeed(hello), kNew);
}

TEST_F(MemberSearchTest, AReportedAddressCountsOnlyAfterTheMemberAnswersThere) {
  Hello hello = HelloOf(1, kNew);
  hello.peers.push_back({NodeOf(2), "192.0.2.51:17000"});
  AnswerAtSeed(hello);
  Step();
  EXPECT_EQ(AddressOf(2), BusAddress(InfoOf(2)));
  Answer("192.0.2.51:17000", HelloOf(2, "192.0.2.51:17000"));
  EXPECT_EQ(AddressOf(2), "192.0.2.51:17000");
}

TEST_F(MemberSearchTest, ALinkedMemberKeepsItsAddressIfItAlsoAnswersAtAnother) {
  peers_.OnLink(NodeOf(1), true);
  AnswerAtSeed(HelloOf(1, BusAddress(InfoOf(1))));
  EXPECT_EQ(AddressOf(1), BusAddress(InfoOf(1)));
}

TEST_F(MemberSearchTest, AFoundAddressHoldsUntilTheLedgerHasTheMembersNextProcess) {
  peers_.OnFound(Facts(), {NodeOf(1), "192.0.2.49:17000"}, &out_);
  peers_.OnFound(Facts(), {NodeOf(1), kNew}, &out_);
  log_.Restart(2);
  TakeMap();
  EXPECT_EQ(AddressOf(1), kNew);
  log_.Restart(1);  // The member is back at its first address.
  TakeMap();
  EXPECT_EQ(AddressOf(1), BusAddress(InfoOf(1)));
}

TEST_F(MemberSearchTest, VerifyingAnAddressNotifiesNobody) {
  has_majority_ = true;
  search_.Verify(kNew);
  Round();
  Answer(kNew, HelloOf(1, kNew));
  EXPECT_EQ(AddressOf(1), kNew);
  EXPECT_TRUE(Asked(kAskMeet).empty());
}

TEST_F(MemberSearchTest, EachRoundResolvesANameAgainAndAFailureIsLoggedOnce) {
  search_.ReplaceHints({{.host = "db", .bus_port = 1}, {.host = "db", .bus_port = 2}});
  for (const size_t notes : {1, 0}) {
    Round();
    EXPECT_EQ(out_.lookups, std::vector<std::string>{"db"});
    Round();
    EXPECT_TRUE(out_.lookups.empty()) << "The lookup is still open.";
    search_.OnResolved({"db", absl::UnavailableError("no such name")}, &out_);
    EXPECT_EQ(out_.notes.size(), notes);
  }
  Round();
  search_.OnResolved({"db", std::vector<std::string>{"192.0.2.7", "2001:db8::7"}}, &out_);
  Step();
  for (const char* address : {"192.0.2.7:1", "192.0.2.7:2", "[2001:db8::7]:1", "[2001:db8::7]:2"}) {
    EXPECT_TRUE(Asked().contains(address)) << address;
  }
}

TEST_F(MemberSearchTest, WithAMajorityANodeSearchesRarelyAndOnlyWhileAMemberIsDead) {
  has_majority_ = true;
  search_.ReplaceHints({{.host = "db", .bus_port = 1}});
  const auto lookups_in_two_periods = [this] {
    size_t lookups = 0;
    for (uint64_t i = 0; i < 2 * MemberSearch::kRoundsPerSearchWithMajority; ++i) {
      Round();
      lookups += out_.lookups.size();
      search_.OnResolved({"db", std::vector<std::string>()}, &out_);
    }
    return lookups;
  };
  ASSERT_FALSE(Facts().map.FindNode(NodeOf(0))->voter);
  reports_.Hear(now_, {.node = NodeOf(1)});
  EXPECT_EQ(lookups_in_two_periods(), 0U);
  reports_.DeclareDead(now_, NodeOf(1));
  EXPECT_EQ(lookups_in_two_periods(), 2U);
}

TEST_F(MemberSearchTest, ANodeAloneIgnoresItsSeeds) {
  peers_.Clear(&out_);
  search_.ReplaceHints({{.host = "db", .bus_port = 1}, {.host = "192.0.2.7", .bus_port = 1}});
  search_.Verify(kNew);
  Round();
  EXPECT_TRUE(out_.asks.empty() && out_.lookups.empty());
}

TEST_F(MemberSearchTest, LookupsAreBounded) {
  std::vector<AddressHint> seeds(100, {.bus_port = 1});
  for (size_t i = 0; i < seeds.size(); ++i) seeds[i].host = StrCat("db-", i);
  search_.ReplaceHints(seeds);
  size_t lookups = 0;
  for (int round = 0; round < 20; ++round) {
    Round();
    lookups += out_.lookups.size();
  }
  EXPECT_EQ(lookups, MemberSearch::kLookupsOpenMax);
}

TEST_F(MemberSearchTest, AllAddressesOfANameAreProbedInBoundedRounds) {
  search_.ReplaceHints({{.host = "db", .bus_port = 1}});
  std::vector<std::string> ips(MemberSearch::kQueuedMax + 200);
  for (size_t i = 0; i < ips.size(); ++i) ips[i] = StrCat("10.0.", i / 256, ".", i % 256);
  std::set<std::string> probed;
  for (int round = 0; round < 60; ++round) {
    Round();
    search_.OnResolved({"db", ips}, &out_);
    Step();
    const std::map<std::string, uint64_t> asked = Asked();
    for (const auto& [address, ask] : asked) {
      if (address.starts_with("10.")) probed.insert(address);
      search_.OnAnswered(Facts(), kOwnAddress, {ask, absl::UnavailableError("refused")}, &out_);
      Step();
    }
    ASSERT_LE(out_.asks.size(), MemberSearch::kProbesPerRoundMax);
  }
  EXPECT_EQ(probed.size(), ips.size());
}

}  // namespace
}  // namespace slotmesh::node::machine_sim
