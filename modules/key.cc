#include "modules/key.h"

#include "modules/ignored_expiry.h"

using slotmesh::modules::IgnoredExpiry;
using slotmesh::modules::Module;
using slotmesh::node::Entry;
using slotmesh::node::EntryRef;
using slotmesh::node::ExpiryMode;
using slotmesh::node::FieldClock;

namespace {

bool AccessesExpired(int mode) { return (mode & REDISMODULE_OPEN_KEY_ACCESS_EXPIRED) != 0; }

}  // namespace

EntryRef RedisModuleKey::Write() {
  const IgnoredExpiry ignored(ctx->engine().keyspace, AccessesExpired(mode));
  const bool keep_clock =
      entry_ != nullptr &&
      (mode & (REDISMODULE_OPEN_KEY_NOTOUCH | REDISMODULE_OPEN_KEY_NOEFFECTS)) != 0;
  const uint32_t clock = keep_clock ? entry_->access_clock() : 0;
  EntryRef ref = db().FindWrite(key, now_ms());
  if (ref && keep_clock) ref->set_access_clock(clock);
  return ref;
}

void RedisModuleKey::Changed(const Entry* entry) {
  ctx->modules.TouchKeyspace();
  stamp_ = ctx->modules.keyspace_stamp();
  entry_ = entry;
  ++ctx->engine().stats.keyspace_changes;
  ctx->NoteWrite(key.slot);
}

void RedisModuleKey::Delete(bool lazy) {
  lazy ? db().Delete(key, now_ms(), true) : db().Delete(key, now_ms());
  zset = {};
  stream.reset();
  Changed(nullptr);
}

void RedisModuleKey::Insert(slotmesh::node::Object* object) {
  InsertEntry(Entry::NewObject(key.bytes, object, slotmesh::node::kNoExpiry));
}

EntryRef RedisModuleKey::InsertString(std::string_view value) {
  return InsertEntry(Entry::NewString(key.bytes, value, slotmesh::node::kNoExpiry));
}

EntryRef RedisModuleKey::InsertEntry(Entry* entry) {
  if (db().ContainsRaw(key)) [[unlikely]] {
    // Hidden from the look-up, by its mode or because this is a replica.
    const IgnoredExpiry ignored(ctx->engine().keyspace);
    db().Delete(key, now_ms());
  }
  const EntryRef ref = db().Insert(key, entry, now_ms());
  // The keyspace notes this only within a command.
  if (ctx->engine().running.client == nullptr) {
    ctx->engine().notifier.Note(slotmesh::node::kNotifyNew, "new", key.bytes, database);
  }
  Changed(ref.entry);
  return ref;
}

FieldClock RedisModuleKey::field_clock() const {
  return {.now = now_ms(),
          .hide_expired = !AccessesExpired(mode) && !ctx->replays() &&
                          ctx->engine().keyspace.expiry_mode() != ExpiryMode::kIgnore};
}

void RedisModuleKey::LookUpAgain() {
  const IgnoredExpiry ignored(ctx->engine().keyspace, AccessesExpired(mode));
  const bool hidden = writable() && ctx->modules.write_gate().Hides(*ctx, place());
  entry_ = hidden ? nullptr : db().FindRead(key, now_ms(), {.touch = false, .count = false});
  stamp_ = ctx->modules.keyspace_stamp();
}

