#include "admin/backup/slot_cover.h"

#include <algorithm>

namespace slotmesh::admin {

std::vector<SlotCover::Need> SlotCover::Plan(const backup::Layout& layout) {
  std::vector<Need> needs;
  slots::SlotSet planned;
  for (const backup::ShardLayout& shard : layout.shards) {
    if (!taken_.ContainsAll(shard.slots)) needs.push_back({&shard, shard.slots - taken_});
    Need overlay{.shard = &shard, .overlay = true};
    for (const auto& [slot, giver] : open_) {
      const bool has_keys =
          shard.slots.Contains(slot) || std::ranges::contains(shard.importing, slot);
      if (has_keys && shard.id != giver && !planned.Contains(slot)) overlay.slots.Add(slot);
    }
    planned |= overlay.slots;
    if (!overlay.slots.empty()) needs.push_back(overlay);
  }
  std::erase_if(open_, [&planned](const auto& one) { return !planned.Contains(one.first); });
  return needs;
}

slots::SlotSet SlotCover::Claim(const Need& need, const backup::ShardState& state) {
  slots::SlotSet held = state.slots;
  if (need.overlay) {
    for (const slots::Slot slot : state.importing) held.Add(slot);
    held &= need.slots;
    held.ForEach([this](slots::Slot slot) { overlaid_.insert(open_.extract(slot)); });
    return held;
  }
  held = (held & need.slots) - taken_;
  taken_ |= held;
  for (const slots::Slot slot : state.open) {
    if (held.Contains(slot)) open_[slot] = state.shard;
  }
  return held;
}

void SlotCover::Release(const Need& need, const slots::SlotSet& claimed) {
  if (need.overlay)
    return claimed.ForEach([this](slots::Slot slot) { open_.insert(overlaid_.extract(slot)); });
  taken_ -= claimed;
  claimed.ForEach([this](slots::Slot slot) { open_.erase(slot); });
}

}  // namespace slotmesh::admin
