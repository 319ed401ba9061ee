#include "slots/ledger/standing.h"

#include <algorithm>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::ledger {
namespace {

NodeId NamedNode(char name) { return NodeId::FromBytes(std::string(20, name)); }

Standing Member(char name, uint64_t sequence, std::vector<uint64_t> views, Term term = 0,
                Index index = 0) {
  return {.node = NamedNode(name),
          .generation = 1,
          .sequence = sequence,
          .views = std::move(views),
          .last_term = term,
          .last_index = index};
}

// The choice, which must be the same in each order.
NodeId Choice(std::vector<Standing> members) {
  const NodeId chosen = HasMost(members)->node;
  for (size_t i = 0; i < 2 * members.size(); ++i) {
    std::rotate(members.begin(), members.begin() + 1, members.end());
    if (i == members.size()) std::reverse(members.begin(), members.end());
    EXPECT_EQ(HasMost(members)->node, chosen);
  }
  return chosen;
}

TEST(HasMost, ALogThatExtendsTheNewestCommittedViewWins) {
  EXPECT_EQ(Choice({Member('a', 11, {110}), Member('b', 10, {100, 110, 120}, 2, 30)}),
            NamedNode('b'));
}

TEST(HasMost, ANonVoterWinsAgainstALogThatEndsBeforeItsView) {
  EXPECT_EQ(Choice({Member('a', 10, {100, 110}, 2, 30), Member('b', 12, {120})}), NamedNode('b'));
}

TEST(HasMost, TheLongerLogOfADeposedLeaderLosesAgainstACommittedView) {
  EXPECT_EQ(Choice({Member('a', 10, {100, 111, 121, 131}, 2, 33), Member('b', 11, {110})}),
            NamedNode('b'));
}

TEST(HasMost, ALaterTermWinsAgainstALongerLog) {
  EXPECT_EQ(Choice({Member('a', 10, {100, 111, 121}, 2, 33), Member('b', 10, {100, 110}, 3, 32)}),
            NamedNode('b'));
}

TEST(HasMost, ALaterGenerationWinsAgainstAHigherSequence) {
  Standing recovered = Member('b', 12, {7});
  recovered.generation = 2;
  EXPECT_EQ(Choice({Member('a', 10, {100, 110, 120, 130}, 9, 99), recovered}), NamedNode('b'));
}

TEST(HasMost, TheLowestIdBreaksATie) {
  EXPECT_EQ(Choice({Member('c', 10, {100}), Member('a', 10, {100}), Member('b', 10, {100})}),
            NamedNode('a'));
}

TEST(HasMost, ANodeWithoutAViewIsNeverChosen) {
  EXPECT_EQ(Choice({Member('a', 99, {}), Member('b', 10, {100})}), NamedNode('b'));
  const std::vector<Standing> empty = {Member('a', 0, {})};
  EXPECT_EQ(HasMost(empty), nullptr);
}

TEST(CanVoteAs, Safety10ANodeThatLostItsLogHasNoVote) {
  const Standing intact{.node = NamedNode('a'), .server = 7, .votes = true};
  const Standing wiped{.node = NamedNode('a'), .server = 8};
  for (const Server& voter : {Server{7, NamedNode('a')}, Server{0, NamedNode('a')}}) {
    EXPECT_TRUE(CanVoteAs(intact, voter));
    EXPECT_FALSE(CanVoteAs(wiped, voter));
  }
  EXPECT_FALSE(CanVoteAs(intact, {0, NamedNode('b')}));
}

}  // namespace
}  // namespace slotmesh::ledger
