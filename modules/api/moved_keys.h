// Notifies modules of keys that arrive or leave with whole slots, so that their indexes follow.
//
// A move changes hands in one step, but indexing its keys may take seconds. The names are queued
// and delivered in slices: "restore" for an arrival, "del" or "key_trimmed" for a departure. Until
// the queue is empty, the commands of modules that subscribe to notifications wait, so that nobody
// sees half an index. All other commands run. Clients get no notification.
//
// The queue also takes over the departing values of those modules, and frees each right before its
// notification. That is the order of Redis. A free on another thread would race with the module's
// handler, which crashes FalkorDB. The value of another module is freed at once if its type has no
// free_effort callback, because RediSearch 1.2 crashes if it finds a key gone before its value.
//
// Engine thread only. Queueing costs a copy of each name, and nothing if no module listens.
#ifndef SLOTMESH_MODULES_API_MOVED_KEYS_H_
#define SLOTMESH_MODULES_API_MOVED_KEYS_H_

#include <deque>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "modules/data_type.h"
#include "modules/modules.h"
#include "node/engine/slice_budget.h"
#include "slots/slot_set.h"

namespace slotmesh::modules {

class MovedKeys : public ModulePart, public NotificationBacklog {
 public:
  explicit MovedKeys(Modules& modules) : modules_(modules) {}
  void Forget(Module&) override {}

  // Calls unlink callbacks and `departures`, which may be null, while the values still exist.
  void OnLeaving(const node::Keyspace& keyspace, const slots::SlotSet& slots,
                 node::DepartureListener* departures);
  void OnArrived(const slots::SlotSet& slots);
  // Empties the queue in one step, for a caller that cannot wait.
  void DeliverAll();

  // RM_ClusterDisableTrim and RM_ClusterEnableTrim, which nest. Departures are not delivered in
  // between. EnableTrim is false without a matching DisableTrim.
  void DisableTrim() { ++trim_disablers_; }
  bool EnableTrim();
  bool trims() const { return !departures_.empty(); }

  // NotificationBacklog.
  bool Delays(node::CommandContext& ctx, node::Args args) override;
  void DeliverDepartures() override;

 private:
  struct Key {
    int database;
    std::string name;
    OwnedModuleValue value = nullptr;
  };
  struct Departure {
    slots::SlotSet slots;
    std::deque<Key> keys;
    bool announced = false;
  };

  static void Collect(const node::Keyspace& keyspace, const slots::SlotSet& slots,
                      std::deque<Key>* keys);
  const node::Entry* Find(const node::Keyspace& keyspace, const Key& key) const;
  void TakeValues(const node::Keyspace& keyspace, std::deque<Key>& keys, bool notifies) const;
  bool may_trim() const { return trims() && trim_disablers_ == 0; }
  void DeliverSoon();
  void Deliver(absl::FunctionRef<bool()> out_of_time);
  void DeliverDeparture();
  void DeliverArrival();

  Modules& modules_;
  node::SliceBudget budget_{/*wait_per_work=*/4};
  std::deque<Departure> departures_;
  std::deque<Key> arrivals_;
  std::vector<node::BlockedClients::Ticket> waiting_;
  uint64_t trim_disablers_ = 0;
  bool posted_ = false;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_API_MOVED_KEYS_H_
