#include "node/persist/arriving_copy.h"

#include <string>
#include <vector>

#include "node/engine/flush.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

std::unique_ptr<Keyspace> NewBeside(const Keyspace& live) {
  auto keyspace = std::make_unique<Keyspace>(Keyspace::Options{.databases = live.database_count(),
                                                               .cluster = live.cluster(),
                                                               .hash_seed = live.hash_seed()});
  keyspace->set_access_policy(live.access_policy());
  // What may have to go again is not waited for.
  keyspace->set_reclaimer(live.reclaimer());
  return keyspace;
}

// Modules cannot open a key while it is beside the data, so they are notified after the swap.
void NotifyAllLoaded(Engine& engine) {
  if (!engine.notifier.modules_hear(kNotifyLoaded)) return;
  for (const int i : engine.keyspace.indexes()) {
    std::vector<std::string> keys;
    engine.keyspace.database(i).ForEach(
        [&](int, const Entry& entry) { keys.emplace_back(entry.key()); });
    for (const std::string& key : keys) engine.notifier.Notify(kNotifyLoaded, "loaded", key, i);
  }
}

}  // namespace

void FlushForCopy(Engine& engine) { FlushKeyspace(engine, engine.config.replica_lazy_flush); }

ArrivingCopy::ArrivingCopy(Engine& engine, OldData old, uint64_t total_bytes,
                           const RdbLoadOptions& options)
    : engine_(engine),
      beside_(old == OldData::kGoes ? nullptr : NewBeside(engine.keyspace)),
      loader_(beside_ == nullptr ? engine.keyspace : *beside_, options) {
  if (old == OldData::kServed) {
    engine_.loading.BeginBeside(engine_.now_ms, total_bytes);
  } else {
    engine_.loading.Begin(engine_.now_ms, total_bytes);
  }
  if (old == OldData::kGoes) FlushForCopy(engine_);
}

absl::StatusOr<size_t> ArrivingCopy::Take(std::string_view bytes) {
  LoadProgress& progress = engine_.loading;
  loader_.set_key_delay(engine_.config.key_load_delay);
  const absl::StatusOr<size_t> taken = loader_.Take(bytes);
  progress.loaded_bytes = loader_.position();
  progress.memory_of_writer = MemoryOfWriter(loader_.loaded());
  const uint64_t all = progress.total_bytes;
  Tell(engine_, &ServerObserver::OnLoadingProgress, false,
       all == 0 ? -1 : static_cast<int>(progress.loaded_bytes * 1024 / all));
  return taken;
}

void ArrivingCopy::PutInPlace() {
  CHECK(ended());
  if (beside_ != nullptr) {
    Tell(engine_, &ServerObserver::OnKeysLeaving, engine_.keyspace,
         slots::SlotSet::Of(0, slots::kAllSlotCount - 1));
    engine_.keyspace.TakeAll(*beside_);
    NotifyAllLoaded(engine_);
  }
  engine_.loading.End();
}

void ArrivingCopy::Discard() {
  if (beside_ != nullptr) {
    beside_->Flush();
  } else {
    FlushForCopy(engine_);
  }
  engine_.loading.End();
}

}  // namespace slotmesh::node
