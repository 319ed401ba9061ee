#include "node/engine/command_context.h"

#include <optional>
#include <vector>

namespace slotmesh::node {
namespace {

// What the journal says of an effect's cause.
constexpr Origin OriginOf(RequestOrigin origin) {
  switch (origin) {
    case RequestOrigin::kClient:
    case RequestOrigin::kExec:
      return Origin::kClient;
    case RequestOrigin::kScript:
      return Origin::kScript;
    case RequestOrigin::kModule:
      return Origin::kModule;
    case RequestOrigin::kAof:
      return Origin::kAofLoad;
    case RequestOrigin::kReplication:
      return Origin::kReplicaLink;
    case RequestOrigin::kMigration:
      return Origin::kMigration;
  }
  return Origin::kClient;
}

// Absent outside commands.
std::optional<RequestOrigin> OutermostOrigin(const Engine& engine) {
  std::optional<RequestOrigin> origin;
  for (const RunningCommand* one = &engine.running; one != nullptr; one = one->outer) {
    if (one->context != nullptr) origin = one->context->origin();
  }
  return origin;
}

}  // namespace

void CommandContext::Effect(Args words, int slot, bool via_replicate) {
  has_effects_ = true;
  if (!engine_.journal.active()) return;
  std::vector<std::string_view> original;
  if (engine_.registry.any_renamed() && words[0].data() == args_[0].data()) [[unlikely]] {
    // Who reads the journal may not know the name.
    const Command& named = command_.parent() == nullptr ? command_ : *command_.parent();
    original.assign(words.begin(), words.end());
    original[0] = named.full_name();
    words = original;
  }
  engine_.journal.Append({.database = client_.database,
                          .slot = slot,
                          .origin = OriginOf(origin_),
                          .argv = words,
                          .via_replicate = via_replicate});
}

void CommandContext::JournalVerbatim() { Effect(args_, EffectSlot()); }

int CommandContext::EffectSlot() const {
  if (!engine_.keyspace.cluster()) return kNoSlot;
  if (prefetched_ != nullptr) return prefetched_->slot;
  slots::KeyRefs keys;
  if (!command_.FindKeys(args_, &keys) || keys.empty()) return kNoSlot;
  return slots::HashSlot(args_[keys[0].word]);
}

bool RunsClientRequest(const Engine& engine) {
  return OutermostOrigin(engine) == RequestOrigin::kClient;
}

bool IsReplaying(const Engine& engine) {
  const std::optional<RequestOrigin> origin = OutermostOrigin(engine);
  return origin.has_value() && IsReplayed(*origin);
}

}  // namespace slotmesh::node
