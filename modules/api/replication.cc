// Replicate and ReplicateVerbatim: what a command, a timer or a thread's work did, as commands for
// files and replicas. What one call, or one hold of the lock, replicates is one unit.
#include <cstdarg>

#include "modules/api/groups.h"
#include "modules/context.h"
#include "modules/modules.h"
#include "modules/words.h"
#include "node/journal/audience_scope.h"
#include "slots/hash_slot.h"
#include "slots/key_spec.h"
#include "slots/router.h"

namespace slotmesh::modules {
namespace {

// The slot is kNoSlot if the words name no key, or keys of several slots.
WriteGate::Place PlaceOfEffect(const RedisModuleCtx& ctx, node::Args words) {
  const node::Engine& engine = ctx.engine();
  WriteGate::Place place = {ctx.database, node::kNoSlot};
  if (!engine.keyspace.cluster() && !engine.held_keys.any()) return place;
  const node::Command* command = engine.registry.Resolve(words);
  slots::KeyRefs keys;
  if (command == nullptr || !command->FindKeys(words, &keys)) return place;
  slots::KeySlots named;
  for (const slots::KeyRef& key : keys) {
    named.Add(slots::HashSlot(words[key.word]));
    place.held |= engine.held_keys.any() && engine.held_keys.Contains(words[key.word]);
  }
  if (engine.keyspace.cluster() && !named.cross_slot) place.slot = named.slot;
  return place;
}

// A cluster's replica serves commands with the flag may-replicate as reads. It has no lease with
// which it could acknowledge their effects.
bool IsReadOnReplica(const node::Engine& engine, const node::CommandContext* command) {
  if (command == nullptr || !engine.role->in_cluster() || !engine.replication.is_replica) {
    return false;
  }
  const bool for_client =
      !IsReplayed(command->origin()) && command->origin() != node::RequestOrigin::kModule;
  return for_client && !Has(command->command().flags(), node::Flag::kWrite);
}

int Append(RedisModuleCtx* ctx, node::Args words) {
  node::Engine& engine = ctx->engine();
  if (IsReadOnReplica(engine, ctx->command)) return REDISMODULE_OK;
  const WriteGate::Place place = PlaceOfEffect(*ctx, words);
  if (!ctx->modules.write_gate().AdmitEffect(*ctx, place)) return REDISMODULE_ERR;
  const int slot = place.slot;
  ++engine.stats.keyspace_changes;
  if (ctx->command == nullptr) ctx->NoteWrite(slot);
  if (ctx->command != nullptr) {
    ctx->command->Effect(words, slot, /*via_replicate=*/true);
  } else if (engine.journal.active()) {
    engine.journal.Append({.database = ctx->database,
                           .slot = slot,
                           .origin = node::Origin::kModule,
                           .argv = words,
                           .via_replicate = true});
  }
  return REDISMODULE_OK;
}

int Replicate(RedisModuleCtx* ctx, const char* name, const char* format, ...) noexcept {
  FormattedWords request;
  va_list args;
  va_start(args, format);
  const bool readable = request.Read(name, format, args);
  va_end(args);
  const bool unchecked = ctx->module != nullptr &&
                         ctx->module->HasOption(VALKEYMODULE_OPTIONS_SKIP_COMMAND_VALIDATION);
  if (!readable || (!unchecked && ctx->engine().registry.Find(name) == nullptr)) {
    return REDISMODULE_ERR;
  }
  const node::AudienceScope audience(ctx->engine().journal, request.marks().audience());
  return Append(ctx, request.words());
}

int ReplicateVerbatim(RedisModuleCtx* ctx) noexcept {
  // Of a command, or of a callback for a client that has waited since one.
  if (ctx->request.empty()) return REDISMODULE_ERR;
  return Append(ctx, ctx->request);
}

const ApiEntry kReplicationFunctions[] = {
    {"Replicate", &Replicate},
    {"ReplicateVerbatim", &ReplicateVerbatim},
};

}  // namespace

ApiGroup ReplicationFunctions() { return kReplicationFunctions; }

}  // namespace slotmesh::modules
