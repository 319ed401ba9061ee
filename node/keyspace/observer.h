// What the keyspace tells others. Each interface is optional (null costs one branch), borrowed by
// the keyspace and called on the engine thread; none may change the keyspace from within a call.
#ifndef SLOTMESH_NODE_KEYSPACE_OBSERVER_H_
#define SLOTMESH_NODE_KEYSPACE_OBSERVER_H_

#include <cstdint>
#include <memory>

#include "node/keyspace/hashed_key.h"
#include "slots/slot_set.h"

namespace slotmesh::node {

class Database;
class Entry;
struct SlotTable;

// Why a key went away without a command that said so.
enum class Removal : uint8_t { kExpired, kEvicted };

// Why the value of a key is about to go.
enum class Departure : uint8_t { kDeleted, kExpired, kEvicted, kOverwritten };

// Modules: hears of values before they go. Attached while anybody listens.
class DepartureListener {
 public:
  virtual ~DepartureListener() = default;
  // The key can be read still. Flushing and swapping databases tell of no keys.
  virtual void OnDeparture(int database, const HashedKey& key, Departure why) = 0;
};

// The dispatcher: journals DEL or UNLINK and sends keyspace notifications.
class RemovalListener {
 public:
  virtual ~RemovalListener() = default;
  // The key has been removed (`key` is valid during the call).
  virtual void OnRemoved(int database, const HashedKey& key, Removal why) = 0;
};

// WATCH and client-side caching: who is interested in this key? Attached while anybody is.
class TouchListener {
 public:
  virtual ~TouchListener() = default;
  // The key was changed or removed.
  virtual void OnTouched(int database, const HashedKey& key) = 0;
  virtual void OnCreated(int database, const HashedKey& key) { OnTouched(database, key); }
  // The key has another value instead of the one before, which may be of another type.
  virtual void OnOverwritten(int database, const HashedKey& key, bool type_changed) {
    OnTouched(database, key);
  }
  // The same of a key that expired or was evicted: no command did it.
  virtual void OnTouchedByItself(int database, const HashedKey& key) { OnTouched(database, key); }
  // All keys of the database (slot < 0) or of one slot of it were removed or replaced.
  virtual void OnAllTouched(int database, int slot) = 0;
  // The same of many slots at once.
  virtual void OnSlotsTouched(int database, const slots::SlotSet& slots) {
    slots.ForEach([&](slots::Slot slot) { OnAllTouched(database, slot); });
  }
  // A table of keys has become the slot's. It replaces the keys that the slot had.
  virtual void OnSlotAdopted(int database, int slot) {}
  // All keys of the database are about to be removed.
  virtual void OnFlush(int database) { OnAllTouched(database, -1); }
  // Two databases are about to trade places.
  virtual void OnSwap(int a, int b) {
    OnAllTouched(a, -1);
    OnAllTouched(b, -1);
  }
};

// The index of time series: hears where values of extension types are. Unlike a TouchListener, it
// costs the writes of other types no call.
class ExtensionListener {
 public:
  virtual ~ExtensionListener() = default;
  // The key has got this value, or the value has got other labels.
  virtual void OnPlaced(int database, const HashedKey& key, const Entry& entry) = 0;
  // The key is about to lose this value.
  virtual void OnLeaving(int database, const HashedKey& key, const Entry& entry) = 0;
  // A table with keys of any types has left the database, or has joined it.
  virtual void OnSlotUnlinked(int database, int slot) = 0;
  virtual void OnSlotLinked(int database, int slot) = 0;
  // Two databases have traded places.
  virtual void OnSwapped(int a, int b) = 0;
};

// Snapshots: what is about to change must be saved first. Attached while a walk runs.
class ChangeGuard {
 public:
  virtual ~ChangeGuard() = default;
  // `entry` is about to change or leave. It is null if a key with this hash is about to be added.
  virtual void BeforeChange(const Database& database, SlotTable& table, uint64_t hash,
                            const Entry* entry) = 0;
  // A look-up has found `entry`.
  virtual void BeforeRead(const Database& database, SlotTable& table, uint64_t hash,
                          const Entry& entry) = 0;
  // The table has left the keyspace with all its keys (flush). A guard that still needs it moves it
  // out of `table`; otherwise its keys are released.
  virtual void OnDetached(const Database& database, std::unique_ptr<SlotTable>& table) = 0;
  // True if this process may still read modules' values, also of keys that have left the keyspace.
  virtual bool ReadsModuleValues() const = 0;
  // True while a forked child encodes the entries. Each write to an entry then copies its page.
  virtual bool SharesEntries() const = 0;
};

// Where garbage goes. Without one it is freed on the spot.
class Reclaimer {
 public:
  virtual ~Reclaimer() = default;
  virtual void TakeTable(std::unique_ptr<SlotTable> table) = 0;
  // An entry whose value is expensive to free (UNLINK, lazyfree-lazy-*).
  virtual void TakeEntry(Entry* entry) = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_OBSERVER_H_
