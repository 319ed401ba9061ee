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

namespace slotmesh::modules {
namespace {

// Of the first key that the words name.
int SlotOf(const node::Engine& engine, node::Args words) {
  if (!engine.keyspace.cluster()) return node::kNoSlot;
  const node::Command* command = engine.registry.Resolve(words);
  slots::KeyRefs keys;
  if (command == nullptr || !command->FindKeys(words, &keys) || keys.empty()) return node::kNoSlot;
  return slots::HashSlot(words[keys[0].word]);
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

void Append(RedisModuleCtx* ctx, node::Args words) {
  node::Engine& engine = ctx->engine();
  if (IsReadOnReplica(engine, ctx->command)) return;
  const int slot = SlotOf(engine, words);
  ++engine.stats.keyspace_changes;
  if (ctx->command == nullptr) ctx->NoteWrite(slot);
  if (ctx->command != nullptr) {
    ctx->command->Effect(words, slot);
  } else if (engine.journal.active()) {
    engine.journal.Append(
        {.database = ctx->database, .slot = slot, .origin = node::Origin::kModule, .argv = words});
  }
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
  Append(ctx, request.words());
  return REDISMODULE_OK;
}

int ReplicateVerbatim(RedisModuleCtx* ctx) noexcept {
  // Of a command, or of a callback for a client that has waited since one.
  if (ctx->request.empty()) return REDISMODULE_ERR;
  Append(ctx, ctx->request);
  return REDISMODULE_OK;
}

const ApiEntry kReplicationFunctions[] = {
    {"Replicate", &Replicate},
    {"ReplicateVerbatim", &ReplicateVerbatim},
};

}  // namespace

ApiGroup ReplicationFunctions() { return kReplicationFunctions; }

}  // namespace slotmesh::modules
