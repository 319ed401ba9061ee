#include "node/search/cluster/coverage.h"

#include <algorithm>

#include "node/cluster/link/peers.h"
#include "node/resp/errors.h"
#include "node/search/cluster/membership.h"
#include "node/types/extension_type.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// False if an answer of the node is no longer worth waiting for.
bool MayServe(const slots::NodeId& node, Share share, const ClusterPicture& picture) {
  const slots::ShardInfo* shard = picture.map->ShardOf(node);
  if (shard == nullptr) return false;
  if (share != Share::kCopied) return shard->primary == node;
  const PeerHealth* peer = FindPeer(picture, node);
  return peer == nullptr || peer->state == gossip::State::kAlive;
}

bool LacksSearch(const slots::NodeId& node, const ClusterPicture& picture) {
  const PeerHealth* peer = FindPeer(picture, node);
  return peer != nullptr && peer->protocol != 0 && peer->protocol < kExtensionTypesProtocol;
}

// REQUIRES: the set is not empty.
slots::SlotSet UpperHalf(const slots::SlotSet& slots) {
  const std::vector<slots::Slot> all = slots.ToVector();
  return slots & slots::SlotSet::Of(all[all.size() / 2], all.back());
}

}  // namespace

Coverage::Coverage(const slots::SlotSet& slots, const Options& options) : options_(options) {
  Add({.assignment = {.slots = slots}});
}

std::vector<Coverage::Output> Coverage::Advance(int64_t now_ns, const ClusterPicture& picture) {
  std::vector<Output> outputs;
  // New pieces have higher numbers, so the loop reaches them too.
  for (auto at = pieces_.begin(); at != pieces_.end() && status_.ok();) {
    auto& [call, piece] = *at;
    if (piece.due_ns > now_ns) {
      ++at;
    } else if (piece.state == Piece::State::kUnrouted) {
      Route(piece, picture);
      at = pieces_.erase(at);
    } else if (!MayServe(piece.node, piece.assignment.share, picture)) {
      if (piece.state == Piece::State::kCalled)
        outputs.push_back({Output::Type::kCancel, call, piece.node});
      Retry(now_ns, piece, piece.assignment.slots, "the slot has no working primary");
      at = pieces_.erase(at);
    } else if (LacksSearch(piece.node, picture)) {
      status_ = absl::FailedPreconditionError(StrCat("The node ", NameOf(*picture.map, piece.node),
                                                     " runs an older version without search"));
    } else {
      piece.due_ns = now_ns + kProbeNanos;
      if (std::exchange(piece.state, Piece::State::kCalled) == Piece::State::kCalled) {
        outputs.push_back({Output::Type::kProbe, call, piece.node});
      } else {
        outputs.push_back({Output::Type::kCall, call, piece.node, piece.assignment});
      }
    }
  }
  return outputs;
}

void Coverage::Route(const Piece& piece, const ClusterPicture& picture) {
  const slots::SlotMap& map = *picture.map;
  const auto add = [&](const slots::NodeId& node, Assignment assignment) {
    Add({.state = Piece::State::kRouted,
         .assignment = std::move(assignment),
         .node = node,
         .pause_ns = piece.pause_ns,
         .obstacle = piece.obstacle});
  };
  slots::SlotSet left = piece.assignment.slots;
  std::map<std::pair<slots::NodeId, slots::NodeId>, slots::SlotSet> moving;
  for (const ledger::OpenedSlot& open : picture.decided->opened) {
    const slots::ShardInfo* owner = map.Owner(open.slot);
    if (open.migrating_to.is_zero() || owner == nullptr || !left.Contains(open.slot)) continue;
    moving[{owner->primary, TargetOf(map, open)}].Add(open.slot);
    left.Remove(open.slot);
  }
  for (const auto& [sides, slots] : moving)
    add(sides.first, {Share::kLeaving, slots, sides.second});

  while (const std::optional<slots::Slot> slot = left.First()) {
    const slots::ShardInfo* owner = map.Owner(*slot);
    if (owner == nullptr) {
      status_ = WireStatus(errors::kSlotNotServed);
      return;
    }
    const bool tries_copy = options_.prefers_replicas && piece.pause_ns == 0;
    const slots::NodeId node = tries_copy ? ChooseCopy(*owner, picture) : owner->primary;
    add(node, {node == owner->primary ? Share::kOwned : Share::kCopied, left & owner->slots,
               owner->primary});
    left -= owner->slots;
  }
}

slots::NodeId Coverage::ChooseCopy(const slots::ShardInfo& shard,
                                   const ClusterPicture& picture) const {
  if (picture.map->ShardOf(options_.self) == &shard) return options_.self;
  for (size_t i = 0; i < shard.replicas.size(); ++i) {
    const slots::NodeId& node = shard.replicas[(options_.spread + i) % shard.replicas.size()];
    if (MayServe(node, Share::kCopied, picture) && !LacksSearch(node, picture)) return node;
  }
  return shard.primary;
}

