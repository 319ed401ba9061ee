#include "node/search/cluster/coverage.h"

#include <algorithm>

#include "node/cluster/link/peers.h"
#include "node/resp/errors.h"
#include "node/search/cluster/membership.h"
#include "node/search/indexes/memory_of.h"
#include "node/types/extension_type.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// False if the node's answer is no longer worth waiting for.
bool MayServe(const slots::NodeId& node, CallKind kind, const ClusterPicture& picture) {
  const slots::ShardInfo* shard = picture.map->ShardOf(node);
  if (shard == nullptr) return false;
  // Only a takeover gives a primary's slots another server, so gossip's opinion does not matter.
  if (kind != CallKind::kReplica) return shard->primary == node;
  // The primary can answer in place of a replica, so a suspicion is enough to give up on one.
  const PeerHealth* peer = FindPeer(picture, node);
  return peer == nullptr || peer->state == gossip::State::kAlive;
}

// True if the node runs a version that ignores the frames of search. Protocol 0 means unknown.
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
  // New subqueries have higher numbers, so the loop reaches them too. One step therefore routes a
  // subquery and calls its nodes.
  for (auto at = subqueries_.begin(); at != subqueries_.end() && status_.ok();) {
    auto& [call, subquery] = *at;
    if (subquery.due_ns > now_ns) {
      ++at;
    } else if (subquery.state == Subquery::State::kUnrouted) {
      Route(subquery, picture);
      at = subqueries_.erase(at);
    } else if (!MayServe(subquery.node, subquery.assignment.kind, picture)) {
      // The node has lost its role, and may never answer.
      if (subquery.state == Subquery::State::kCalled)
        outputs.push_back({Output::Type::kCancel, call, subquery.node});
      Retry(now_ns, subquery, subquery.assignment.slots, "the slot has no working primary");
      at = subqueries_.erase(at);
    } else if (LacksSearch(subquery.node, picture)) {
      // Retries would only end in a timeout, which would hide the cause.
      status_ =
          absl::FailedPreconditionError(StrCat("The node ", NameOf(*picture.map, subquery.node),
                                               " runs an older version without search"));
    } else {
      if (subquery.state == Subquery::State::kRouted) {
        outputs.push_back({Output::Type::kCall, call, subquery.node, subquery.assignment});
        subquery.state = Subquery::State::kCalled;
        subquery.called_ns = now_ns;
      } else {
        outputs.push_back({Output::Type::kProbe, call, subquery.node});
      }
      subquery.due_ns = now_ns + kProbeNanos;
      ++at;
    }
  }
  return outputs;
}

void Coverage::Route(const Subquery& subquery, const ClusterPicture& picture) {
  const slots::SlotMap& map = *picture.map;
  const auto add = [&](const slots::NodeId& node, Assignment assignment) {
    Add({.state = Subquery::State::kRouted,
         .assignment = std::move(assignment),
         .node = node,
         .backoff_ns = subquery.backoff_ns,
         .wait_reason = subquery.wait_reason});
  };
  slots::SlotSet left = subquery.assignment.slots;

  // A slot that moves key by key has keys on two primaries. Its source is called first, because
  // keys travel only towards the target. Slots with the same source and target share a call.
  std::map<std::pair<slots::NodeId, slots::NodeId>, slots::SlotSet> moving;
  for (const ledger::OpenedSlot& open : picture.decided->opened) {
    const slots::ShardInfo* owner = map.Owner(open.slot);
    if (open.migrating_to.is_zero() || owner == nullptr || !left.Contains(open.slot)) continue;
    moving[{owner->primary, TargetOf(map, open)}].Add(open.slot);
    left.Remove(open.slot);
  }
  for (const auto& [sides, slots] : moving) {
    const auto& [source, target] = sides;
    add(source, {.kind = CallKind::kMoveSource, .slots = slots, .peer = target});
  }

  // Each shard gets one call for all its other slots.
  while (const std::optional<slots::Slot> slot = left.First()) {
    const slots::ShardInfo* owner = map.Owner(*slot);
    if (owner == nullptr) {
      status_ = WireStatus(errors::kSlotNotServed);
      return;
    }
    // Only the first attempt goes to a replica, so one that lags cannot hold up the query.
    const bool tries_replica = options_.prefers_replicas && subquery.backoff_ns == 0;
    const slots::NodeId node = tries_replica ? ChooseReplica(*owner, picture) : owner->primary;
    const CallKind kind = node == owner->primary ? CallKind::kOwned : CallKind::kReplica;
    add(node, {.kind = kind, .slots = left & owner->slots, .peer = owner->primary});
    left -= owner->slots;
  }
}

slots::NodeId Coverage::ChooseReplica(const slots::ShardInfo& shard,
                                      const ClusterPicture& picture) const {
  // This node's own copy saves sending the result.
  if (picture.map->ShardOf(options_.self) == &shard) return options_.self;
  for (size_t i = 0; i < shard.replicas.size(); ++i) {
    const slots::NodeId& node =
        shard.replicas[(options_.replica_choice + i) % shard.replicas.size()];
    if (MayServe(node, CallKind::kReplica, picture) && !LacksSearch(node, picture)) return node;
  }
  return shard.primary;
}

