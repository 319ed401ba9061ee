// How much of the ledger a member has, and which of several members has most. A quorum recovery
// starts from that member.
//
// A member has a newest view that it knows to be committed. A voter also has a log, which may reach
// beyond that view. The lost majority may have committed those entries, so a recovery keeps them.
// They may also stem from a deposed leader. Such a log must not win against a committed view that
// it contradicts, however long it is.
//
// Plain values and pure functions.
#ifndef SLOTMESH_SLOTS_LEDGER_STANDING_H_
#define SLOTMESH_SLOTS_LEDGER_STANDING_H_

#include <cstdint>
#include <vector>

#include "slots/ids.h"
#include "slots/ledger/raft_types.h"

namespace slotmesh::ledger {

struct Standing {
  NodeId node;
  ServerId server = 0;
  bool votes = false;  // The member's own log gives `server` a vote.
  // The version of the newest view that the member knows to be committed.
  uint64_t generation = 0;
  uint64_t sequence = 0;
  // Checksums of that view and of each later view that the log yields. Empty if the node has no
  // view that lists it as a member.
  std::vector<uint64_t> views;
  // The last entry of the log. Both are 0 unless the log yields the committed view.
  Term last_term = 0;
  Index last_index = 0;
  // The voters of the last view. Their ids are 0 if the member knows only their nodes.
  std::vector<Server> voters;
  friend bool operator==(const Standing&, const Standing&) = default;
};

// Among the members that have the newest committed view of all, returns the one with the most
// recent log by Raft's order. The lowest node id breaks a tie, so the result does not depend on the
// order of `members`. Null if no member has a view.
const Standing* HasMost(const std::vector<Standing>& members);

// True if `member` can cast the vote of `voter`. A node that lost its log cannot (SAFETY 10).
bool CanVoteAs(const Standing& member, const Server& voter);

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_STANDING_H_
