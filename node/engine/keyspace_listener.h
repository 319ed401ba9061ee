// Between the keyspace and the rest of the engine: what happens to keys without a command of their
// own.
//
// A key that expired or was evicted is journalled as DEL or UNLINK and told to notification
// channels; every change of a key breaks the transactions of those who watch it, and is told to
// those who wait for it or cache it. Engine thread only. Borrows the engine's parts; attach with
// Keyspace::set_removal_listener and set_touch_listener, detach before it goes.
#ifndef SLOTMESH_NODE_ENGINE_KEYSPACE_LISTENER_H_
#define SLOTMESH_NODE_ENGINE_KEYSPACE_LISTENER_H_

#include <compare>
#include <cstddef>
#include <set>
#include <string>

#include "node/engine/engine.h"
#include "node/keyspace/observer.h"

namespace slotmesh::node {

class KeyspaceListener : public RemovalListener, public TouchListener {
 public:
  explicit KeyspaceListener(Engine& engine) : engine_(engine) {}

  // Forwards all changes to a second listener, which is borrowed. Null detaches. A created or
  // overwritten key reaches it as OnTouched.
  void set_follower(TouchListener* follower) { follower_ = follower; }

  void OnRemoved(int database, const HashedKey& key, Removal why) override;
  void OnTouched(int database, const HashedKey& key) override;
  void OnCreated(int database, const HashedKey& key) override;
  void OnOverwritten(int database, const HashedKey& key, bool type_changed) override;
  void OnTouchedByItself(int database, const HashedKey& key) override;
  void OnAllTouched(int database, int slot) override;
  void OnSlotsTouched(int database, const slots::SlotSet& slots) override;
  void OnSlotAdopted(int database, int slot) override;
  void OnFlush(int database) override;
  void OnSwap(int a, int b) override;

  // On a replica that takes writes: removes keys to which its own clients gave an expiry that has
  // come. All others are the primary's to remove. From a timer.
  void ExpireOwn();

  static constexpr size_t kOwnExpiringMax = 1 << 20;  // More stay hidden, but are not removed.
  // A call also removes one key for each that was noted since the last call, so it keeps pace.
  static constexpr int kOwnExpiredAtOnceMax = 1000;

 private:
  struct OwnExpiry {
    UnixMillis due;
    int database;
    std::string key;

    friend auto operator<=>(const OwnExpiry&, const OwnExpiry&) = default;
  };

  // A command changes keys, not a file that is loaded.
  bool IsCommands() const { return engine_.running.client != nullptr && !engine_.loading.any(); }
  void NoteOwn(int database, const HashedKey& key);
  void TellWaitersAndWatchers(int database, const HashedKey& key);
  WatchTable::Presence PresenceOf(int database, std::string_view key) const;

  Engine& engine_;
  TouchListener* follower_ = nullptr;
  std::set<OwnExpiry> own_expiring_;  // As they were when they were noted.
  size_t own_left_ = 0;               // Their number after the last ExpireOwn().
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_KEYSPACE_LISTENER_H_
