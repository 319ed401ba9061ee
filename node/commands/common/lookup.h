// How commands look keys up: with the client's wishes, the "keymiss" notification, and WRONGTYPE.
//
// Engine thread only; what is found is borrowed from the database (database.h says for how long).
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_LOOKUP_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_LOOKUP_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "node/engine/command_context.h"
#include "node/keyspace/database.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {

// A look-up that is not meant as a use of the key (TTL, TYPE, OBJECT, EXISTS).
inline constexpr Lookup kPeek = {.touch = false};

inline Lookup ClientLookup(CommandContext& ctx) { return {.touch = !ctx.client().no_touch}; }

// For reading; null if absent, which is told to those who listen for misses.
inline const Entry* FindForReading(CommandContext& ctx, const HashedKey& key, Lookup how) {
  const Entry* entry = ctx.db().FindRead(key, ctx.now_ms(), how);
  if (entry == nullptr) ctx.Notify(kNotifyKeyMiss, "keymiss", key.bytes);
  return entry;
}

// Sets *entry to the string, null if the key is absent. False, with WRONGTYPE replied, for any
// other value.
inline bool FindString(CommandContext& ctx, const HashedKey& key, const Entry** entry) {
  *entry = FindForReading(ctx, key, ClientLookup(ctx));
  if (*entry == nullptr || (*entry)->is_string()) return true;
  ctx.reply().Error(errors::kWrongType);
  return false;
}

// The entry's object, for a command that may still use it after a notification. A module that is
// notified can give the key an expiry or metadata, which moves the entry.
template <typename T>
T* ObjectToWrite(CommandContext& ctx, Entry& entry) {
  if (ctx.engine().notifier.modules_listen()) [[unlikely]]
    entry.PinObject();
  return static_cast<T*>(entry.object());
}

// FindObject for writing.
inline bool FindStringToWrite(CommandContext& ctx, const HashedKey& key, EntryRef* ref) {
  *ref = ctx.db().FindWrite(key, ctx.now_ms());
  if (!*ref || (*ref)->is_string()) return true;
  ctx.reply().Error(errors::kWrongType);
  return false;
}

// True if the entry's value is a T. Extension types share one kind, so T::IsOf tells them apart.
template <typename T>
bool Holds(const Entry& entry) {
  if (entry.kind() != T::kKind) return false;
  if constexpr (T::kKind == ValueKind::kExtension) return T::IsOf(*entry.object()->type());
  return true;
}

// Sets *object to the value of type T, null if the key is absent. False, with WRONGTYPE replied,
// for any other value.
template <typename T>
bool FindObject(CommandContext& ctx, const HashedKey& key, const T** object) {
  const Entry* entry = FindForReading(ctx, key, ClientLookup(ctx));
  *object = nullptr;
  if (entry == nullptr) return true;
  if (!Holds<T>(*entry)) {
    ctx.reply().Error(errors::kWrongType);
    return false;
  }
  *object = static_cast<const T*>(entry->object());
  return true;
}

// The same for writing.
template <typename T>
bool FindObjectToWrite(CommandContext& ctx, const HashedKey& key, EntryRef* ref, T** object) {
  *ref = ctx.db().FindWrite(key, ctx.now_ms());
  *object = nullptr;
  if (!*ref) return true;
  if (!Holds<T>(**ref)) {
    ctx.reply().Error(errors::kWrongType);
    return false;
  }
  *object = ObjectToWrite<T>(ctx, **ref);
  return true;
}

// The same for a command that changes what it has read: it counts as a read, too.
template <typename T>
bool FindObjectToUpdate(CommandContext& ctx, const HashedKey& key, EntryRef* ref, T** object) {
  (void)FindForReading(ctx, key, ClientLookup(ctx));
  return FindObjectToWrite(ctx, key, ref, object);
}

// A new key with this value, which it takes and may move. REQUIRES: the key is absent.
inline EntryRef InsertObject(CommandContext& ctx, const HashedKey& key, Object* object) {
  return ctx.db().Insert(key, Entry::NewObject(key.bytes, object, kNoExpiry), ctx.now_ms());
}

