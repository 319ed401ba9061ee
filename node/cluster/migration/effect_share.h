// Decides which part of a journaled write belongs to a slot move.
//
// The effect of a built-in command lies in one slot. A module may replicate any words, so its
// effect may span moving and other slots. Such an effect is split if its row allows that, and is
// never sent in half otherwise. Engine thread only, because a module may be asked for the keys.
#ifndef SLOTMESH_NODE_CLUSTER_MIGRATION_EFFECT_SHARE_H_
#define SLOTMESH_NODE_CLUSTER_MIGRATION_EFFECT_SHARE_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/engine/engine.h"
#include "node/journal/journal.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

struct EffectShare {
  enum class Kind : uint8_t { kNothing, kAll, kPart, kIndivisible };

  Kind kind = Kind::kNothing;
  std::vector<std::string_view> words = {};  // The command of a kPart. They view the effect's.
};

EffectShare ShareOfEffect(const Engine& engine, const Effect& effect, const slots::SlotSet& moving);

// The slots of the effect's database and of those that its words name. REQUIRES: that database is
// whole, and `command` is the effect's.
slots::SlotSet WholeSlotsOf(const Command& command, const Effect& effect);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_MIGRATION_EFFECT_SHARE_H_
