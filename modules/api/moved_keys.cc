#include "modules/api/moved_keys.h"

#include <utility>

#include "modules/api/event_listeners.h"
#include "modules/api/groups.h"
#include "modules/api/slot_moves.h"
#include "node/keyspace/observer.h"

namespace slotmesh::modules {
namespace {

constexpr int64_t kSliceNanos = 1'000'000;
constexpr auto kDepartureClasses =
    static_cast<node::NotifyFlag>(REDISMODULE_NOTIFY_GENERIC | REDISMODULE_NOTIFY_KEY_TRIMMED);

}  // namespace

void MovedKeys::Collect(const node::Keyspace& keyspace, const slots::SlotSet& slots,
                        std::deque<Key>* keys) {
  for (const int i : keyspace.indexes()) {
    const node::Database& database = keyspace.database(i);
    if (database.size() == 0) continue;
    slots.ForEach([&](slots::Slot slot) {
      const node::SlotTable* table = database.table(slot);
      if (table == nullptr) return;
      table->ForEach([&](const node::Entry& entry) {
        keys->push_back({i, std::string(entry.key())});
      });
    });
  }
}

const node::Entry* MovedKeys::Find(const node::Keyspace& keyspace, const Key& key) const {
  return keyspace.database(key.database).FindRaw(node::HashKey(keyspace, key.name));
}

void MovedKeys::OnLeaving(const node::Keyspace& keyspace, const slots::SlotSet& slots,
                          node::DepartureListener* departures) {
  const bool notifies =
      modules_.engine().notifier.modules_hear(kDepartureClasses) ||
      modules_.part<EventListeners>().Has(REDISMODULE_EVENT_CLUSTER_SLOT_MIGRATION_TRIM);
  const bool unlinks = modules_.types().wants_unlink() || departures != nullptr;
  if (!notifies && !unlinks && !modules_.types().has_inline_frees()) return;
  // A full copy that replaces all keys is no trim, so it names no slots.
  const bool replaced = slots == slots::SlotSet::Of(0, slots::kAllSlotCount - 1);
  Departure departure{.slots = replaced ? slots::SlotSet() : slots};
  Collect(keyspace, slots, &departure.keys);
  if (unlinks) {
    for (const Key& key : departure.keys) {
      if (departures != nullptr) {
        departures->OnDeparture(key.database, node::HashKey(keyspace, key.name),
                                node::Departure::kDeleted);
      }
      if (const node::Entry* entry = Find(keyspace, key)) entry->TellUnlinked(key.database);
    }
  }
  TakeValues(keyspace, departure.keys, notifies);
  if (!notifies || departure.keys.empty()) return;
  departures_.push_back(std::move(departure));
  DeliverSoon();
}

void MovedKeys::TakeValues(const node::Keyspace& keyspace, std::deque<Key>& keys,
                           bool notifies) const {
  const node::ChangeGuard* snapshots = modules_.engine().keyspace.change_guard();
  if (!modules_.types().has_values() || (snapshots != nullptr && snapshots->ReadsModuleValues())) {
    return;
  }
  for (Key& key : keys) {
    const node::Entry* entry = Find(keyspace, key);
    if (entry == nullptr || entry->kind() != node::ValueKind::kModule) continue;
    auto& stored = static_cast<ModuleValue&>(*entry->object());
    const auto& type = static_cast<const RedisModuleType&>(*stored.type());
    const bool queues = notifies && type.module->follows_keys;
    if (stored.is_taken() || (!queues && !type.frees_inline())) continue;
    OwnedModuleValue taken(new ModuleValue(type, stored.Take()));
    if (queues) key.value = std::move(taken);
  }
}

void MovedKeys::OnArrived(const slots::SlotSet& slots) {
  if (!modules_.engine().notifier.modules_hear(node::kNotifyGeneric)) return;
  Collect(modules_.engine().keyspace, slots, &arrivals_);
  DeliverSoon();
}

bool MovedKeys::EnableTrim() {
  if (trim_disablers_ == 0) return false;
  --trim_disablers_;
  if (may_trim()) DeliverSoon();
  return true;
}

bool MovedKeys::Delays(node::CommandContext& ctx, node::Args args) {
  if (!ctx.may_block()) {
    DeliverAll();
    return false;
  }
  node::Client& client = ctx.client();
  waiting_.push_back(ctx.engine().blocked.Block(client));
  client.Park(args);
  client.rerun.active = true;
  client.asking_fresh = client.asking;
  return true;
}

void MovedKeys::DeliverAll() {
  Deliver([] { return false; });
}

void MovedKeys::DeliverDepartures() {
  if (may_trim()) Deliver([this] { return !may_trim(); });
}

void MovedKeys::DeliverSoon() {
  modules_.set_backlog(this);
  if (std::exchange(posted_, true)) return;
  budget_.ResumeAt(modules_.engine().clock.MonotonicNanos());
  modules_.host().post([this] {
    posted_ = false;
    Clock& clock = modules_.engine().clock;
    const int64_t begin = clock.MonotonicNanos();
    const int64_t end = begin + budget_.Begin(begin, kSliceNanos);
    modules_.RunOutsideRequests([&] {
      // The end of an export precedes the departure of its keys.
      if (trims()) modules_.part<SlotMoveEvents>().FirePending();
      Deliver([&] { return clock.MonotonicNanos() >= end; });
    });
  });
}

void MovedKeys::Deliver(absl::FunctionRef<bool()> out_of_time) {
  modules_.set_backlog(nullptr);  // The callbacks may call their own modules' commands.
  while (may_trim() || !arrivals_.empty()) {
    may_trim() ? DeliverDeparture() : DeliverArrival();
    if (out_of_time()) return DeliverSoon();
  }
  for (const auto ticket : std::exchange(waiting_, {})) {
    modules_.engine().blocked.Complete(ticket, [](node::Client&) {});
  }
}

// Keys may have been written or deleted since they were queued, so the present state decides.
void MovedKeys::DeliverDeparture() {
  Departure& departure = departures_.front();
  if (!std::exchange(departure.announced, true)) {
    FireTrim(modules_, departure.slots, REDISMODULE_SUBEVENT_CLUSTER_SLOT_MIGRATION_TRIM_STARTED);
  }
  Key key = std::move(departure.keys.front());
  departure.keys.pop_front();
  key.value.reset();
  if (Find(modules_.engine().keyspace, key) == nullptr) {
    NotifyKeyTrimmed(modules_, key.database, key.name);
  }
  if (!departure.keys.empty()) return;
  const slots::SlotSet slots = departure.slots;
  departures_.pop_front();
  FireTrim(modules_, slots, REDISMODULE_SUBEVENT_CLUSTER_SLOT_MIGRATION_TRIM_COMPLETED);
}

void MovedKeys::DeliverArrival() {
  const Key key = std::move(arrivals_.front());
  arrivals_.pop_front();
  if (Find(modules_.engine().keyspace, key) == nullptr) return;
  NotifyModules(modules_, {node::kNotifyGeneric, "restore", key.name, key.database});
}

}  // namespace slotmesh::modules