// The same whatever the key holds: what SORT STORE, SUNIONSTORE and their like do.
inline EntryRef ReplaceObject(CommandContext& ctx, const HashedKey& key, Object* object) {
  return ctx.db().Replace(key, Entry::NewObject(key.bytes, object, kNoExpiry), ctx.now_ms());
}

// RENAME, COPY or RESTORE has deleted a value of type `before` and put one of type `after` there.
inline void NotifyOverwritten(CommandContext& ctx, const HashedKey& key, int database,
                              std::string_view before, std::string_view after) {
  Notifier& notifier = ctx.engine().notifier;
  notifier.Notify(kNotifyOverwritten, "overwritten", key.bytes, database);
  if (before == after) return;
  notifier.Notify(kNotifyTypeChanged, "type_changed", key.bytes, database);
}

// The key's value has become empty: the key goes.
inline void DeleteEmptied(CommandContext& ctx, const HashedKey& key) {
  ctx.engine().messages.tracking.InvalidateAfter([&] {
    ctx.db().Delete(key, ctx.now_ms());
    ctx.Notify(kNotifyGeneric, "del", key.bytes);
  });
}

// Deletes the key without emptying it first, so that a big value is freed in the background.
// Subscribers get `event` and then "del", as if the elements had been removed.
inline void RemoveAllElements(CommandContext& ctx, const HashedKey& key, NotifyFlag kind,
                              std::string_view event) {
  ctx.engine().messages.tracking.InvalidateAfter([&] {
    ctx.db().Delete(key, ctx.now_ms());
    ctx.Notify(kind, event, key.bytes);
    ctx.Notify(kNotifyGeneric, "del", key.bytes);
  });
}

// Sets the key to the string, whether it is there (`ref`, which stays up to date) or not.
inline void PutString(CommandContext& ctx, EntryRef& ref, const HashedKey& key,
                      std::string_view value, const Database::SetOptions& options) {
  if (ref) {
    ctx.db().SetString(ref, key, value, options);
  } else {
    Entry* const entry = Entry::NewString(key.bytes, value, options.expiry, options.source);
    ref = ctx.db().Insert(key, entry, ctx.now_ms());
  }
}

// True for words that are not a client's own: what a primary, a file or a slot's old owner sends
// has been accepted there and is done as it stands.
inline bool IsFromAnotherCopy(RequestOrigin origin) {
  return origin == RequestOrigin::kReplication || origin == RequestOrigin::kAof ||
         origin == RequestOrigin::kMigration;
}

// Replies with the error and returns false, as a parser of arguments does when it fails.
inline bool Refuse(CommandContext& ctx, std::string_view error = errors::kSyntax) {
  ctx.reply().Error(error);
  return false;
}

// The integer, or nothing with the error replied.
inline std::optional<int64_t> IntegerOrReply(CommandContext& ctx, std::string_view word,
                                             std::string_view error = errors::kNotInteger) {
  const std::optional<int64_t> value = ParseInt64(word);
  if (!value) ctx.reply().Error(error);
  return value;
}

// An integer of at least `least`, or nothing with the error replied.
inline std::optional<int64_t> IntegerFromOrReply(CommandContext& ctx, std::string_view word,
                                                 int64_t least, std::string_view error) {
  const std::optional<int64_t> value = IntegerOrReply(ctx, word, error);
  if (value && *value >= least) return value;
  if (value) ctx.reply().Error(error);
  return std::nullopt;
}

// False, with the error replied, for what is no integer from `least` to `most`.
inline bool IntegerInOrReply(CommandContext& ctx, std::string_view word, int64_t least,
                             int64_t most, std::string_view error, int64_t* value) {
  const std::optional<int64_t> parsed = ParseInt64(word);
  if (!parsed || *parsed < least || *parsed > most) {
    ctx.reply().Error(error);
    return false;
  }
  *value = *parsed;
  return true;
}

// An int64 as the word of an effect.
class IntegerWord {
 public:
  explicit IntegerWord(int64_t value) : size_(FormatInt64(value, text_)) {}
  operator std::string_view() const { return {text_, size_}; }

 private:
  char text_[kInt64TextMax];
  size_t size_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_LOOKUP_H_
