#include "admin/planning/eviction_forecast.h"

#include <algorithm>
#include <cmath>

#include "absl/strings/str_join.h"
#include "admin/view/byte_text.h"
#include "admin/view/loss.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kNamedOverflowsMax = 5;
// A smaller limit probably lacks its unit.
constexpr uint64_t kPlausibleLimitBytes = 100'000;

uint64_t MinusOrZero(uint64_t a, uint64_t b) { return a - std::min(a, b); }

// `value` times `part` / `whole`, rounded up.
uint64_t ProRata(uint64_t value, uint64_t part, uint64_t whole) {
  if (whole == 0) return 0;
  return static_cast<uint64_t>(std::ceil(static_cast<double>(value) * static_cast<double>(part) /
                                         static_cast<double>(whole)));
}

KeyPool EvictablePart(const KeyPool& pool, const std::string& node_policy) {
  const std::string& policy = pool.limit.policy.empty() ? node_policy : pool.limit.policy;
  uint64_t keys = 0;
  if (policy.starts_with("allkeys-")) keys = pool.keys;
  if (policy.starts_with("volatile-")) keys = pool.expiring_keys;
  return {.keys = keys, .bytes = ProRata(pool.bytes, keys, pool.keys)};
}

// Evicts from *evictable until `needed` bytes fit into `limit`, and adds the harm to *total.
void MeetLimit(uint64_t needed, uint64_t limit, KeyPool* evictable, Overflow* total) {
  if (limit == 0 || needed <= limit) return;
  const KeyPool evicted = evictable->Part(std::min(needed - limit, evictable->bytes));
  evictable->bytes -= evicted.bytes;
  evictable->keys = MinusOrZero(evictable->keys, evicted.keys);
  total->bytes += evicted.bytes;
  total->keys += evicted.keys;
  total->refuses_writes |= needed - evicted.bytes > limit;
  if (needed - limit < total->needed_bytes - total->limit_bytes) return;
  total->limit_bytes = limit;
  total->needed_bytes = needed;
}

Overflow MeetAllLimits(const NodeMemory& memory) {
  Overflow total;
  KeyPool of_node;
  for (const auto& [slot, pool] : memory.pools) {
    KeyPool evictable = EvictablePart(pool, memory.limit.policy);
    MeetLimit(pool.bytes, pool.limit.maxmemory, &evictable, &total);
    of_node.keys += evictable.keys;
    of_node.bytes += evictable.bytes;
  }
  MeetLimit(MinusOrZero(memory.used_bytes, total.bytes), memory.limit.maxmemory, &of_node, &total);
  return total;
}

// Lists the worst nodes first.
std::string ListOverflows(std::vector<Overflow> overflows) {
  std::ranges::stable_sort(overflows, std::ranges::greater(), &Overflow::keys);
  std::vector<std::string> parts;
  for (const Overflow& one : absl::MakeSpan(overflows).subspan(0, kNamedOverflowsMax)) {
    parts.push_back(StrCat(one.keys > 0 && overflows.size() > 1 ? StrCat(one.keys, " ") : "", "on ",
                           one.node, " (", HumanBytes(one.needed_bytes), " for a limit of ",
                           HumanBytes(one.limit_bytes), ")"));
  }
  if (parts.size() < overflows.size())
    parts.push_back(StrCat("and on ", Counted(overflows.size() - parts.size(), "more node")));
  const bool tiny = overflows.front().limit_bytes < kPlausibleLimitBytes;
  return StrCat(absl::StrJoin(parts, ", "),
                tiny ? ". A size without a unit counts bytes, unlike 512mb or 8gb" : "");
}

}  // namespace

KeyPool KeyPool::Part(uint64_t part_bytes) const {
  return {std::min(keys, ProRata(keys, part_bytes, bytes)),
          std::min(expiring_keys, ProRata(expiring_keys, part_bytes, bytes)), part_bytes, limit};
}

void NodeMemory::Add(slots::Slot pool, const KeyPool& keys) {
  KeyPool& own = pools[pool];
  own = {own.keys + keys.keys, own.expiring_keys + keys.expiring_keys, own.bytes + keys.bytes,
         keys.limit};
  const uint64_t logged = std::min(backlog_room_bytes, keys.bytes);
  backlog_room_bytes -= logged;
  used_bytes += keys.bytes + logged;
}

void NodeMemory::Remove(slots::Slot pool, const KeyPool& keys) {
  KeyPool& own = pools[pool];
  own = own.Part(MinusOrZero(own.bytes, keys.bytes));
  used_bytes = MinusOrZero(used_bytes, keys.bytes);
}

Overflow ForecastOverflow(const std::string& node, const NodeMemory& before,
                          const NodeMemory& after) {
  const Overflow anyway = MeetAllLimits(before);
  Overflow harm = MeetAllLimits(after);
  const uint64_t added_bytes = MinusOrZero(harm.bytes, anyway.bytes);
  harm.node = node;
  harm.keys = ProRata(harm.keys, added_bytes, harm.bytes);
  harm.bytes = added_bytes;
  harm.refuses_writes &= !anyway.refuses_writes || harm.needed_bytes - harm.limit_bytes >
                                                       anyway.needed_bytes - anyway.limit_bytes;
  return harm;
}

std::string DescribeEvictedKeys(absl::Span<const Overflow> overflows) {
  std::vector<Overflow> evicting;
  Overflow total;
  for (const Overflow& one : overflows) {
    if (one.keys == 0) continue;
    evicting.push_back(one);
    total.keys += one.keys;
    total.bytes += one.bytes;
  }
  if (evicting.empty()) return "";
  return StrCat("this change evicts about ", Counted(total.keys, "key"), " (",
                HumanBytes(total.bytes), ")", evicting.size() > 1 ? ": " : " ",
                ListOverflows(evicting));
}

std::string DescribeRefusedWrites(absl::Span<const Overflow> overflows) {
  std::vector<Overflow> full;
  for (const Overflow& one : overflows) {
    if (one.refuses_writes) full.emplace_back(one).keys = 0;
  }
  if (full.empty()) return "";
  return StrCat("evictions cannot make enough room, so writes and slot moves fail with OOM ",
                ListOverflows(full));
}

absl::Status RefuseEvictions(const std::string& evicted) {
  if (evicted.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(StrCat(
      "refused, because ", evicted, ". To keep the keys, allow more memory; to evict them, add ",
      ConsentTo(Loss::kEvictions)));
}

}  // namespace slotmesh::admin
