#include "node/search/local/live_index.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/engine/memory_limit.h"
#include "node/search/parser/definition_words.h"
#include "slots/base/time_units.h"
#include "slots/encoding.h"

namespace slotmesh::node::search {
namespace {

// Maintenance earns one slice for four slices that walks have blocked it, so it gets a fifth of the
// time. The cap on that debt lets it delay vector searches by at most 100 slices.
constexpr int64_t kBlockedNanosPerSlice = 4 * Scheduler::kSliceNanos;
constexpr int64_t kBlockedNanosMax = 100 * kBlockedNanosPerSlice;
// How often a paused index checks whether a load has ended, or memory has become free.
constexpr int64_t kPausedPollNanos = 10'000'000;

uint64_t DigestOf(Definition definition) {
  // Earlier versions accept NOHL and forget it. No shard's result depends on it.
  definition.no_highlights = false;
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
      digest_(DigestOf(*updater_.definition())),
      used_ns_(now_ns()) {
  Wake();
}

void LiveIndex::OnTouched(const HashedKey& key, bool evicted) {
  if (!evicted) MarkUsed();
  updater_.OnTouched(key, evicted);
  Wake();
}

void LiveIndex::OnSlotReplaced(slots::Slot slot) {
  MarkUsed();  // The slot's former owner may have known of a recent use.
  updater_.OnSlotReplaced(slot);
  Wake();
}

void LiveIndex::OnAllReplaced(GraphRestorers restorers) {
  // The running queries have matched keys that no longer exist.
  PreemptReaders();
  MarkUsed();
  updater_.OnAllReplaced(std::move(restorers));
  Wake();
}

void LiveIndex::OnGraphThawed() {
  updater_.OnGraphThawed();
  Wake();
}

void LiveIndex::OnFieldsAdded(std::shared_ptr<const Definition> definition) {
  PreemptReaders();
  for (IndexReader* reader : std::exchange(waiting_, {})) reader->OnPreempted();
  MarkUsed();
  digest_ = DigestOf(*definition);
  updater_.OnFieldsAdded(std::move(definition));
  Wake();
}

void LiveIndex::Drop() {
  dropped_ = true;
  OnAllReplaced();
  for (IndexReader* reader : std::exchange(waiting_, {})) reader->OnPreempted();
}

void LiveIndex::Enter(IndexReader& reader, Budget& budget) {
  // During a load, the keyspace has only a part of its keys.
  if (!engine_.loading.active && MayAdmit(reader) && updater_.CatchUp(budget)) return Admit(reader);
  waiting_.push_back(&reader);
  Wake();
}

void LiveIndex::EnterNow(IndexReader& reader, Budget& budget) {
  // The changes will need maintenance, or further slices if the budget ends.
  if (!updater_.IsCurrent()) Wake();
  if (!updater_.CatchUp(budget)) return;
  if (reader.fields_read() <= updater_.complete_fields() || updater_.Backfill(budget))
    Admit(reader);
}

void LiveIndex::AdmitUnfinished(IndexReader& reader, Budget& budget) {
  std::erase(waiting_, &reader);
  // After a flush, this replaces the index, which must not happen under a snapshot.
  updater_.CatchUp(budget);
  readers_.push_back(&reader);
  reader.OnAdmitted();
}

void LiveIndex::Leave(IndexReader& reader) {
  if (std::erase(readers_, &reader) == 0) std::erase(waiting_, &reader);
  updater_.OnSnapshotEnded();
  if (updater_.needs_maintenance()) Wake();
}

void LiveIndex::MarkUsed(int64_t ago_ms) {
  // The time of the turn would be too early at the end of a long script. Other indexes save the
  // cost of reading the clock.
  if (updater_.definition()->temporary_seconds != 0)
    used_ns_ = std::max(used_ns_, now_ns() - ago_ms * kNanosPerMilli);
}

void LiveIndex::DiscountIdleTime(int64_t nanos) { used_ns_ = std::min(used_ns_ + nanos, now_ns()); }

int64_t LiveIndex::IdleMillis() const {
  // A deletion would wait for a build, and then ignore the uses during it.
  if (uses_ > 0 || updater_.is_scanning() || updater_.is_backfilling()) return 0;
  return (now_ns() - used_ns_) / kNanosPerMilli;
}

bool LiveIndex::IsMaintenanceOverdue() const {
  return updater_.needs_maintenance() && blocked_ns_ >= kBlockedNanosPerSlice;
}

bool LiveIndex::MayAdmit(const IndexReader& reader) const {
  return reader.fields_read() <= updater_.complete_fields() &&
         !(IsMaintenanceOverdue() && reader.searches_vectors());
}

void LiveIndex::Admit(IndexReader& reader) {
  last_backlog_ = 0;
  readers_.push_back(&reader);
  reader.OnAdmitted();
}

void LiveIndex::AdmitWaiting() {
  if (waiting_.empty() || !updater_.IsCurrent()) return;
  for (IndexReader* reader : std::exchange(waiting_, {})) {
    if (MayAdmit(*reader)) {
      Admit(*reader);
    } else {
      waiting_.push_back(reader);
    }
  }
}

void LiveIndex::PreemptReaders() {
  for (IndexReader* reader : std::exchange(readers_, {})) reader->OnPreempted();
}

void LiveIndex::DoBackgroundWork(Budget& budget) {
  const bool is_walked = updater_.index().is_walked();
  if (is_walked || !IsMaintenanceOverdue()) updater_.Backfill(budget);
  if (budget.ended() || !updater_.needs_maintenance() || is_walked) return;
  updater_.Maintain(budget);
  blocked_ns_ -=
      updater_.needs_maintenance() ? std::min(blocked_ns_, kBlockedNanosPerSlice) : blocked_ns_;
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

// One snapshot pins at most the index as it was, which with its garbage is twice the documents. To
// exceed that takes snapshots of very different ages, and then the oldest reader starts over.
void LiveIndex::LimitPinnedGarbage() {
  constexpr uint64_t kAlwaysAllowedBytes = uint64_t{16} << 20;
  if (readers_.empty() || !updater_.index().has_pinned_garbage()) return;
  if (updater_.index().PinnedBytes() <= 2 * updater_.counted_bytes() + kAlwaysAllowedBytes) return;
  IndexReader* const oldest = readers_.front();
  readers_.erase(readers_.begin());
  oldest->OnPreempted();
  updater_.OnSnapshotEnded();
}

void LiveIndex::Step(Budget& budget) {
  if (dropped_) return;
  if (engine_.loading.active) return WakeAt(now_ns() + kPausedPollNanos);
  if (blocked_since_ns_)
    blocked_ns_ = std::min(blocked_ns_ + now_ns() - *blocked_since_ns_, kBlockedNanosMax);
  const size_t arrived = updater_.backlog() - std::min(updater_.backlog(), last_backlog_);
  // Writes can fill every slice, so work that readers wait for comes first in every second one.
  begins_with_background_work_ =
      !begins_with_background_work_ && (updater_.is_backfilling() || IsMaintenanceOverdue());
  if (begins_with_background_work_) DoBackgroundWork(budget);
  updater_.CatchUp(budget);
  if (!budget.ended()) DoBackgroundWork(budget);
  LimitBacklog(arrived, budget);
  LimitPinnedGarbage();
  AdmitWaiting();
  ScheduleNextStep(budget);
}

void LiveIndex::ScheduleNextStep(const Budget& budget) {
  const bool is_blocked = updater_.needs_maintenance() && updater_.index().is_walked();
  blocked_since_ns_ = is_blocked ? std::optional(now_ns()) : std::nullopt;
  if (!budget.ended() && updater_.LacksMemory()) {
    // The build has paused. It evicts, because otherwise only a client's next command would.
    MemoryIsFull(engine_, updater_.database(), /*evict=*/true);
    return WakeAt(now_ns() + kPausedPollNanos);
  }
  if (!updater_.IsCurrent() || updater_.is_backfilling()) return Wake();
  // Nothing reports the end of a walk.
  if (is_blocked) return WakeAt(now_ns() + Scheduler::kSliceNanos);
  if (updater_.needs_maintenance()) Wake();
}

}  // namespace slotmesh::node::search
