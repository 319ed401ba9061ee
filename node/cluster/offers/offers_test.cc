// MajorityOffer and PeerFetch.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "gossip/sim/random.h"
#include "node/cluster/offers/majority_offer.h"
#include "node/cluster/offers/peer_fetch.h"

namespace slotmesh::node {
namespace {

// Nodes a to e, of which a, b and c vote. This node is a.
class OffersTest : public testing::Test {
 protected:
  OffersTest() {
    for (char name = 'a'; name <= 'e'; ++name) {
      view_.map.nodes.push_back({.id = Node(name), .voter = name <= 'c'});
      if (name <= 'c') view_.voters.push_back(Node(name));
    }
  }
  static slots::NodeId Node(char name) { return slots::NodeId::FromBytes(std::string(20, name)); }

  // Each voter's name and its first part. A question's number is that name.
  std::string Ask(MajorityOffer& offer) {
    std::string asked;
    offer.AskVoters(now_, view_, Node('a'), [&](const slots::NodeInfo& voter, size_t first) {
      asked += voter.id.bytes()[0] + std::to_string(first);
      return MajorityOffer::Question{.ask = static_cast<uint64_t>(voter.id.bytes()[0])};
    });
    return asked;
  }
  const slots::NodeInfo* Source(PeerFetch& fetch) {
    const auto is_alive = [](const slots::NodeId& node) { return node != Node('b'); };
    return fetch.NextSource(now_, view_, Node('a'), is_alive, random_);
  }

  ledger::View view_;
  absl::Time now_ = absl::UnixEpoch();
  sim::Random random_{1};
};

TEST_F(OffersTest, AMajorityMustHaveEveryPartOnItsDisks) {
  MajorityOffer offer(now_, 2);
  EXPECT_EQ(Ask(offer), "b0c0");
  EXPECT_FALSE(offer.OnAnswer(now_, 'd', true));
  EXPECT_TRUE(offer.OnAnswer(now_, 'b', true));
  EXPECT_FALSE(offer.HasMajority(view_, Node('a'), true));
  EXPECT_EQ(Ask(offer), "b1");
  offer.OnAnswer(now_, 'b', true);
  EXPECT_FALSE(offer.HasMajority(view_, Node('a'), false));
  EXPECT_TRUE(offer.HasMajority(view_, Node('a'), true));
}

TEST_F(OffersTest, ARefusedOfferBacksOffAndFailsForGood) {
  MajorityOffer offer(now_, 1);
  int tries = 0;
  for (; !offer.HasFailed(now_); now_ = offer.NextDeadline(), ++tries) {
    Ask(offer);
    ASSERT_TRUE(offer.OnAnswer(now_, 'b', false));
  }
  EXPECT_EQ(now_, absl::UnixEpoch() + MajorityOffer::kTimeout);
  EXPECT_EQ(tries, 11);
  offer.OnAnswer(now_, 'c', true);
  EXPECT_TRUE(offer.HasFailed(now_));
}

TEST_F(OffersTest, AFetchAsksLiveVotersFirstAndBoundsItsOpenQuestions) {
  PeerFetch fetch;
  for (uint64_t ask = 1; ask <= PeerFetch::kOpenMax; ++ask) {
    EXPECT_EQ(Source(fetch), &view_.map.nodes[2]);
    fetch.OnAsked(ask);
    EXPECT_EQ(Source(fetch), nullptr);
    now_ = fetch.NextDeadline();
  }
  EXPECT_EQ(Source(fetch), nullptr);
  EXPECT_TRUE(fetch.OnAnswer(now_, 1));
  EXPECT_FALSE(fetch.OnAnswer(now_, 1));
  now_ += PeerFetch::kRetryMin;
  EXPECT_NE(Source(fetch), nullptr);
}

}  // namespace
}  // namespace slotmesh::node
