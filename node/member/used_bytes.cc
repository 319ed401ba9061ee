#include "node/member/used_bytes.h"

#include <algorithm>
#include <random>

#include "admin/view/health_report.h"
#include "node/engine/memory_limit.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kSampledKeys = 2048;  // Of all ordinary databases together.
constexpr size_t kSampledElements = 5;   // Of each value that cannot count its bytes.

uint64_t EstimateBytes(const Database& database, int index, uint64_t samples) {
  std::mt19937_64 random(database.size());
  uint64_t bytes = 0;
  for (uint64_t i = 0; i < samples; ++i) {
    bytes += database.RandomKey(random)->MemoryUsage(kSampledElements, index);
  }
  return bytes / samples * database.size();
}

}  // namespace

std::optional<uint64_t> UsedBytesOf(const Engine& engine, const ClusterState& state,
                                    const slots::NodeId& member) {
  if (member == state.self_id()) return engine.used_memory_bytes;
  const PeerHealth* const peer = state.FindPeer(member);
  if (peer == nullptr) return std::nullopt;
  const std::optional<admin::HealthReport> report = admin::DecodeHealthReport(peer->report);
  if (!report.has_value()) return std::nullopt;
  return report->memory_bytes;
}

admin::DataSizes MeasureData(const Engine& engine, const ConfigStore& settings,
                             const Replicas& replicas) {
  const Keyspace& keyspace = engine.keyspace;
  const uint64_t ordinary_keys = keyspace.ordinary_size();
  admin::DataSizes sizes{.hash_slot_keys = ordinary_keys,
                         .counted_bytes = engine.memory_limit->counted_bytes(),
                         .limit = {engine.config.maxmemory, settings.Value("maxmemory-policy")},
                         .own_limit = {ParseMemory(settings.OwnValue("maxmemory")).value_or(0),
                                       settings.OwnValue("maxmemory-policy")},
                         .evicted_keys = keyspace.stats().evicted};
  const uint64_t backlog_max = replicas.streaming() ? engine.config.repl_backlog_size : 0;
  sizes.backlog_room_bytes =
      backlog_max - std::min<uint64_t>(backlog_max, replicas.backlog().size());
  for (const int index : keyspace.indexes()) {
    const Database& database = keyspace.database(index);
    if (database.size() == 0) continue;
    if (database.whole()) {
      sizes.databases.push_back({static_cast<slots::Slot>(index), database.size(), database.bytes(),
                                 database.expiring()});
    } else {
      const uint64_t samples =
          std::max<uint64_t>(1, kSampledKeys * database.size() / ordinary_keys);
      sizes.hash_slot_bytes += EstimateBytes(database, index, samples);
      sizes.hash_slot_expiring_keys += database.expiring();
    }
  }
  if (engine.index_bytes_by_slot) {
    for (const uint64_t bytes : engine.index_bytes_by_slot()) sizes.hash_slot_bytes += bytes;
  }
  return sizes;
}

}  // namespace slotmesh::node
