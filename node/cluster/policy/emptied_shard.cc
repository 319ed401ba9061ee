#include "node/cluster/policy/emptied_shard.h"

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

bool GetsSlots(const ledger::View& decided, const slots::ShardId& shard) {
  return std::any_of(decided.moves.begin(), decided.moves.end(),
                     [&](const ledger::MovePlan& move) { return move.target.shard == shard; });
}

}  // namespace

void EmptiedShard::Watch(const slots::ShardInfo& shard) {
  shard_ = shard.id;
  had_ = shard.slots.HashSlots();  // A shard does not follow its last whole database.
  told_ = false;
  proposed_on_ = {};
}

EmptiedShard::Output EmptiedShard::Step(const slots::SlotMap& map, const ledger::View& decided,
                                        const ledger::NodeBoot& self, bool allowed,
                                        int64_t now_ms) {
  Output out;
  const slots::ShardInfo* own = map.ShardOf(self.node);
  if (own == nullptr) return out;
  if (own->id != shard_ || !own->slots.empty()) {
    const bool taken_along = own->id != shard_ && !had_.empty() && own->primary != self.node &&
                             own->slots.ContainsAll(had_) && proposed_on_ == slots::MapVersion{};
    if (taken_along) {
      out.note = StrCat(
          "My primary lost its last slot and follows it. I'm a sub-replica! From now "
          "on I copy node ",
          own->primary.ToHex());
    }
    Watch(*own);
    return out;
  }
  if (had_.empty() || GetsSlots(decided, own->id)) return out;
  const slots::ShardInfo* taker = map.Owner(*had_.First());
  if (taker == nullptr) {  // Given up, not moved: that is no reason to follow.
    had_ = {};
    return out;
  }
  const bool leads = own->primary == self.node;
  if (!allowed) {
    if (leads && !told_) {
      out.note = StrCat("My last slot went to node ", taker->primary.ToHex(),
                        ". I am now an empty primary");
    }
    told_ = true;
    return out;
  }
  if (proposed_on_ == map.version() && now_ms < next_ms_) return out;
  proposed_on_ = map.version();
  next_ms_ = now_ms + kRetryMillis;
  ledger::NodeBoot goes = self;
  if (leads && !own->replicas.empty()) {
    goes = {own->replicas.front(), decided.BootOf(own->replicas.front())};
  }
  out.move = ledger::ReplicaAssigned{goes, taker->id, taker->epoch};
  if (!told_) {
    out.note = StrCat("My shard's last slot went to node ", taker->primary.ToHex(),
                      ": this node becomes its replica");
  }
  told_ = true;
  return out;
}

}  // namespace slotmesh::node