namespace slotmesh::modules {
namespace {

// The dispatcher has hashed the command's only key already. That result views the request's bytes.
node::HashedKey HashName(RedisModuleCtx& ctx, const RedisModuleString& name) {
  if (&name == ctx.only_key) {
    const node::HashedKey key = ctx.command->Key(ctx.command->command().single_key());
    if (key.bytes == name.view()) return key;  // Unless the module has changed the string.
  }
  return node::HashKey(ctx.engine().keyspace, name.view());
}

const Entry* Find(RedisModuleCtx& ctx, const node::HashedKey& key, int mode) {
  const IgnoredExpiry ignored(ctx.engine().keyspace, AccessesExpired(mode));
  const bool no_effects = (mode & REDISMODULE_OPEN_KEY_NOEFFECTS) != 0;
  const auto without = [&](int flag) { return no_effects || (mode & flag) != 0; };
  node::Database& db = ctx.db();
  const node::UnixMillis now = ctx.engine().now_ms;
  const Entry* entry;
  if (without(REDISMODULE_OPEN_KEY_NOEXPIRE)) [[unlikely]] {
    entry = db.FindRaw(key);
    if (entry != nullptr && entry->IsExpired(now) &&
        ctx.engine().keyspace.expiry_mode() != ExpiryMode::kIgnore) {
      entry = nullptr;
    }
  } else {
    const bool no_touch = ctx.client != nullptr && ctx.client->no_touch;
    const bool writes = (mode & REDISMODULE_WRITE) != 0;
    entry = db.FindRead(key, now,
                        {.touch = !no_touch && !without(REDISMODULE_OPEN_KEY_NOTOUCH),
                         .count = !writes && !without(REDISMODULE_OPEN_KEY_NOSTATS)});
  }
  if (entry == nullptr && (mode & REDISMODULE_WRITE) == 0 &&
      !without(REDISMODULE_OPEN_KEY_NONOTIFY)) {
    ctx.engine().notifier.Notify(node::kNotifyKeyMiss, "keymiss", key.bytes, ctx.database);
  }
  return entry;
}

}  // namespace

KeyPool::~KeyPool() {
  for (RedisModuleKey* key : free_) delete key;
}

inline RedisModuleKey* KeyPool::Take(RedisModuleCtx& ctx, RedisModuleString* name,
                                     const node::HashedKey& key, int mode, const Entry* entry) {
  RedisModuleKey* handle;
  if (free_.empty()) {
    handle = new RedisModuleKey;
  } else {
    handle = free_.back();
    free_.pop_back();
  }
  handle->retains_name = key.bytes.data() == name->bytes.data();
  if (handle->retains_name) name->Retain();
  handle->ctx = &ctx;
  handle->name = name;
  handle->key = key;
  handle->mode = mode;
  handle->database = ctx.database;
  handle->entry_ = entry;
  handle->stamp_ = ctx.modules.keyspace_stamp();
  return handle;
}

inline void KeyPool::GiveBack(RedisModuleKey* key) {
  if (std::exchange(key->lends_string, false)) --lending_;
  if (key->retains_name) key->name->Release();
  if (free_.size() >= kKeptMax) {
    delete key;
    return;
  }
  key->wakes_readers = false;
  key->zset = {};
  key->stream.reset();
  key->list.reset();
  free_.push_back(key);
}

RedisModuleKey* OpenModuleKey(RedisModuleCtx& ctx, RedisModuleString* name, int mode) {
  const node::HashedKey key = HashName(ctx, *name);
  const bool writes = (mode & REDISMODULE_WRITE) != 0;
  const bool hidden =
      writes && ctx.modules.write_gate().Hides(ctx, PlaceOfKey(ctx, ctx.database, key));
  const Entry* entry = hidden ? nullptr : Find(ctx, key, mode);
  const bool read_only = ctx.modules.read_only() || ctx.database == node::kAbsentDatabase;
  if (writes ? read_only : entry == nullptr) return nullptr;
  return ctx.modules.keys().Take(ctx, name, key, mode, entry);
}

void CloseModuleKey(RedisModuleKey* key) {
  if (key->writable()) {
    RedisModuleCtx& ctx = *key->ctx;
    key->db().Remeasure(key->key);
    const bool signals = ctx.module == nullptr || !ctx.module->HasOption(Module::kSignalsModified);
    if (signals) {
      key->db().SignalModified(key->key);
    } else if (key->wakes_readers) {
      ctx.engine().key_waiters.OnTouched(key->database, key->key.bytes);
    }
    // Only the dispatcher would deliver "new" otherwise, at the end of some later command.
    if (ctx.caller() == nullptr) ctx.engine().notifier.TellNoted();
  }
  key->ctx->modules.keys().GiveBack(key);
}

}  // namespace slotmesh::modules
