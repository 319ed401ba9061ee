#include "admin/planning/copy_forecast.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr uint64_t kFullCachePercent = 90;
// `used_memory_dataset` includes buffers of about this size.
constexpr uint64_t kDatasetNoiseBytes = 4 << 20;
// A copy takes at least this share of its source's memory. Redis and Valkey need more than
// slotmesh.
constexpr uint64_t kCopyOfSlotmeshPercent = 90;
constexpr uint64_t kCopyOfOthersPercent = 50;

}  // namespace

void Arrival::Add(const KeyPool& more) {
  pool.keys += more.keys;
  pool.expiring_keys += more.expiring_keys;
  pool.bytes += more.bytes;
}

KeyPool KeysOfInfo(const InfoFields& info, std::optional<int> database) {
  KeyPool pool;
  for (const auto& [name, value] : info) {
    if (database.has_value() ? name != StrCat("db", *database) : !name.starts_with("db")) continue;
    const InfoFields counts = absl::StrSplit(value, absl::ByAnyChar(",="));
    pool.keys += InfoNumber(counts, "keys");
    pool.expiring_keys += InfoNumber(counts, "expires");
  }
  if (pool.keys == 0) return pool;
  // A whole database with its own limit reports its size as `used_memory`.
  pool.bytes = std::min(InfoNumber(info, "used_memory"),
                        InfoNumber(info, "used_memory_dataset") + pool.keys * kTableBytesPerKey);
  return pool;
}

CopyReceiver CopyReceiver::OfInfo(std::string name, const InfoFields& info,
                                  std::optional<int> database) {
  const uint64_t used = InfoNumber(info, "used_memory");
  NodeMemory node{used - std::min(used, InfoNumber(info, "mem_not_counted_for_evict")),
                  {InfoNumber(info, "maxmemory"), InfoField(info, "maxmemory_policy")}};
  node.pools[NodeMemory::kHashSlots] = KeysOfInfo(info, database);
  // A single port may report a database's own limit, for which the backlog does not count.
  if (!database.has_value() && InfoNumber(info, "repl_backlog_active") == 1) {
    const uint64_t size = InfoNumber(info, "repl_backlog_size");
    node.backlog_room_bytes = size - std::min(size, InfoNumber(info, "repl_backlog_histlen"));
  }
  const uint64_t limit = node.limit.maxmemory;
  const bool full = limit > 0 && node.used_bytes >= limit / 100 * kFullCachePercent;
  return {std::move(name), std::move(node), full && InfoNumber(info, "evicted_keys") > 0};
}

Overflow CopyReceiver::Forecast() const {
  NodeMemory after = memory;
  for (const auto& [slot, arrival] : arrivals) {
    const auto known = memory.pools.find(slot);
    const uint64_t held = known == memory.pools.end() ? memory.used_bytes : known->second.bytes;
    after.Remove(slot, {.bytes = std::min(arrival.replaced_bytes, held)});
    after.Add(slot, arrival.pool);
  }
  Overflow harm = ForecastOverflow(name, memory, after);
  if (evicts_anyway && harm.bytes <= harm.limit_bytes / 100) return {};
  return harm;
}

uint64_t EstimateCopiedBytes(const InfoFields& info, uint64_t sampled_bytes, bool shares_server) {
  const uint64_t most = KeysOfInfo(info, std::nullopt).bytes;
  const uint64_t least = shares_server ? 0 : most - std::min(most, kDatasetNoiseBytes);
  const uint64_t percent =
      info.contains("slotmesh_version") ? kCopyOfSlotmeshPercent : kCopyOfOthersPercent;
  return std::clamp(sampled_bytes, least, most) * percent / 100;
}

}  // namespace slotmesh::admin
