#include "node/commands/common/allocation.h"

#include <algorithm>
#include <string_view>

#include "node/engine/memory_limit.h"
#include "node/stats/process.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Any write may exceed a limit by the size of its own arguments, which are often as large.
constexpr uint64_t kUncheckedBytes = 1 << 20;

bool FitsBeside(uint64_t bytes, uint64_t kept, uint64_t limit) {
  return bytes <= limit - std::min(limit, kept);
}

// The name of a limit that leaves no room for `bytes`, or an empty text. Nothing counts the bytes
// of evictable keys, so all keys count as evictable if one is.
std::string_view LimitWithoutRoom(const Engine& engine, const Database& database, uint64_t bytes) {
  const MemoryLimit& memory = *engine.memory_limit;
  if (const uint64_t limit = database.limit().maxmemory; limit != 0) {
    const uint64_t kept = memory.EvictableKeys(database) > 0 ? 0 : database.bytes();
    if (!FitsBeside(bytes, kept, limit)) return "the database's limit";
  }
  if (const uint64_t limit = engine.config.maxmemory; limit != 0) {
    const uint64_t kept =
        memory.EvictableKeys() > 0 ? engine.stats.startup_memory_bytes : memory.counted_bytes();
    if (!FitsBeside(bytes, kept, limit)) return "'maxmemory'";
  }
  const uint64_t machine = TotalSystemMemory();
  return machine == 0 || FitsBeside(bytes, memory.used_bytes(), machine) ? ""
                                                                         : "the machine's memory";
}

}  // namespace

bool AdmitAllocation(CommandContext& ctx, uint64_t bytes) {
  const Engine& engine = ctx.engine();
  if (bytes <= kUncheckedBytes || engine.memory_limit == nullptr || !RunsClientRequest(engine))
    return true;
  const std::string_view limit = LimitWithoutRoom(engine, ctx.db(), bytes);
  if (limit.empty()) return true;
  ctx.reply().Error(
      StrCat("OOM the command needs ", bytes, " bytes, which do not fit into ", limit));
  return false;
}

}  // namespace slotmesh::node
