#include "node/cluster/policy/held_slots.h"

#include <utility>

#include "slots/base/strings.h"

namespace slotmesh::node {

HeldSlots::Output HeldSlots::Step(const Input& input, absl::FunctionRef<Held()> find_held) {
  const slots::ShardInfo* own = input.map.ShardOf(input.self.node);
  if (own == nullptr) return {};
  const slots::LogId log = input.map.version().log;
  has_kept_keys_ &= own->slots.empty() && input.map.data().nodes.size() == 1;
  if (std::exchange(may_drop_, false) && std::exchange(has_kept_keys_, false)) {
    return {
        .drop_copy = true,
        .note = StrCat("This node is no member of its cluster any more: it removes its copy of ",
                       Counted(find_held().keys, "key"), ", which is out of date")};
  }
  if (input.map.data().nodes.size() > 1) {
    member_of_ = log;
    was_replica_ = own->primary != input.self.node;
  }
  // A replica's keys are its primary's. A restarted primary first resumes its shard.
  if (own->primary != input.self.node) settled_ = true;
  if (own->primary != input.self.node || own->primary_boot != input.self.boot) return {};
  if (HasLeft(input.map, input.decided)) {
    member_of_ = {};
    settled_ = true;
    return Leave(*own, find_held());
  }
  if (settled_ || input.decided.seal.has_value() || input.now_ms < next_ms_) return {};
  next_ms_ = input.now_ms + kRetryMillis;
  return Claim(input, *own, find_held());
}

bool HeldSlots::HasLeft(const slots::SlotMap& map, const ledger::View& decided) const {
  return !member_of_.is_zero() && member_of_ != map.version().log && map.data().nodes.size() == 1 &&
         !decided.HasJoined(member_of_);
}

HeldSlots::Output HeldSlots::Leave(const slots::ShardInfo& own, const Held& held) {
  if (was_replica_ || held.keys == 0 || !own.slots.empty()) return {};
  has_kept_keys_ = true;
  return {.note = StrCat(
              "This node is no member of its cluster any more, and still holds ",
              Counted(held.keys, "key"),
              ", which it does not serve. FLUSHALL removes them; a restart makes it the owner of "
              "their slots in a cluster of its own")};
}

HeldSlots::Output HeldSlots::Claim(const Input& input, const slots::ShardInfo& own,
                                   const Held& held) {
  Output out;
  slots::SlotSet free;
  slots::SlotSet others;
  held.slots.ForEach([&](slots::Slot slot) {
    const slots::ShardInfo* owner = input.map.Owner(slot);
    if (owner == nullptr) free.Add(slot);
    if (owner != nullptr && owner != &own) others.Add(slot);
  });
  if (!free.empty()) {
    if (claimed_.empty()) {
      out.note = StrCat("The loaded files hold keys of ", free.count(),
                        " slots that nobody owns: this node takes responsibility for them");
    }
    claimed_ |= free;
    out.claim = ledger::SlotsAssigned{own.id, own.epoch, free};
    return out;
  }
  settled_ = true;
  if (others.empty()) return out;
  out.note = StrCat("The loaded files hold keys of ", others.count(),
                    " slots that other shards own (", others.ToString(),
                    "): they are not served here. CLUSTER GETKEYSINSLOT lists them, and "
                    "slotmesh recover-keys sends them to their owners or discards them");
  return out;
}

}  // namespace slotmesh::node
