#include "node/search/local/live_index.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/engine/memory_limit.h"
#include "node/search/parser/definition_words.h"
#include "slots/encoding.h"

namespace slotmesh::node::search {
namespace {

// Without a fixed share, steady queries would keep an index from ever being compacted or linked.
// Maintenance earns one slice for four slices of other work, so it gets a fifth of the time. The
// cap on that debt lets it delay readers by at most 100 slices.
constexpr int64_t kBusySlicesPerMaintenance = 4;
constexpr int64_t kBusySlicesMax = 400;
// How often a paused index checks whether a load has ended, or memory has become free.
constexpr int64_t kPausedPollNanos = 10'000'000;

uint64_t DigestOf(const Definition& definition) {
  slots::Writer writer;
  writer(DefinitionWords(definition));
  return slots::Checksum(writer.bytes());
}

}  // namespace

LiveIndex::LiveIndex(const Engine& engine, Scheduler& scheduler, IndexMemory& memory, int database,
                     std::shared_ptr<const Definition> definition)
    : ScheduledTask(scheduler, Lane::kIndexing),
      engine_(engine),
      updater_(engine, memory, database, std::move(definition)),
      digest_(DigestOf(*updater_.definition())) {
  Wake();
}

void LiveIndex::OnTouched(const HashedKey& key, bool evicted) {
  updater_.OnTouched(key, evicted);
  Wake();
}

void LiveIndex::OnSlotReplaced(slots::Slot slot) {
  updater_.OnSlotReplaced(slot);
  Wake();
}

void LiveIndex::OnAllReplaced() {
  // The running queries have matched keys that no longer exist.
  PreemptReaders();
  updater_.OnAllReplaced();
  Wake();
}

void LiveIndex::Drop() {
  dropped_ = true;
  OnAllReplaced();
  for (IndexReader* reader : std::exchange(waiting_, {})) reader->OnPreempted();
}

void LiveIndex::Enter(IndexReader& reader, Budget& budget) {
  // A new reader does not overtake waiting ones.
  if (waiting_.empty() && PrepareAdmission(budget)) return Admit(reader);
  waiting_.push_back(&reader);
  Wake();
}

void LiveIndex::EnterPreempting(IndexReader& reader, Budget& budget) {
  if (!updater_.IsCurrent()) {
    PreemptReaders();
    Wake();  // The changes will need maintenance, or further slices if the budget ends.
  }
  if (updater_.CatchUp(budget)) Admit(reader);
}

void LiveIndex::Leave(IndexReader& reader) {
  if (std::erase(readers_, &reader) == 0) {
    std::erase(waiting_, &reader);
  } else if (readers_.empty() && updater_.needs_maintenance()) {
    // The freeze has ended. Maintenance could not run during it, so its duration counts as debt.
    const int64_t slices = (now_ns() - frozen_at_ns_) / Scheduler::kSliceNanos;
    busy_slices_ = std::min(busy_slices_ + slices, kBusySlicesMax);
  }
  if (!waiting_.empty() || updater_.needs_maintenance() || !updater_.IsCurrent()) Wake();
}

bool LiveIndex::IsMaintenanceDue() const {
  return updater_.needs_maintenance() && busy_slices_ >= kBusySlicesPerMaintenance;
}

bool LiveIndex::PrepareAdmission(Budget& budget) {
  // During a load, the keyspace has only a part of its keys.
  if (engine_.loading.active) return false;
  if (readers_.empty()) return !IsMaintenanceDue() && updater_.CatchUp(budget);
  // A reader joins others only if the index has no work. Otherwise overlapping readers could keep
  // it frozen for ever.
  return readers_.size() < kReadersMax && !updater_.needs_maintenance() && updater_.IsCurrent();
}

void LiveIndex::Admit(IndexReader& reader) {
  if (readers_.empty()) frozen_at_ns_ = now_ns();
  last_backlog_ = 0;
  readers_.push_back(&reader);
  reader.OnAdmitted();
}

void LiveIndex::PreemptReaders() {
  for (IndexReader* reader : std::exchange(readers_, {})) reader->OnPreempted();
}

void LiveIndex::MaintainInRestOfSlice(Budget& budget) {
  ++busy_slices_;
  if (updater_.needs_maintenance() && !budget.ended()) {
    updater_.Maintain(budget);
    // This slice was not other work after all, and it pays off the debt of several that were.
    busy_slices_ = std::max<int64_t>(busy_slices_ - 1 - kBusySlicesPerMaintenance, 0);
  }
  if (!updater_.needs_maintenance()) busy_slices_ = 0;
}

void LiveIndex::LimitBacklog(size_t arrived, Budget& budget) {
  // A waiting reader needs an empty backlog, so it tolerates none.
  const size_t tolerated = waiting_.empty() ? kBacklogKeys : 0;
  if (last_backlog_ > tolerated) {
    // The new keys are indexed on top of the slice's own work, so the backlog shrinks.
    updater_.ReduceBacklog(updater_.backlog() - std::min(updater_.backlog(), arrived), budget);
  }
  last_backlog_ = updater_.backlog();
}

void LiveIndex::Step(Budget& budget) {
  if (dropped_) return;
  if (engine_.loading.active) return WakeAt(now_ns() + kPausedPollNanos);
  const size_t arrived = updater_.backlog() - std::min(updater_.backlog(), last_backlog_);
  bool admits = PrepareAdmission(budget);
  if (readers_.empty()) {
    MaintainInRestOfSlice(budget);
    LimitBacklog(arrived, budget);
    // Those two may have removed what stood in the way of the readers.
    if (!admits) admits = !IsMaintenanceDue() && updater_.IsCurrent();
  }
  while (admits && !waiting_.empty() && readers_.size() < kReadersMax) {
    Admit(*waiting_.front());
    waiting_.pop_front();
  }
  if (!budget.ended() && updater_.LacksMemory()) {
    // The build has paused. It evicts, because otherwise only a client's next command would.
    MemoryIsFull(engine_, updater_.database(), /*evict=*/true);
    return WakeAt(now_ns() + kPausedPollNanos);
  }
  // While the index is frozen, Leave() wakes the task instead.
  if (readers_.empty() && (updater_.needs_maintenance() || !updater_.IsCurrent())) Wake();
}

}  // namespace slotmesh::node::search
