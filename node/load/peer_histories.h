// Copies the histories of a member's direct peers, and supplies them when their owners are absent.
//
// The member asks each peer for its latest steps once in a step, which older releases answer too.
// It asks a new peer for its copy of this member's own past, and for its whole hour. It asks for
// that hour twice, because a peer that has just restarted may not have its past back yet.
//
// Engine thread only. Borrows `nodes` and `own`. Memory: kBytesMax.
#ifndef SLOTMESH_NODE_LOAD_PEER_HISTORIES_H_
#define SLOTMESH_NODE_LOAD_PEER_HISTORIES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "absl/types/span.h"
#include "admin/load/history_copies.h"
#include "node/engine/all_nodes.h"
#include "node/load/load_recorder.h"
#include "node/load/member_answers.h"

namespace slotmesh::node {

class PeerHistories {
 public:
  static constexpr size_t kBytesMax = size_t{2} << 20;
  // For each Step(). A new hub would otherwise stall on the whole hours of all members.
  static constexpr int kFullCopiesMax = 4;

  PeerHistories(AllNodes& nodes, LoadRecorder& own) : nodes_(nodes), own_(own) {}

  // Call once a second with the direct peers that are connected.
  void Step(absl::Span<const slots::NodeId> peers, int64_t unix_seconds);

  // These two answer LoadQuestion::Kind::kCallersHistory and kAbsentHistories.
  admin::MemberAnswers CopiesOf(const slots::NodeId& node, uint32_t steps) const;
  admin::MemberAnswers CopiesExcept(Args ids, uint32_t steps) const;
  // Calls `done` once with `histories` and all members' copies of the ones that are missing there.
  void AddAbsent(admin::MemberAnswers histories, uint32_t steps, TakeAnswers done);

 private:
  // A round is the number of a step since 1970.
  struct Peer {
    int64_t asked_round = 0;
    std::optional<int64_t> copied_round;  // Absent until the second answer.
    bool has_answered = false;
  };

  void Copy(const slots::NodeId& peer, uint32_t steps, int64_t unix_seconds);
  void RestoreFrom(const slots::NodeId& peer);
  // Calls `done` once, without answers if the peer gives none.
  void Call(const slots::NodeId& peer, const admin::LoadQuestion& question, TakeAnswers done);

  AllNodes& nodes_;
  LoadRecorder& own_;
  std::map<slots::NodeId, Peer> peers_;
  admin::HistoryCopies copies_{kBytesMax};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_LOAD_PEER_HISTORIES_H_