void Coverage::OnPart(uint64_t call, std::string bytes) {
  const auto found = pieces_.find(call);
  if (found == pieces_.end() || found->second.state != Piece::State::kCalled || done()) return;
  held_bytes_ += bytes.size();
  found->second.arriving.parts.push_back(std::move(bytes));
  if (held_bytes_ <= options_.held_bytes_max) return;
  status_ = absl::ResourceExhaustedError(
      StrCat("The shards' results exceed ", options_.held_bytes_max, " bytes"));
}

void Coverage::OnAnswer(int64_t now_ns, uint64_t call, AnswerFrame frame) {
  const auto found = pieces_.find(call);
  if (found == pieces_.end() || found->second.state != Piece::State::kCalled) return;
  Piece piece = std::move(pieces_.extract(found).mapped());
  const slots::SlotSet& asked = piece.assignment.slots;
  Answer& answer = frame.answer;
  switch (answer.outcome) {
    case CallOutcome::kServed:
      if (frame.part_count != piece.arriving.parts.size() || answer.served.empty() ||
          !asked.ContainsAll(answer.served)) {
        return Retry(now_ns, piece, asked, "its answer was incomplete");
      }
      return Accept(now_ns, std::move(piece), std::move(answer));
    case CallOutcome::kRefused:
      return Retry(now_ns, piece, asked, answer.reason);
    case CallOutcome::kInterrupted: {
      const slots::SlotSet half = pieces_.size() < kHalvedPiecesMax ? UpperHalf(asked) : asked;
      Retry(now_ns, piece, asked - half, answer.reason);
      return Retry(now_ns, piece, half, answer.reason);
    }
    case CallOutcome::kFailed:
      return status_.Update(WireStatus("-" + answer.reason));
  }
}

void Coverage::Accept(int64_t now_ns, Piece piece, Answer answer) {
  const Assignment& asked = piece.assignment;
  slots::SlotSet unserved = asked.slots - answer.served;
  if (asked.share == Share::kLeaving || asked.share == Share::kCopied) {
    Add({.state = Piece::State::kRouted,
         .assignment = {.share =
                            asked.share == Share::kLeaving ? Share::kArrived : Share::kConfirmed,
                        .slots = answer.served,
                        .excluded_keys = std::move(answer.keys),
                        .first_half = answer.moment},
         .node = asked.peer,
         .pause_ns = piece.pause_ns,
         .first_half = std::exchange(piece.arriving, {})});
  } else if (asked.share == Share::kOwned || unserved.empty()) {
    for (ShardResult* result : {&piece.first_half, &piece.arriving}) {
      if (!result->parts.empty()) results_.push_back(std::exchange(*result, {}));
    }
  } else {
    unserved = asked.slots;  // The first half cannot be divided by slots.
  }
  if (!unserved.empty()) Retry(now_ns, piece, unserved, "the slot is moving");
}

void Coverage::Retry(int64_t now_ns, Piece& piece, const slots::SlotSet& slots,
                     std::string obstacle) {
  for (ShardResult* result : {&piece.first_half, &piece.arriving}) {
    for (const std::string& part : std::exchange(result->parts, {})) held_bytes_ -= part.size();
  }
  if (slots.empty()) return;
  const int64_t pause_ns = std::clamp(2 * piece.pause_ns, kRetryNanosMin, kRetryNanosMax);
  Add({.assignment = {.slots = slots},
       .node = piece.node,
       .due_ns = now_ns + pause_ns,
       .pause_ns = pause_ns,
       .obstacle = std::move(obstacle)});
}

std::vector<Coverage::Output> Coverage::Abandon() {
  std::vector<Output> outputs;
  for (const auto& [call, piece] : std::exchange(pieces_, {})) {
    if (piece.state == Piece::State::kCalled)
      outputs.push_back({Output::Type::kCancel, call, piece.node});
  }
  return outputs;
}

int64_t Coverage::next_step_ns() const {
  int64_t next_ns = INT64_MAX;
  for (const auto& [call, piece] : pieces_) next_ns = std::min(next_ns, piece.due_ns);
  return next_ns;
}

std::string Coverage::DescribeObstacle(const slots::SlotMap& map) const {
  const Piece& piece = pieces_.begin()->second;
  const std::string node =
      map.FindNode(piece.node) == nullptr ? "the owner" : NameOf(map, piece.node);
  return StrCat(node, " has not served slot ", *piece.assignment.slots.First(), ", because ",
                piece.obstacle);
}

}  // namespace slotmesh::node::search
