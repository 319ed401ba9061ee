#include "node/engine/command_context.h"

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

}  // namespace

void CommandContext::Effect(Args words, int slot) {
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
  engine_.journal.Append(
      {.database = client_.database, .slot = slot, .origin = OriginOf(origin_), .argv = words});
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
  bool of_client = false;
  for (const RunningCommand* one = &engine.running; one != nullptr; one = one->outer) {
    if (one->context != nullptr) of_client = one->context->origin() == RequestOrigin::kClient;
  }
  return of_client;
}

}  // namespace slotmesh::node
