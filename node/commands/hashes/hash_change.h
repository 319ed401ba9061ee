// What the hash commands share: the time for fields, and a hash that is being changed.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_HASHES_HASH_CHANGE_H_
#define SLOTMESH_NODE_COMMANDS_HASHES_HASH_CHANGE_H_

#include <initializer_list>
#include <memory>
#include <string_view>
#include <vector>

#include "node/commands/common/lookup.h"
#include "node/types/hash.h"

namespace slotmesh::node {

// Whoever changes a copy sees fields until their removal comes from where the change came from.
inline FieldClock FieldClockOf(CommandContext& ctx) {
  return {.now = ctx.now_ms(),
          .hide_expired = !IsFromAnotherCopy(ctx.origin()) &&
                          ctx.keyspace().expiry_mode() != ExpiryMode::kIgnore};
}

// An effect on the slot of `key`.
inline void EffectOnKey(CommandContext& ctx, const HashedKey& key,
                        const std::vector<std::string_view>& words) {
  ctx.Effect(words, ctx.keyspace().cluster() ? key.slot : kNoSlot);
}

// A hash that one command changes: Find, change it, Commit. Uses the database for nothing else
// meanwhile.
class HashChange {
 public:
  // Both outlive this.
  HashChange(CommandContext& ctx, const HashedKey& key)
      : ctx_(ctx), key_(key), clock_(FieldClockOf(ctx)) {}
  HashChange(const HashChange&) = delete;
  HashChange& operator=(const HashChange&) = delete;

  // False, with WRONGTYPE replied, if the key holds something else.
  bool Find() {
    if (!FindObjectToWrite(ctx_, key_, &ref_, &hash_)) return false;
    had_expiring_ = hash_ != nullptr && hash_->expiring() > 0;
    return true;
  }
  // Null if the key is absent and Make was not called.
  const Hash* hash() const { return hash_; }
  // An empty one if the key is absent; `fields` are about to be put in. The key is made by Commit.
  void Make(uint64_t fields = 1);
  const FieldClock& clock() const { return clock_; }
  // Fields expired before the change: some may be hidden.
  bool had_expiring() const { return had_expiring_; }

  // The changes. REQUIRES: there is a hash.
  //
  // Puts a field in. True if it is new. The field's text outlives this.
  bool Put(std::string_view field, std::string_view value, const Hash::PutOptions& options);
  // False if it was not there. One that has expired counts as there with `expired_too`.
  bool Remove(std::string_view field, bool expired_too = false);
  // REQUIRES: the field is there.
  void SetExpiry(std::string_view field, UnixMillis expiry);

  // Ends the change: the key is made, marked as modified, or deleted with its last field. Then
  // listeners hear of it, in this order: a new key, fields that had expired before others took
  // their place, `events` about `fields`, and the deletion. Nothing may be done with the hash
  // afterwards.
  void Commit(std::initializer_list<std::string_view> events, const EventFields& fields);

 private:
  CommandContext& ctx_;
  const HashedKey key_;
  const FieldClock clock_;
  EntryRef ref_;
  Hash* hash_ = nullptr;
  std::unique_ptr<Hash> made_;
  bool had_expiring_ = false;
  bool changed_ = false;
  std::vector<std::string_view> replaced_;  // Fields that had expired.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_HASHES_HASH_CHANGE_H_
