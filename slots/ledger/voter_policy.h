// Decides which member gets or loses a vote next. These are pure functions of what the leader
// knows. The result is one step, because the voters change one at a time (SAFETY 10).
//
// WantedVoters gives the number of voters, and voter_placement.h chooses them. Dead voters count as
// members, so a cluster of three does not shrink to one voter because one node is down. They are
// replaced if another member can take over. The number grows only when two learners have caught up,
// so an even number lasts for one round.
#ifndef SLOTMESH_SLOTS_LEDGER_VOTER_POLICY_H_
#define SLOTMESH_SLOTS_LEDGER_VOTER_POLICY_H_

#include <map>
#include <set>
#include <variant>

#include "slots/ledger/raft_types.h"
#include "slots/machines.h"
#include "slots/slot_map.h"

namespace slotmesh::ledger {

inline constexpr size_t kVotersMax = 15;

struct VoterFacts {
  const Configuration* configuration = nullptr;
  const slots::SlotMapData* map = nullptr;
  std::set<NodeId> alive;
  std::set<NodeId> leaving;            // Members that must lose their vote, so that they can go.
  std::map<NodeId, ServerId> servers;  // Which server a node runs, where it said so.
  std::set<ServerId> caught_up;        // Learners that have (nearly) the whole log.
  // Voters that lack a committed entry. They may have died since `alive` was reported.
  std::set<ServerId> lagging;
  NodeId leader;
  size_t fixed_voters = 0;  // See WantedVoters.
  slots::Machines machines;
};

struct KeepVoters {};
struct InviteNode {
  NodeId node;
};
struct ChangeVoters {
  Configuration next;
};
using VoterStep = std::variant<KeepVoters, InviteNode, ChangeVoters>;

// The number of voters for `map`, if `members` of its nodes may vote. It is odd, because an even
// number survives no more failures than the odd one below it. It is at most `members` and at most
// kVotersMax. Within these bounds it is `fixed_voters`, unless that is 0. Otherwise:
//   - Each primary with slots has a vote, so a majority outlives any minority of the primaries.
//   - Replicas fill the number up to five.
//   - Replicas stay a minority, so a majority outlives all of them. A single shard is the
//     exception, because its primary could not fail over if it held the majority alone.
size_t WantedVoters(const slots::SlotMapData& map, size_t members, size_t fixed_voters);

VoterStep NextVoterStep(const VoterFacts& facts);

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_VOTER_POLICY_H_
