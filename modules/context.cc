#include "modules/context.h"

#include <string_view>

#include "modules/blocked_client.h"
#include "modules/modules.h"
#include "slots/base/strings.h"

using slotmesh::modules::AutoFreed;

bool RedisModuleCtx::replays() const {
  using slotmesh::node::RequestOrigin;
  if (caller() == nullptr) return false;
  const RequestOrigin origin = caller()->origin();
  return origin == RequestOrigin::kReplication || origin == RequestOrigin::kAof ||
         origin == RequestOrigin::kMigration;
}

void RedisModuleCtx::NoteWrite(int slot) {
  if (client == nullptr) return;
  slotmesh::node::Engine& live = modules.engine();
  const bool in_cluster = live.role->in_cluster();
  // A read may change a replica's data, such as a cache. That stays local and needs no lease.
  if (in_cluster && live.replication.is_replica) return;
  client->has_unsent_write = true;
  if (blocked_client == nullptr || !in_cluster) return;
  if (live.keyspace.IsWhole(database)) slot = database;
  if (slot < 0 || slot >= slotmesh::slots::kAllSlotCount) return;
  const auto written = static_cast<slotmesh::slots::Slot>(slot);
  const bool left = blocked_client->departed != nullptr &&
                    blocked_client->departed->Contains(written) &&
                    !modules.cluster()->HasKeysOf(written);
  if (left || !live.role->MayChange(written)) blocked_client->lost_write = true;
}

bool RedisModuleCtx::Remove(void* thing) {
  // What was made last goes first, as a rule.
  for (size_t i = tracked.size(); i > 0; --i) {
    if (tracked[i - 1].thing != thing) continue;
    tracked.erase(tracked.begin() + static_cast<ptrdiff_t>(i - 1));
    return true;
  }
  return false;
}

void RedisModuleCtx::FreeAllTracked() {
  // Freeing one may untrack others (a reply its elements).
  while (!tracked.empty()) {
    const AutoFreed last = tracked.back();
    tracked.pop_back();
    last.free(last.thing);
  }
}

void RedisModuleCtx::LogWarning(std::string_view text) const {
  modules.host().log.Warning(
      slotmesh::StrCat("<", module == nullptr ? std::string("module") : module->name, "> ", text));
}
