#include "slots/ledger/standing.h"

#include <tuple>

namespace slotmesh::ledger {
namespace {

// True if the committed view of `other` is among the views of `member`.
bool Contains(const Standing& member, const Standing& other) {
  if (other.sequence < member.sequence) return false;
  const uint64_t place = other.sequence - member.sequence;
  return place < member.views.size() && member.views[place] == other.views.front();
}

}  // namespace

const Standing* HasMost(const std::vector<Standing>& members) {
  const Standing* committed = nullptr;
  for (const Standing& member : members) {
    if (member.views.empty()) continue;
    if (committed == nullptr ||
        std::tie(member.generation, member.sequence, committed->node) >
            std::tie(committed->generation, committed->sequence, member.node)) {
      committed = &member;
    }
  }
  if (committed == nullptr) return nullptr;
  const Standing* best = committed;
  for (const Standing& member : members) {
    if (Contains(member, *committed) &&
        std::tie(member.last_term, member.last_index, best->node) >
            std::tie(best->last_term, best->last_index, member.node)) {
      best = &member;
    }
  }
  return best;
}

bool CanVoteAs(const Standing& member, const Server& voter) {
  return member.node == voter.node && (voter.id == 0 ? member.votes : member.server == voter.id);
}

}  // namespace slotmesh::ledger
