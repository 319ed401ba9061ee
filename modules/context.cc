#include "modules/context.h"

#include <string_view>

#include "modules/modules.h"
#include "slots/strings.h"

using slotmesh::modules::AutoFreed;

bool RedisModuleCtx::replays() const {
  using slotmesh::node::RequestOrigin;
  if (caller() == nullptr) return false;
  const RequestOrigin origin = caller()->origin();
  return origin == RequestOrigin::kReplication || origin == RequestOrigin::kAof ||
         origin == RequestOrigin::kMigration;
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
