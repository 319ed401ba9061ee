#include "node/cluster/migration/effect_share.h"

#include <algorithm>
#include <optional>

#include "slots/hash_slot.h"
#include "slots/key_spec.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {
namespace {

using ShareKind = EffectShare::Kind;

// True if the words are groups that each begin with a key and work alone, as in DEL and MSET. The
// tip tells clients the same. A count before the keys, as in MSETEX, would become wrong.
bool IsSplittable(const Command& command, const slots::KeyRefs& keys) {
  const auto& tips = command.spec().tips;
  return keys[0].word == 1 && std::ranges::contains(tips, "request_policy:multi_shard");
}

EffectShare ShareOfHashSlots(const Command& command, Args words, const slots::SlotSet& moving) {
  slots::KeyRefs keys;
  if (Has(command.flags(), Flag::kShardPubSub) || !command.FindKeys(words, &keys)) return {};
  const auto moves = [&](const slots::KeyRef& key) {
    return moving.Contains(slots::HashSlot(words[key.word]));
  };
  if (std::ranges::none_of(keys, moves)) return {};
  if (std::ranges::all_of(keys, moves)) return {ShareKind::kAll};
  if (!IsSplittable(command, keys)) return {ShareKind::kIndivisible};
  EffectShare share = {ShareKind::kPart, {words[0]}};
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!moves(keys[i])) continue;
    const size_t end = i + 1 < keys.size() ? keys[i + 1].word : words.size();
    share.words.insert(share.words.end(), words.begin() + keys[i].word, words.begin() + end);
  }
  return share;
}

EffectShare ShareOfWholeSlots(const Command& command, const Effect& effect,
                              const slots::SlotSet& moving) {
  // A module's command may change keys that it does not name. Other commands without keys, such as
  // PUBLISH, do not use the database.
  const bool names_keys = command.has_keys() && !Has(command.flags(), Flag::kShardPubSub);
  if (!names_keys && !Has(command.flags(), Flag::kModule)) return {};
  const slots::SlotSet used = WholeSlotsOf(command, effect);
  if (!moving.Intersects(used)) return {};
  return {moving.ContainsAll(used) ? ShareKind::kAll : ShareKind::kIndivisible};
}

}  // namespace

EffectShare ShareOfEffect(const Engine& engine, const Effect& effect,
                          const slots::SlotSet& moving) {
  const bool whole = engine.keyspace.IsWhole(effect.database);
  if (!effect.via_replicate) {
    if (effect.slot < 0) return {};
    const auto slot = static_cast<slots::Slot>(whole ? effect.database : effect.slot);
    return {moving.Contains(slot) ? ShareKind::kAll : ShareKind::kNothing};
  }
  const Command* const command = engine.registry.ResolveOriginal(effect.argv);
  if (command == nullptr) return {};
  return whole ? ShareOfWholeSlots(*command, effect, moving)
               : ShareOfHashSlots(*command, effect.argv, moving);
}

slots::SlotSet WholeSlotsOf(const Command& command, const Effect& effect) {
  slots::SlotSet used;
  used.Add(static_cast<slots::Slot>(effect.database));
  for (size_t word = 1; word < effect.argv.size(); ++word) {
    const std::optional<int> named =
        command.spec().databases.NamedBy(effect.argv, word, slots::kAllSlotCount);
    // A lower number is an ordinary database, which no key of a whole one can reach.
    if (named.has_value() && slots::IsWholeSlot(*named)) used.Add(static_cast<slots::Slot>(*named));
  }
  return used;
}

}  // namespace slotmesh::node
