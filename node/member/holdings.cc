#include "node/member/holdings.h"

#include <string>

#include "node/cluster/policy/count_keys.h"
#include "node/persist/outdated_mark.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

bool PersistenceIsOff(const Config& config) { return config.save.empty() && !config.appendonly; }

bool IsCurrentFile(const std::string& path) {
  return !StampOf(path).empty() && !FindOutdatedMark(path).has_value();
}

}  // namespace

bool HasCurrentAof(const Config& config) {
  return IsCurrentFile(StrCat(config.appenddirname, "/", config.appendfilename, ".manifest"));
}

bool KeepsNoFiles(const Config& config) {
  return PersistenceIsOff(config) && !HasCurrentAof(config);
}

admin::OwnCopy OwnCopyIn(const admin::ClusterView& view, bool serves_as_primary) {
  const slots::ShardInfo* const shard = view.map->ShardOf(view.myself);
  if (shard == nullptr || view.remembered) return {};
  admin::OwnCopy copy{.shard = shard->id, .offset = view.StateOf(view.myself).replication_offset};
  if (shard->primary == view.myself) {
    copy.state = serves_as_primary ? CopyState::kCurrent : CopyState::kOutdated;
    copy.has_all_writes = serves_as_primary;
  } else {
    // A replica never vouches for all writes. It may not have learned yet that it has left the
    // in-sync set, so only its offset can show that it has what another replica has.
    copy.state = view.CopyOf(view.myself);
  }
  return copy;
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
