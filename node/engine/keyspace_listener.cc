#include "node/engine/keyspace_listener.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "node/engine/command_context.h"
#include "node/engine/server_observer.h"
#include "node/engine/single_port.h"

namespace slotmesh::node {
namespace {

std::string_view TenantOfDatabase(const Engine& engine, int database) {
  const bool whole = engine.single_port != nullptr && engine.keyspace.IsWhole(database);
  return whole ? engine.single_port->TenantOf(database) : "";
}

}  // namespace

void KeyspaceListener::OnRemoved(int database, const HashedKey& key, Removal why) {
  const bool expired = why == Removal::kExpired;
  const bool lazy =
      expired ? engine_.config.lazyfree_lazy_expire : engine_.config.lazyfree_lazy_eviction;
  // What modules write when they hear of it goes out before it, as with any command.
  engine_.notifier.Notify(expired ? kNotifyExpired : kNotifyEvicted,
                          expired ? "expired" : "evicted", key.bytes, database);
  // A command may keep what it does to itself; that the key is gone, all copies must hear.
  Journal& journal = engine_.journal;
  const Audience audience = journal.audience();
  journal.set_audience(Audience::kAll);
  if (journal.active()) {
    const std::string_view words[] = {lazy ? "UNLINK" : "DEL", key.bytes};
    journal.Append({.database = database,
                    .slot = engine_.keyspace.cluster() ? key.slot : kNoSlot,
                    .origin = expired ? Origin::kExpiry : Origin::kEviction,
                    .argv = words});
  }
  journal.set_audience(audience);
}

void KeyspaceListener::NoteOwn(int database, const HashedKey& key) {
  const Entry* entry = engine_.keyspace.database(database).FindRaw(key);
  if (entry == nullptr || !entry->has_expiry() || own_expiring_.size() >= kOwnExpiringMax) return;
  own_expiring_.insert({entry->expiry(), database, std::string(key.bytes)});
  engine_.replication.own_expiries = own_expiring_.size();
}

void KeyspaceListener::ExpireOwn() {
  // A primary finds them all.
  if (!engine_.replication.is_replica) own_expiring_.clear();
  const size_t noted = own_expiring_.size() - std::min(own_expiring_.size(), own_left_);
  for (size_t i = 0; i < kOwnExpiredAtOnceMax + noted && !own_expiring_.empty(); ++i) {
    if (own_expiring_.begin()->due >= engine_.now_ms) break;
    const OwnExpiry own = std::move(own_expiring_.extract(own_expiring_.begin()).value());
    const ExpiryMode mode = engine_.keyspace.expiry_mode();
    engine_.keyspace.set_expiry_mode(ExpiryMode::kDelete);
    // Gone with the look, if that is still its time.
    (void)engine_.keyspace.database(own.database)
        .FindRead(HashKey(engine_.keyspace, own.key), engine_.now_ms,
                  {.touch = false, .count = false});
    engine_.keyspace.set_expiry_mode(mode);
  }
  engine_.replication.own_expiries = own_left_ = own_expiring_.size();
}

void KeyspaceListener::OnTouched(int database, const HashedKey& key) {
  if (follower_ != nullptr) follower_->OnTouched(database, key);
  if (engine_.replication.is_replica) [[unlikely]] {
    // What the stream changes is looked up in another mode; a copy that is loaded is no command.
    const bool own =
        engine_.running.client != nullptr && engine_.keyspace.expiry_mode() != ExpiryMode::kIgnore;
    if (own) NoteOwn(database, key);
  }
  if (Tracking& tracking = engine_.messages.tracking; tracking.active()) [[unlikely]] {
    tracking.OnTouched(key.bytes, TenantOfDatabase(engine_, database));
  }
  TellWaitersAndWatchers(database, key);
}

void KeyspaceListener::OnCreated(int database, const HashedKey& key) {
  OnTouched(database, key);
  engine_.key_waiters.OnTouched(database, key.bytes);
  CommandContext* const command = engine_.running.context;
  const bool replayed = command != nullptr && command->origin() == RequestOrigin::kAof;
  if (IsCommands() || replayed) engine_.notifier.Note(kNotifyNew, "new", key.bytes, database);
}

void KeyspaceListener::OnOverwritten(int database, const HashedKey& key, bool type_changed) {
  OnTouched(database, key);
  engine_.key_waiters.OnTouched(database, key.bytes);
  if (!IsCommands()) return;
  engine_.notifier.Note(kNotifyOverwritten, "overwritten", key.bytes, database);
  if (type_changed) {
    engine_.notifier.Note(kNotifyTypeChanged, "type_changed", key.bytes, database);
  }
}

void KeyspaceListener::OnTouchedByItself(int database, const HashedKey& key) {
  if (follower_ != nullptr) follower_->OnTouchedByItself(database, key);
  if (Tracking& tracking = engine_.messages.tracking; tracking.active()) [[unlikely]] {
    tracking.OnRemoved(key.bytes, TenantOfDatabase(engine_, database));
  }
  TellWaitersAndWatchers(database, key);
}

void KeyspaceListener::TellWaitersAndWatchers(int database, const HashedKey& key) {
  if (engine_.key_waiters.size() > 0) {
    // Modules that wait for a key expect a call when it goes and when a stream grows.
    const Entry* entry = engine_.keyspace.database(database).FindRaw(key);
    if (entry == nullptr || entry->kind() == ValueKind::kStream) {
      engine_.key_waiters.OnTouched(database, key.bytes);
    } else {
      engine_.key_waiters.OnChanged(database, key.bytes);
    }
  }
  engine_.watches.Touch(database, key.bytes, [&](int, std::string_view) {
    return engine_.keyspace.database(database).ContainsRaw(key);
  });
}

void KeyspaceListener::OnAllTouched(int database, int slot) {
  if (follower_ != nullptr) follower_->OnAllTouched(database, slot);
  const auto affected = [slot](int, std::string_view key) {
    return slot < 0 || slots::HashSlot(key) == slot;
  };
  engine_.messages.tracking.OnManyTouched([&](std::string_view key) { return affected(0, key); },
                                          TenantOfDatabase(engine_, database));
  engine_.watches.TouchAll(database, affected);
  engine_.key_waiters.TouchAll(database, affected);
}

void KeyspaceListener::OnSlotsTouched(int database, const slots::SlotSet& slots) {
  if (follower_ != nullptr) follower_->OnSlotsTouched(database, slots);
  const auto affected = [&](int, std::string_view key) {
    return slots.Contains(slots::HashSlot(key));
  };
  engine_.messages.tracking.OnManyTouched([&](std::string_view key) { return affected(0, key); });
  engine_.watches.TouchAll(database, affected);
  engine_.key_waiters.TouchAll(database, affected);
}

void KeyspaceListener::OnSlotAdopted(int database, int slot) {
  if (follower_ != nullptr) follower_->OnSlotAdopted(database, slot);
}

WatchTable::Presence KeyspaceListener::PresenceOf(int database, std::string_view key) const {
  const Entry* entry = engine_.keyspace.database(database).FindRaw(HashKey(engine_.keyspace, key));
  if (entry == nullptr) return WatchTable::Presence::kAbsent;
  return entry->IsExpired(engine_.now_ms) ? WatchTable::Presence::kExpired
                                          : WatchTable::Presence::kLive;
}

void KeyspaceListener::OnFlush(int database) {
  if (follower_ != nullptr) follower_->OnFlush(database);
  engine_.messages.tracking.OnAllTouched(TenantOfDatabase(engine_, database));
  engine_.key_waiters.TouchAll(database, [](int, std::string_view) { return true; });
  engine_.watches.Replace(database, [&](std::string_view key) -> WatchTable::Replacement {
    return {PresenceOf(database, key), WatchTable::Presence::kAbsent};
  });
}

void KeyspaceListener::OnSwap(int a, int b) {
  if (follower_ != nullptr) follower_->OnSwap(a, b);
  engine_.messages.tracking.OnAllTouched(TenantOfDatabase(engine_, a));
  for (const int database : {a, b}) {
    engine_.key_waiters.TouchAll(database, [](int, std::string_view) { return true; });
  }
  engine_.watches.Replace(a, [&](std::string_view key) -> WatchTable::Replacement {
    return {PresenceOf(a, key), PresenceOf(b, key)};
  });
  engine_.watches.Replace(b, [&](std::string_view key) -> WatchTable::Replacement {
    return {PresenceOf(b, key), PresenceOf(a, key)};
  });
  Tell(engine_, &ServerObserver::OnSwap, a, b);
}

}  // namespace slotmesh::node
