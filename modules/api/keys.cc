// Keys: opening them, what they are, how long they live; strings; the database as a whole.
#include <algorithm>
#include <optional>
#include <utility>

#include "modules/api/groups.h"
#include "modules/api/text.h"
#include "modules/context.h"
#include "modules/key.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "modules/string.h"
#include "node/commands/common/random_key.h"
#include "node/engine/flush.h"
#include "node/keyspace/access_clock.h"
#include "node/types/list.h"
#include "node/types/set.h"
#include "node/types/stream.h"
#include "node/types/value_type.h"
#include "slots/base/time_units.h"

namespace slotmesh::modules {
namespace {

using node::Entry;
using node::EntryRef;

constexpr size_t kStringBytesMax = size_t{512} << 20;

// --- Opening. ---

RedisModuleKey* OpenKey(RedisModuleCtx* ctx, RedisModuleString* name, int mode) noexcept {
  RedisModuleKey* key = OpenModuleKey(*ctx, name, mode);
  if (key != nullptr) {
    ctx->Track(key, [](void* thing) { CloseModuleKey(static_cast<RedisModuleKey*>(thing)); });
  }
  return key;
}
void CloseKey(RedisModuleKey* key) noexcept {
  if (key == nullptr) return;
  key->ctx->Untrack(key);
  CloseModuleKey(key);
}
int GetOpenKeyModesAll() noexcept {
  return REDISMODULE_READ | REDISMODULE_WRITE | REDISMODULE_OPEN_KEY_NOTOUCH |
         REDISMODULE_OPEN_KEY_NONOTIFY | REDISMODULE_OPEN_KEY_NOSTATS |
         REDISMODULE_OPEN_KEY_NOEXPIRE | REDISMODULE_OPEN_KEY_NOEFFECTS |
         REDISMODULE_OPEN_KEY_ACCESS_EXPIRED | REDISMODULE_OPEN_KEY_ACCESS_TRIMMED;
}
int KeyExists(RedisModuleCtx* ctx, RedisModuleString* name) noexcept {
  const Entry* entry = ctx->db().FindRead(node::HashKey(ctx->engine().keyspace, name->view()),
                                          ctx->engine().now_ms, {.touch = false});
  return entry != nullptr ? 1 : 0;
}
const RedisModuleString* GetKeyNameFromModuleKey(RedisModuleKey* key) noexcept {
  return key == nullptr ? nullptr : key->name;
}
int GetDbIdFromModuleKey(RedisModuleKey* key) noexcept {
  return key == nullptr ? -1 : key->database;
}

// --- What it is. ---

static_assert(static_cast<int>(node::ModuleKeyType::kString) == REDISMODULE_KEYTYPE_STRING);
static_assert(static_cast<int>(node::ModuleKeyType::kList) == REDISMODULE_KEYTYPE_LIST);
static_assert(static_cast<int>(node::ModuleKeyType::kHash) == REDISMODULE_KEYTYPE_HASH);
static_assert(static_cast<int>(node::ModuleKeyType::kSet) == REDISMODULE_KEYTYPE_SET);
static_assert(static_cast<int>(node::ModuleKeyType::kZset) == REDISMODULE_KEYTYPE_ZSET);
static_assert(static_cast<int>(node::ModuleKeyType::kModule) == REDISMODULE_KEYTYPE_MODULE);
static_assert(static_cast<int>(node::ModuleKeyType::kStream) == REDISMODULE_KEYTYPE_STREAM);
static_assert(static_cast<int>(node::ModuleKeyType::kArray) == REDISMODULE_KEYTYPE_ARRAY);

int KeyType(RedisModuleKey* key) noexcept {
  const Entry* entry = key == nullptr ? nullptr : key->Read();
  if (entry == nullptr) return REDISMODULE_KEYTYPE_EMPTY;
  return static_cast<int>(node::KindRow(entry->kind()).module_key_type);
}

size_t ValueLength(RedisModuleKey* key) noexcept {
  const Entry* entry = key == nullptr ? nullptr : key->Read();
  if (entry == nullptr) return 0;
  if (entry->is_string()) return entry->string_length();
  if (const auto* list = key->ReadOf<node::List>()) return list->size();
  if (const auto* set = key->ReadOf<node::Set>()) return set->size();
  if (const auto* zset = key->ReadOf<node::Zset>()) return zset->size();
  if (const auto* hash = key->ReadOf<node::Hash>()) return hash->CountVisible(key->field_clock());
  if (const auto* stream = key->ReadOf<node::Stream>()) return stream->size();
  return 0;  // Of a module's own value.
}

// --- Ending it. ---

int Remove(RedisModuleKey* key, bool lazy) {
  if (!key->AdmitChange()) return REDISMODULE_ERR;
  if (key->Read() != nullptr) key->Delete(lazy);
  return REDISMODULE_OK;
}
int DeleteKey(RedisModuleKey* key) noexcept { return Remove(key, false); }
int UnlinkKey(RedisModuleKey* key) noexcept { return Remove(key, true); }

mstime_t GetAbsExpire(RedisModuleKey* key) noexcept {
  const Entry* entry = key->Read();
  return entry == nullptr || !entry->has_expiry() ? REDISMODULE_NO_EXPIRE : entry->expiry();
}
mstime_t GetExpire(RedisModuleKey* key) noexcept {
  const mstime_t at = GetAbsExpire(key);
  if (at == REDISMODULE_NO_EXPIRE) return at;
  return std::max<mstime_t>(at - key->now_ms(), 0);
}

// `base` is what `expire` counts from.
int ExpireAt(RedisModuleKey* key, mstime_t expire, node::UnixMillis base) {
  const bool never = expire == REDISMODULE_NO_EXPIRE;
  node::UnixMillis at = node::kNoExpiry;
  if (!key->AdmitChange() || key->Read() == nullptr || (expire < 0 && !never))
    return REDISMODULE_ERR;
  if (!never && __builtin_add_overflow(expire, base, &at)) return REDISMODULE_ERR;
  EntryRef ref = key->Write();
  key->db().SetExpiry(ref, key->key, at);
  key->Changed(ref.entry);
  return REDISMODULE_OK;
}
int SetExpire(RedisModuleKey* key, mstime_t expire) noexcept {
  return ExpireAt(key, expire, key->now_ms());
}
int SetAbsExpire(RedisModuleKey* key, mstime_t expire) noexcept { return ExpireAt(key, expire, 0); }

// --- When it was used last. ---

bool IsLfu(RedisModuleKey* key) { return key->db().access_policy() == node::AccessPolicy::kLfu; }
int SetClock(RedisModuleKey* key, uint32_t clock) {
  key->Write()->set_access_clock(clock);
  return REDISMODULE_OK;
}
int SetLRU(RedisModuleKey* key, mstime_t idle_ms) noexcept {
  if (key->Read() == nullptr || idle_ms < 0 || IsLfu(key)) return REDISMODULE_ERR;
  const auto seconds =
      static_cast<uint32_t>(std::min<mstime_t>(idle_ms / kMillisPerSecond, node::kLruClockMask));
  return SetClock(key, node::LruClockOfIdle(seconds, key->now_ms()));
}
// -1 where it is not kept.
int GetLRU(RedisModuleKey* key, mstime_t* idle_ms) noexcept {
  *idle_ms = -1;
  const Entry* entry = key->Read();
  if (entry == nullptr) return REDISMODULE_ERR;
  if (!IsLfu(key)) {
    *idle_ms = kMillisPerSecond * node::LruIdleSeconds(entry->access_clock(), key->now_ms());
  }
  return REDISMODULE_OK;
}
int SetLFU(RedisModuleKey* key, long long frequency) noexcept {
  constexpr long long kMax = 255;
  if (key->Read() == nullptr || frequency < 0 || frequency > kMax || !IsLfu(key)) {
    return REDISMODULE_ERR;
  }
  return SetClock(key, node::LfuClock(static_cast<uint8_t>(frequency), key->now_ms()));
}
int GetLFU(RedisModuleKey* key, long long* frequency) noexcept {
  *frequency = -1;
  const Entry* entry = key->Read();
  if (entry == nullptr) return REDISMODULE_ERR;
  if (IsLfu(key)) {
    *frequency = node::LfuCounter(entry->access_clock(), key->now_ms(),
                                  key->ctx->engine().keyspace.lfu_settings());
  }
  return REDISMODULE_OK;
}

// --- Strings. ---

int StringSet(RedisModuleKey* key, RedisModuleString* value) noexcept {
  if (!key->AdmitChange()) return REDISMODULE_ERR;
  if (key->Read() == nullptr) {
    (void)key->InsertString(value->view());
    return REDISMODULE_OK;
  }
  EntryRef ref = key->Write();
  key->db().SetString(ref, key->key, value->view(), {});
  key->Changed(ref.entry);
  return REDISMODULE_OK;
}

// An absent key has some address, and no bytes. Returns null for any other value than a string, and
// if the change is refused.
char* StringDMA(RedisModuleKey* key, size_t* size, int mode) noexcept {
  *size = 0;
  const Entry* entry = key->Read();
  const bool changes = (mode & REDISMODULE_WRITE) != 0 && key->writable();
  if (changes && !key->AdmitChangeInPlace()) return nullptr;
  if (entry == nullptr) {
    key->number.bytes[0] = '\0';
    return key->number.bytes;
  }
  if (!entry->is_string()) return nullptr;
  key->ctx->modules.keys().LendString(*key);
  if (changes) {
    EntryRef ref = key->Write();
    char* bytes = key->db().MutableString(ref);
    *size = ref->string_length();
    key->Changed(ref.entry);
    return bytes;
  }
  const std::string_view bytes = entry->string_bytes(key->number);
  *size = bytes.size();
  return const_cast<char*>(bytes.data());  // The ABI's type; to be read.
}

int StringTruncate(RedisModuleKey* key, size_t size) noexcept {
  const Entry* entry = key->Read();
  if (!key->AdmitChange() || size > kStringBytesMax || (entry != nullptr && !entry->is_string())) {
    return REDISMODULE_ERR;
  }
  if (entry == nullptr && size == 0) return REDISMODULE_OK;
  EntryRef ref;
  if (entry == nullptr) {
    ref = key->InsertString("");
  } else {
    ref = key->Write();
  }
  (void)key->db().ResizeString(ref, key->key, size);
  key->Changed(ref.entry);
  return REDISMODULE_OK;
}

// --- The database. ---

unsigned long long DbSize(RedisModuleCtx* ctx) noexcept { return ctx->db().size(); }
RedisModuleString* RandomKey(RedisModuleCtx* ctx) noexcept {
  std::optional<std::string> key = node::RandomLiveKey(ctx->engine(), ctx->db());
  if (!key.has_value()) return nullptr;
  return TrackString(ctx, new RedisModuleString(*std::move(key)));
}
// Empties this node only. The module replicates the flush itself if it wants to. Whole databases
// keep their keys, as they do on the replicas that get its FLUSHALL.
void ResetDataset(int restart_aof, int async) noexcept {
  Modules& modules = TheModules();
  const node::Keyspace& keyspace = modules.engine().keyspace;
  if (keyspace.size() == keyspace.ordinary_size()) {
    node::FlushKeyspace(modules.engine(), /*in_background=*/async != 0);
  } else {
    for (int index = 0; index < keyspace.database_count(); ++index) {
      node::FlushDatabase(modules.engine(), index, /*sync=*/async == 0);
    }
  }
  modules.TouchKeyspace();
  if (restart_aof != 0 && modules.engine().config.appendonly) {
    (void)modules.host().persistence.RewriteAof();
  }
}

const ApiEntry kKeyFunctions[] = {
    {"OpenKey", &OpenKey},
    {"CloseKey", &CloseKey},
    {"GetOpenKeyModesAll", &GetOpenKeyModesAll},
    {"KeyExists", &KeyExists},
    {"GetKeyNameFromModuleKey", &GetKeyNameFromModuleKey},
    {"GetDbIdFromModuleKey", &GetDbIdFromModuleKey},
    {"KeyType", &KeyType},
    {"ValueLength", &ValueLength},
    {"DeleteKey", &DeleteKey},
    {"UnlinkKey", &UnlinkKey},
    {"GetAbsExpire", &GetAbsExpire},
    {"GetExpire", &GetExpire},
    {"SetExpire", &SetExpire},
    {"SetAbsExpire", &SetAbsExpire},
    {"SetLRU", &SetLRU},
    {"GetLRU", &GetLRU},
    {"SetLFU", &SetLFU},
    {"GetLFU", &GetLFU},
    {"StringSet", &StringSet},
    {"StringDMA", &StringDMA},
    {"StringTruncate", &StringTruncate},
    {"DbSize", &DbSize},
    {"RandomKey", &RandomKey},
    {"ResetDataset", &ResetDataset},
};

}  // namespace

ApiGroup KeyFunctions() { return kKeyFunctions; }

}  // namespace slotmesh::modules
