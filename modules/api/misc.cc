// Random bytes, latency, messages to subscribers, functions that modules share.
#include <cstring>

#include "absl/random/uniform_int_distribution.h"
#include "modules/api/groups.h"
#include "modules/context.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "modules/runtime/engine_lock.h"
#include "modules/shared_functions.h"
#include "modules/string.h"
#include "node/clients/pubsub.h"
#include "slots/base/time_units.h"

namespace slotmesh::modules {
namespace {

void GetRandomBytes(unsigned char* out, size_t size) noexcept {
  absl::BitGenRef random = TheModules().engine().random;
  for (size_t i = 0; i < size; ++i) {
    out[i] = absl::uniform_int_distribution<unsigned char>()(random);
  }
}
// Not ended by a zero.
void GetRandomHexChars(char* out, size_t size) noexcept {
  constexpr std::string_view kDigits = "0123456789abcdef";
  GetRandomBytes(reinterpret_cast<unsigned char*>(out), size);
  for (size_t i = 0; i < size; ++i) out[i] = kDigits[static_cast<unsigned char>(out[i]) & 15];
}

void LatencyAddSample(const char* event, mstime_t millis) noexcept {
  node::Engine& engine = TheModules().engine();
  const int64_t threshold = engine.config.latency_monitor_threshold;
  if (threshold <= 0 || millis < threshold || engine.latency_monitor == nullptr) return;
  engine.latency_monitor->Add(event, engine.now_ms / kMillisPerSecond, millis);
}

// True in a write command, and in the notifications and jobs that follow a change.
bool ReactsToWrite(const Modules& modules) {
  if (!modules.engine_lock().on_engine_thread() || modules.runs_own_work()) return false;
  const node::CommandContext* const running = modules.engine().running.context;
  return running == nullptr || Has(running->command().flags(), node::Flag::kWrite);
}

// True whenever clients' writes wait or are refused. It names no key, so any fenced slot counts.
// Modules' threads may call it without the lock.
int AvoidReplicaTraffic() noexcept {
  const Modules& modules = TheModules();
  // A forwarded write has run on its source, whatever this node's own slots do.
  if (modules.is_staging()) return 0;
  const bool reacts = ReactsToWrite(modules);
  if (ClusterView* const cluster = modules.cluster(); cluster != nullptr) {
    // Such a module would skip its part of the writes to other slots during a fence, and a
    // notification does not come again. So those writes must wait too, as they do on Valkey.
    if (reacts) cluster->WidenFences();
    // Keys expire without a lease too. A failover keeps or loses that together with the reaction.
    if (cluster->FencesWrites() || (!reacts && cluster->LacksLease())) return 1;
  }
  const node::Engine& engine = modules.engine();
  // Valkey runs no timer or thread during MIGRATE. Requests go on here, with their notifications.
  if (!reacts && engine.held_keys.any()) return 1;
  return engine.pause.active(engine.now_ms) != node::Pause::Kind::kNone ? 1 : 0;
}

// --- Messages. ---

// Modules give no context here: none is asked for.
int Publish(node::ChannelKind kind, const RedisModuleString* channel,
            const RedisModuleString* message) {
  node::Engine& engine = TheModules().engine();
  return static_cast<int>(engine.messages.pubsub.Publish({kind, channel->view(), message->view()}));
}
int PublishMessage(RedisModuleCtx* ctx, RedisModuleString* channel,
                   RedisModuleString* message) noexcept {
  return Publish(node::ChannelKind::kChannel, channel, message);
}
int PublishMessageShard(RedisModuleCtx* ctx, RedisModuleString* channel,
                        RedisModuleString* message) noexcept {
  return Publish(node::ChannelKind::kShard, channel, message);
}

// --- Modules among each other. ---

int ExportSharedAPI(RedisModuleCtx* ctx, const char* name, void* function) noexcept {
  const bool exported = ctx->module != nullptr &&
                        ctx->modules.shared_functions().Export(*ctx->module, name, function);
  return exported ? REDISMODULE_OK : REDISMODULE_ERR;
}
void* GetSharedAPI(RedisModuleCtx* ctx, const char* name) noexcept {
  return ctx->modules.shared_functions().Use(ctx->module, name);
}

// What CONFIG REWRITE will write of the module's arguments.
int UpdateRuntimeArgs(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) noexcept {
  if (ctx->module == nullptr) return REDISMODULE_ERR;
  ctx->module->args.clear();
  // The first word is the command's name.
  for (int i = 1; i < argc; ++i) ctx->module->args.push_back(argv[i]->bytes);
  return REDISMODULE_OK;
}

const ApiEntry kMiscFunctions[] = {
    {"GetRandomBytes", &GetRandomBytes},       {"GetRandomHexChars", &GetRandomHexChars},
    {"LatencyAddSample", &LatencyAddSample},   {"AvoidReplicaTraffic", &AvoidReplicaTraffic},
    {"PublishMessage", &PublishMessage},       {"PublishMessageShard", &PublishMessageShard},
    {"ExportSharedAPI", &ExportSharedAPI},     {"GetSharedAPI", &GetSharedAPI},
    {"UpdateRuntimeArgs", &UpdateRuntimeArgs},
};

}  // namespace

ApiGroup MiscFunctions() { return kMiscFunctions; }

}  // namespace slotmesh::modules
