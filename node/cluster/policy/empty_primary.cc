#include "node/cluster/policy/empty_primary.h"

#include <algorithm>
#include <utility>

#include "node/cluster/link/copy_state.h"
#include "node/cluster/link/peers.h"
#include "node/cluster/link/promotion.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::node {

ReplicaCopies SurveyReplicas(const ClusterPicture& picture, const slots::ShardInfo& shard) {
  ReplicaCopies copies;
  std::pair<bool, uint64_t> best_rank;
  for (const slots::NodeId& id : shard.replicas) {
    const PeerHealth* peer = FindPeer(picture, id);
    if (peer == nullptr || peer->state == gossip::State::kDead ||
        (peer->replication_offset == 0 && !peer->held_keys.has_value())) {
      copies.unknown = id;
      continue;
    }
    const uint64_t keys = peer->held_keys.value_or(0);
    const CopyState copy = CopyStateOf({peer->replication_offset, keys});
    if (copy == CopyState::kNone) continue;
    if (!MayBePromotedUnasked(*picture.decided, shard, *picture.map->FindNode(id))) {
      copies.barred = id;
    } else if (copy == CopyState::kCurrent) {
      copies.current = id;
    } else if (const std::pair rank(std::ranges::binary_search(shard.in_sync, id), keys);
               rank > best_rank) {
      best_rank = rank;
      copies.older = id;
    }
  }
  return copies;
}

EmptyPrimary::Output EmptyPrimary::Step(const ClusterPicture& picture, const ledger::NodeBoot& self,
                                        int64_t now_ms) {
  const slots::ShardInfo* shard = picture.map->ShardOf(self.node);
  if (serves_ || !picture.data_missing || shard == nullptr) return {};
  // A map from before this process registered may lack a replica that holds a copy.
  if (picture.decided->BootOf(self.node) != self.boot) return {};
  const ReplicaCopies copies = SurveyReplicas(picture, *shard);
  if (!copies.current.is_zero()) return {};
  if (!copies.unknown.is_zero() || !copies.barred.is_zero()) {
    return {.note = NoteWait(*picture.map, copies, now_ms)};
  }
  if (copies.older.is_zero()) {
    serves_ = true;
    return {.serve = true,
            .note = StrCat("This node keeps no data files, and no replica holds a copy. It serves "
                           "its ",
                           slots::DescribeOwned(shard->slots), " empty.")};
  }
  if (now_ms < retry_at_ms_) return {};
  retry_at_ms_ = now_ms + kRetryMillis;
  const ledger::NodeBoot next{copies.older, picture.decided->BootOf(copies.older)};
  return {.hand_over = PromoteWithLoss(*picture.decided, *shard, next),
          .note = StrCat("This node restarted empty. It hands its shard to the replica ",
                         NameOf(*picture.map, copies.older), ", which still holds keys.")};
}

std::string EmptyPrimary::NoteWait(const slots::SlotMap& map, const ReplicaCopies& copies,
                                   int64_t now_ms) {
  const bool barred = !copies.barred.is_zero();
  const slots::NodeId& replica = barred ? copies.barred : copies.unknown;
  if (std::exchange(awaited_, replica) != replica) note_at_ms_ = now_ms + kNoteWaitMillis;
  if (!note_at_ms_.has_value() || now_ms < *note_at_ms_) return "";
  note_at_ms_.reset();
  const std::string name = NameOf(map, replica);
  if (barred) {
    return StrCat("This node restarted empty. The replica ", name,
                  " holds data, but may not take over by itself. To promote it, run 'slotmesh "
                  "failover ",
                  name, " --force --accept-data-loss=recent-writes'.");
  }
  return StrCat("This node restarted empty and waits for the replica ", name,
                ", which may hold a copy. Start that replica. If it is lost for good, run "
                "'slotmesh remove-node ",
                name, "'.");
}

}  // namespace slotmesh::node
