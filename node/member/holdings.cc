#include "node/member/holdings.h"

#include <string>

#include "node/persist/outdated_mark.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

uint64_t CountKeysIn(const Keyspace& keyspace, slots::Slot slot) {
  if (keyspace.IsWhole(slot)) return keyspace.database(slot).size();
  uint64_t keys = 0;
  for (int i = 0; i < keyspace.database_count(); ++i) keys += keyspace.database(i).slot_size(slot);
  return keys;
}

bool PersistenceIsOff(const Config& config) { return config.save.empty() && !config.appendonly; }

bool IsCurrentFile(const std::string& path) {
  return !StampOf(path).empty() && !FindOutdatedMark(path).has_value();
}

}  // namespace

uint64_t CountKeys(const Keyspace& keyspace, const slots::SlotSet& slots) {
  if (keyspace.size() == 0) return 0;
  uint64_t keys = 0;
  slots.ForEach([&](slots::Slot slot) { keys += CountKeysIn(keyspace, slot); });
  return keys;
}

bool HasCurrentAof(const Config& config) {
  return IsCurrentFile(StrCat(config.appenddirname, "/", config.appendfilename, ".manifest"));
}

bool KeepsNoFiles(const Config& config) {
  return PersistenceIsOff(config) && !HasCurrentAof(config);
}

admin::Holdings GatherHoldings(const Engine& engine, const slots::SlotMap& map) {
  admin::Holdings holdings{.keys = engine.keyspace.size()};
  if (holdings.keys == 0) return holdings;
  holdings.lost_on_restart =
      PersistenceIsOff(engine.config) && !IsCurrentFile(engine.config.dbfilename);
  for (int number = 0; number < slots::kSlotCount; ++number) {
    const auto slot = static_cast<slots::Slot>(number);
    if (map.Owner(slot) == nullptr && CountKeysIn(engine.keyspace, slot) > 0) {
      holdings.unowned_slots.Add(slot);
    }
  }
  return holdings;
}

}  // namespace slotmesh::node
