// What a module says of itself, and learns of the call that it is in: attributes, options,
// database, flags, time, the log.
#include <algorithm>
#include <cstdarg>
#include <cstdlib>

#include "absl/strings/str_split.h"
#include "modules/api/groups.h"
#include "modules/api/moved_keys.h"
#include "modules/api/text.h"
#include "modules/built_in_families.h"
#include "modules/context.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "node/commands/common/local_client.h"
#include "node/engine/memory_limit.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::modules {
namespace {

// The Valkey whose module interface is complete here: 9.1.0.
constexpr int kValkeyVersion = 0x00090100;
// Highest version of RedisModuleTypeMethods that is read.
constexpr int kTypeMethodVersion = 5;

// --- The module. ---

// Asked by the module itself, in its Init, before it takes the name.
int IsModuleNameBusy(const char* name) noexcept {
  const Modules& modules = TheModules();
  const bool busy = modules.Find(name) != nullptr;
  if (busy && modules.loading() != nullptr) modules.loading()->wants_busy_name = true;
  return busy ? 1 : 0;
}

void SetModuleAttribs(RedisModuleCtx* ctx, const char* name, int version,
                      int api_version) noexcept {
  Module& module = *ctx->module;
  if (!module.name.empty() || IsModuleNameBusy(name) != 0) return;
  ctx->modules.part<BuiltInFamilies>().ClaimModuleName(module, name);
  module.name = name;
  module.version = version;
  module.api_version = api_version;
}

void SetModuleOptions(RedisModuleCtx* ctx, int options) noexcept { ctx->module->options = options; }

int GetModuleOptionsAll() noexcept {
  return REDISMODULE_OPTIONS_HANDLE_IO_ERRORS | REDISMODULE_OPTION_NO_IMPLICIT_SIGNAL_MODIFIED |
         REDISMODULE_OPTIONS_HANDLE_REPL_ASYNC_LOAD |
         REDISMODULE_OPTIONS_ALLOW_NESTED_KEYSPACE_NOTIFICATIONS;
}

int GetValkeyOptionsAll() noexcept {
  return GetModuleOptionsAll() | VALKEYMODULE_OPTIONS_SKIP_COMMAND_VALIDATION |
         VALKEYMODULE_OPTIONS_HANDLE_ATOMIC_SLOT_MIGRATION;
}

// The version that INFO reports, as 0x00MMmmpp.
int GetServerVersion() noexcept {
  constexpr int64_t kPartMax = 255;
  int version = 0;
  for (const absl::string_view part :
       absl::StrSplit(TheModules().engine().config.reported_redis_version, '.')) {
    const int64_t number = node::ParseInt64(ToStd(part)).value_or(0);
    version = version << 8 | static_cast<int>(std::min(number, kPartMax));
  }
  return version;
}
int GetValkeyVersion() noexcept { return kValkeyVersion; }
int GetTypeMethodVersion() noexcept { return kTypeMethodVersion; }

// --- The call. ---

int GetSelectedDb(RedisModuleCtx* ctx) noexcept { return ctx->database; }

// Modules name a whole database by its index, as events do. The client keeps the selection after
// the command, so a module can neither take a client of the single port out of its database nor
// put another client into a whole one.
int SelectDb(RedisModuleCtx* ctx, int database) noexcept {
  const node::Keyspace& keyspace = ctx->engine().keyspace;
  node::Client* client = ctx->client;
  const bool confined = client != nullptr && client->single_port;
  if (confined ? database != client->database : !keyspace.Has(database)) return REDISMODULE_ERR;
  ctx->database = database;
  if (client != nullptr && keyspace.IsWhole(database) == keyspace.IsWhole(client->database)) {
    client->database = database;
  }
  return REDISMODULE_OK;
}

int CallerFlags(const RedisModuleCtx& ctx) {
  node::CommandContext* const command = ctx.caller();
  if (ctx.client == nullptr && command == nullptr) return 0;
  int flags = 0;
  node::Client& client = ctx.client != nullptr ? *ctx.client : command->client();
  if (command != nullptr && !command->may_block()) {
    flags |= REDISMODULE_CTX_FLAGS_DENY_BLOCKING;
  }
  if (client.is_primary || ctx.modules.is_staging()) flags |= REDISMODULE_CTX_FLAGS_REPLICATED;
  if (client.reply().resp3()) flags |= REDISMODULE_CTX_FLAGS_RESP3;
  if (client.watch_broken || client.transaction.poisoned) {
    flags |= REDISMODULE_CTX_FLAGS_MULTI_DIRTY;
  }
  return flags;
}

int RoleFlags(const node::Engine& engine) {
  const node::ReplicationState& replication = engine.replication;
  if (!replication.is_replica) return REDISMODULE_CTX_FLAGS_MASTER;
  int flags = REDISMODULE_CTX_FLAGS_SLAVE;
  if (engine.config.replica_read_only) flags |= REDISMODULE_CTX_FLAGS_READONLY;
  if (!replication.stale) return flags | REDISMODULE_CTX_FLAGS_REPLICA_IS_ONLINE;
  return flags | REDISMODULE_CTX_FLAGS_REPLICA_IS_STALE |
         (engine.loading.any() ? REDISMODULE_CTX_FLAGS_REPLICA_IS_TRANSFERRING
                               : REDISMODULE_CTX_FLAGS_REPLICA_IS_CONNECTING);
}

int MemoryFlags(const node::Engine& engine) {
  const node::Config& config = engine.config;
  const bool ignored = engine.replication.is_replica && config.replica_ignore_maxmemory;
  if (config.maxmemory == 0 || ignored) return 0;
  int flags = REDISMODULE_CTX_FLAGS_MAXMEMORY;
  if (config.maxmemory_policy != node::MaxmemoryPolicy::kNoEviction) {
    flags |= REDISMODULE_CTX_FLAGS_EVICT;
  }
  if (engine.used_memory_bytes > config.maxmemory) flags |= REDISMODULE_CTX_FLAGS_OOM;
  // Three quarters of what there may be.
  if (engine.used_memory_bytes > config.maxmemory / 4 * 3) {
    flags |= REDISMODULE_CTX_FLAGS_OOM_WARNING;
  }
  return flags;
}

int CommonFlags(const RedisModuleCtx* ctx) {
  const Modules& modules = TheModules();
  const node::Engine& engine = modules.engine();
  int flags = RoleFlags(engine) | MemoryFlags(engine);
  if (ctx != nullptr) flags |= CallerFlags(*ctx);
  if (engine.script != nullptr) flags |= REDISMODULE_CTX_FLAGS_LUA;
  if (engine.in_exec) flags |= REDISMODULE_CTX_FLAGS_MULTI;
  if (engine.keyspace.cluster()) flags |= REDISMODULE_CTX_FLAGS_CLUSTER;
  if (engine.loading.active) flags |= REDISMODULE_CTX_FLAGS_LOADING;
  if (engine.loading.beside) flags |= REDISMODULE_CTX_FLAGS_ASYNC_LOADING;
  if (engine.config.appendonly) flags |= REDISMODULE_CTX_FLAGS_AOF;
  if (modules.host().persistence.has_save_points()) flags |= REDISMODULE_CTX_FLAGS_RDB;
  if (modules.is_child()) {
    flags |= REDISMODULE_CTX_FLAGS_IS_CHILD;
  } else if (modules.has_announced_child()) {
    flags |= REDISMODULE_CTX_FLAGS_ACTIVE_CHILD;
  }
  if (modules.starting()) flags |= REDISMODULE_CTX_FLAGS_SERVER_STARTUP;
  return flags;
}
int GetRedisFlags(RedisModuleCtx* ctx) noexcept {
  const Modules& modules = TheModules();
  const node::ProtectedAction debug = modules.engine().config.enable_debug_command;
  const bool has_client = ctx != nullptr && ctx->client != nullptr;
  int flags = CommonFlags(ctx);
  if (has_client ? node::IsAllowed(debug, *ctx->client) : debug == node::ProtectedAction::kYes) {
    flags |= REDISMODULE_CTX_FLAGS_DEBUG_ENABLED;
  }
  if (modules.part<MovedKeys>().trims()) flags |= REDISMODULE_CTX_FLAGS_TRIM_IN_PROGRESS;
  return flags;
}

int GetValkeyFlags(RedisModuleCtx* ctx) noexcept {
  const bool imports = ctx != nullptr && ctx->modules.is_staging();
  return CommonFlags(ctx) | (imports ? VALKEYMODULE_CTX_FLAGS_SLOT_IMPORT_CLIENT : 0);
}

int MustObeyClient(RedisModuleCtx* ctx) noexcept {
  return ctx != nullptr && ctx->replays() ? 1 : 0;
}

int GetContextFlagsAll() noexcept { return (REDISMODULE_CTX_FLAGS_TRIM_IN_PROGRESS << 1) - 1; }

int SignalModifiedKey(RedisModuleCtx* ctx, RedisModuleString* key) noexcept {
  ctx->db().SignalModified(node::HashKey(ctx->engine().keyspace, key->view()));
  return REDISMODULE_OK;
}

// --- Time. ---

ustime_t Microseconds() noexcept { return TheModules().engine().clock.WallMicros(); }
mstime_t Milliseconds() noexcept { return Microseconds() / kMicrosPerMilli; }
ustime_t CachedMicroseconds() noexcept { return TheModules().engine().now_ms * kMicrosPerMilli; }
uint64_t MonotonicMicroseconds() noexcept {
  return static_cast<uint64_t>(TheModules().engine().clock.MonotonicNanos() / kNanosPerMicro);
}

// --- The log. ---

void Log(RedisModuleCtx* ctx, const char* level, const char* format, ...) noexcept {
  va_list args;
  va_start(args, format);
  WriteLog(ctx == nullptr ? nullptr : ctx->module, level, FormatText(format, args));
  va_end(args);
}

void Assert(const char* expression, const char* file, int line) noexcept {
  TheModules().host().fail(StrCat(file, ":", line, " '", expression, "' is not true").c_str());
}

const ApiEntry kContextFunctions[] = {
    {"IsModuleNameBusy", &IsModuleNameBusy},
    {"SetModuleAttribs", &SetModuleAttribs},
    {"SetModuleOptions", &SetModuleOptions},
    {"GetModuleOptionsAll", &GetModuleOptionsAll, &GetValkeyOptionsAll},
    {"GetServerVersion", &GetServerVersion, &GetValkeyVersion},
    {"GetTypeMethodVersion", &GetTypeMethodVersion},
    {"GetSelectedDb", &GetSelectedDb},
    {"SelectDb", &SelectDb},
    {"GetContextFlags", &GetRedisFlags, &GetValkeyFlags},
    {"MustObeyClient", &MustObeyClient},
    {"GetContextFlagsAll", &GetContextFlagsAll},
    {"SignalModifiedKey", &SignalModifiedKey},
    {"Milliseconds", &Milliseconds},
    {"Microseconds", &Microseconds},
    {"CachedMicroseconds", &CachedMicroseconds},
    {"MonotonicMicroseconds", &MonotonicMicroseconds},
    {"Log", &Log},
    {"_Assert", &Assert},
};

}  // namespace

ApiGroup ContextFunctions() { return kContextFunctions; }

}  // namespace slotmesh::modules