void Coverage::OnPart(uint64_t call, PartFrame part) {
  const auto found = subqueries_.find(call);
  if (found == subqueries_.end() || found->second.state != Subquery::State::kCalled || done())
    return;
  Subquery& subquery = found->second;
  // The next window will lie in the buffers of the link before it arrives here.
  if (part.ends_window && !std::exchange(subquery.expects_window, true))
    held_bytes_ += kWindowBytes;
  held_bytes_ += MemoryOf(part.bytes);
  subquery.received.parts.push_back(std::move(part.bytes));
}

void Coverage::EndWindows(Subquery& subquery) {
  if (std::exchange(subquery.expects_window, false)) held_bytes_ -= kWindowBytes;
}

void Coverage::OnAnswer(int64_t now_ns, uint64_t call, AnswerFrame frame) {
  const auto found = subqueries_.find(call);
  if (found == subqueries_.end() || found->second.state != Subquery::State::kCalled) return;
  Subquery subquery = std::move(subqueries_.extract(found).mapped());
  EndWindows(subquery);
  const slots::SlotSet& asked = subquery.assignment.slots;
  Answer& answer = frame.answer;
  switch (answer.outcome) {
    case CallOutcome::kServed:
      // A part was lost, or the answer does not fit the call.
      if (frame.part_count != subquery.received.parts.size() || answer.served.empty() ||
          !asked.ContainsAll(answer.served)) {
        return Retry(now_ns, subquery, asked, "its answer was incomplete");
      }
      return Accept(now_ns, std::move(subquery), std::move(answer));
    case CallOutcome::kRefused:
      return Retry(now_ns, subquery, asked, answer.reason);
    case CallOutcome::kInterrupted: {
      // Past the limit, `half` has all slots, and the first Retry() only discards the parts.
      const bool splits = subqueries_.size() < kSplitSubqueriesMax;
      const slots::SlotSet half = splits ? UpperHalf(asked) : asked;
      Retry(now_ns, subquery, asked - half, answer.reason);
      return Retry(now_ns, subquery, half, answer.reason);
    }
    case CallOutcome::kFailed:
      return status_.Update(WireStatus("-" + answer.reason));
  }
}

void Coverage::Accept(int64_t now_ns, Subquery subquery, Answer answer) {
  const Assignment& asked = subquery.assignment;
  slots::SlotSet unserved = asked.slots - answer.served;
  if (!subquery.received.parts.empty())
    served_calls_.push_back({subquery.node, now_ns - subquery.called_ns});
  if (asked.kind == CallKind::kMoveSource || asked.kind == CallKind::kReplica) {
    // SAFETY 58: this result counts only if the peer answers a second call for the same slots.
    const CallKind second =
        asked.kind == CallKind::kMoveSource ? CallKind::kMoveTarget : CallKind::kConfirmReplica;
    Add({.state = Subquery::State::kRouted,
         .assignment = {.kind = second,
                        .slots = answer.served,
                        .excluded_keys = std::move(answer.keys),
                        .first_version = answer.version},
         .node = asked.peer,
         .backoff_ns = subquery.backoff_ns,
         .first_result = std::exchange(subquery.received, {})});
  } else if (asked.kind == CallKind::kOwned || unserved.empty()) {
    // An owner's result covers exactly the slots that it has served, so a subset is usable.
    for (ShardResult* result : {&subquery.first_result, &subquery.received}) {
      if (!result->parts.empty()) results_.push_back(std::exchange(*result, {}));
    }
  } else {
    // A second call has served only some slots. The first call's result cannot be divided by slots,
    // so both results are discarded.
    unserved = asked.slots;
  }
  if (!unserved.empty()) Retry(now_ns, subquery, unserved, "the slot is moving");
}

void Coverage::Retry(int64_t now_ns, Subquery& subquery, const slots::SlotSet& slots,
                     std::string wait_reason) {
  EndWindows(subquery);
  for (ShardResult* result : {&subquery.first_result, &subquery.received}) {
    for (const std::string& part : std::exchange(result->parts, {})) held_bytes_ -= MemoryOf(part);
  }
  if (slots.empty()) return;
  const int64_t backoff_ns =
      std::clamp(2 * subquery.backoff_ns, kBackoffNanosMin, kBackoffNanosMax);
  Add({.assignment = {.slots = slots},
       .node = subquery.node,
       .due_ns = now_ns + backoff_ns,
       .backoff_ns = backoff_ns,
       .wait_reason = std::move(wait_reason)});
}

std::vector<Coverage::Output> Coverage::Abandon() {
  std::vector<Output> outputs;
  for (const auto& [call, subquery] : std::exchange(subqueries_, {})) {
    if (subquery.state == Subquery::State::kCalled)
      outputs.push_back({Output::Type::kCancel, call, subquery.node});
  }
  return outputs;
}

int64_t Coverage::next_step_ns() const {
  int64_t next_ns = INT64_MAX;
  for (const auto& [call, subquery] : subqueries_) next_ns = std::min(next_ns, subquery.due_ns);
  return next_ns;
}

std::string Coverage::DescribeWait(const slots::SlotMap& map) const {
  const Subquery& subquery = subqueries_.begin()->second;
  const std::string node =
      map.FindNode(subquery.node) == nullptr ? "the owner" : NameOf(map, subquery.node);
  return StrCat(node, " has not served slot ", *subquery.assignment.slots.First(), ", because ",
                subquery.wait_reason);
}

}  // namespace slotmesh::node::search
