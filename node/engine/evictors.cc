#include "node/engine/evictors.h"

#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/random/uniform_int_distribution.h"
#include "node/config/maxmemory_policy.h"

namespace slotmesh::node {
namespace {

EvictionSettings SettingsOf(MaxmemoryPolicy policy, const Config& config) {
  EvictionSettings settings;
  settings.samples = static_cast<size_t>(config.maxmemory_samples);
  settings.lazy = config.lazyfree_lazy_eviction;
  const auto choose = [&](EvictionOrder order, bool expiring_only) {
    settings.order = order;
    settings.expiring_only = expiring_only;
    return settings;
  };
  switch (policy) {
    case MaxmemoryPolicy::kVolatileLru:
    case MaxmemoryPolicy::kVolatileLrm:
      return choose(EvictionOrder::kLru, true);
    case MaxmemoryPolicy::kVolatileLfu:
      return choose(EvictionOrder::kLfu, true);
    case MaxmemoryPolicy::kVolatileRandom:
      return choose(EvictionOrder::kRandom, true);
    case MaxmemoryPolicy::kVolatileTtl:
      return choose(EvictionOrder::kTtl, true);
    case MaxmemoryPolicy::kAllkeysLru:
    case MaxmemoryPolicy::kAllkeysLrm:
      return choose(EvictionOrder::kLru, false);
    case MaxmemoryPolicy::kAllkeysLfu:
      return choose(EvictionOrder::kLfu, false);
    case MaxmemoryPolicy::kAllkeysRandom:
      return choose(EvictionOrder::kRandom, false);
    case MaxmemoryPolicy::kNoEviction:
      break;
  }
  return choose(EvictionOrder::kNone, false);
}

}  // namespace

MaxmemoryPolicy EvictionPolicyOf(const Database& database, const Config& config) {
  if (database.limit().policy.empty()) return config.maxmemory_policy;
  return ParseMaxmemoryPolicy(database.limit().policy).value_or(MaxmemoryPolicy::kNoEviction);
}

Evictors::Evictors(Keyspace& keyspace, const Config& config)
    : keyspace_(keyspace), config_(config), shared_(keyspace) {}

void Evictors::Configure(const Config& config) {
  shared_.set_settings(SettingsOf(config.maxmemory_policy, config));
  for (auto& [index, own] : own_) {
    own.evictor.set_settings(
        SettingsOf(EvictionPolicyOf(keyspace_.database(index), config), config));
    own.policy = keyspace_.database(index).limit().policy;
  }
}

Evictor& Evictors::Of(const Database& database) {
  const auto [at, created] = own_.try_emplace(database.index(), keyspace_, database.index());
  Own& own = at->second;
  if (created || own.policy != database.limit().policy) {
    own.policy = database.limit().policy;
    own.evictor.set_settings(SettingsOf(EvictionPolicyOf(database, config_), config_));
  }
  return own.evictor;
}

void Evictors::ForEach(absl::FunctionRef<void(Evictor&)> visit) {
  visit(shared_);
  for (const int index : keyspace_.whole_indexes()) {
    const Database& database = keyspace_.database(index);
    if (database.size() > 0 && !database.limit().policy.empty()) visit(Of(database));
  }
}

uint64_t Evictors::EvictableKeys() {
  uint64_t keys = 0;
  ForEach([&](const Evictor& evictor) { keys += evictor.Candidates(); });
  return keys;
}

Evictor::Outcome Evictors::ForNode(absl::BitGenRef random,
                                   absl::FunctionRef<Evictor::Outcome(Evictor&)> evict) {
  struct Choice {
    Evictor* evictor;
    uint64_t keys;
  };
  absl::InlinedVector<Choice, 8> choices;
  uint64_t total = 0;
  ForEach([&](Evictor& evictor) {
    choices.push_back({&evictor, evictor.Candidates()});
    total += choices.back().keys;
  });
  while (total > 0) {
    uint64_t rank = absl::uniform_int_distribution<uint64_t>(0, total - 1)(random);
    auto* chosen = choices.begin();
    for (; rank >= chosen->keys; ++chosen) rank -= chosen->keys;
    const Evictor::Outcome outcome = evict(*chosen->evictor);
    if (outcome != Evictor::Outcome::kNothing) return outcome;
    total -= std::exchange(chosen->keys, 0);
  }
  return Evictor::Outcome::kNothing;
}

}  // namespace slotmesh::node
