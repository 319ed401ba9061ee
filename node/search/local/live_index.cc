#include "node/search/local/live_index.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/engine/memory_limit.h"
#include "node/search/parser/definition_words.h"
#include "slots/encoding.h"

namespace slotmesh::node::search {
namespace {

// Maintenance gets a fifth of a busy index's time, in pauses of at most 100 slices.
constexpr int64_t kBusySlicesPerMaintenance = 4;
constexpr int64_t kBusySlicesMax = 400;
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
      follower_(engine, memory, database, std::move(definition)),
      digest_(DigestOf(*follower_.definition())) {
  Wake();
}

void LiveIndex::OnTouched(const HashedKey& key, bool evicted) {
  follower_.OnTouched(key, evicted);
  Wake();
}

void LiveIndex::OnSlotReplaced(slots::Slot slot) {
  follower_.OnSlotReplaced(slot);
  Wake();
}

void LiveIndex::OnAllReplaced() {
  DismissReaders();
  follower_.OnAllReplaced();
  Wake();
}

void LiveIndex::Drop() {
  dropped_ = true;
  OnAllReplaced();
  for (IndexReader* reader : std::exchange(waiting_, {})) reader->OnDismissed();
}

void LiveIndex::Enter(IndexReader& reader, Budget& budget) {
  if (waiting_.empty() && PrepareAdmission(budget)) return Admit(reader);
  waiting_.push_back(&reader);
  Wake();
}

void LiveIndex::EnterFirst(IndexReader& reader, Budget& budget) {
  if (!follower_.IsCurrent()) {
    DismissReaders();
    Wake();
  }
  if (follower_.CatchUp(budget)) Admit(reader);
}

void LiveIndex::Leave(IndexReader& reader) {
  if (std::erase(readers_, &reader) == 0) {
    std::erase(waiting_, &reader);
  } else if (readers_.empty() && follower_.needs_maintenance()) {
    const int64_t slices = (now_ns() - frozen_at_ns_) / Scheduler::kSliceNanos;
    busy_slices_ = std::min(busy_slices_ + slices, kBusySlicesMax);
  }
  if (!waiting_.empty() || follower_.needs_maintenance() || !follower_.IsCurrent()) Wake();
}

bool LiveIndex::IsMaintenanceDue() const {
  return follower_.needs_maintenance() && busy_slices_ >= kBusySlicesPerMaintenance;
}

bool LiveIndex::PrepareAdmission(Budget& budget) {
  if (engine_.loading.active) return false;
  if (readers_.empty()) return !IsMaintenanceDue() && follower_.CatchUp(budget);
  return readers_.size() < kReadersMax && !follower_.needs_maintenance() && follower_.IsCurrent();
}

void LiveIndex::Admit(IndexReader& reader) {
  if (readers_.empty()) frozen_at_ns_ = now_ns();
  last_backlog_ = 0;
  readers_.push_back(&reader);
  reader.OnAdmitted();
}

void LiveIndex::DismissReaders() {
  for (IndexReader* reader : std::exchange(readers_, {})) reader->OnDismissed();
}

void LiveIndex::Step(Budget& budget) {
  if (dropped_) return;
  if (engine_.loading.active) return WakeAt(now_ns() + kPausedPollNanos);
  const bool frozen = !readers_.empty();
  const size_t arrived = follower_.backlog() - std::min(follower_.backlog(), last_backlog_);
  const bool admits = PrepareAdmission(budget);
  if (!frozen) {
    ++busy_slices_;
    if (follower_.needs_maintenance() && !budget.ended()) {
      follower_.Maintain(budget);
      busy_slices_ = std::max<int64_t>(busy_slices_ - 1 - kBusySlicesPerMaintenance, 0);
    }
    if (!follower_.needs_maintenance()) busy_slices_ = 0;
    // The backlog must shrink to nothing for a waiting reader.
    if (last_backlog_ > (waiting_.empty() ? kBacklogKeys : 0)) {
      follower_.ReduceBacklog(follower_.backlog() - std::min(follower_.backlog(), arrived), budget);
    }
    last_backlog_ = follower_.backlog();
  }
  if (admits || (!frozen && !IsMaintenanceDue() && follower_.IsCurrent())) {
    for (; !waiting_.empty() && readers_.size() < kReadersMax; waiting_.pop_front()) {
      Admit(*waiting_.front());
    }
  }
  if (!budget.ended() && follower_.LacksMemory()) {
    // Otherwise only a client's next command would evict.
    MemoryIsFull(engine_, follower_.database(), /*evict=*/true);
    return WakeAt(now_ns() + kPausedPollNanos);
  }
  if (readers_.empty() && (follower_.needs_maintenance() || !follower_.IsCurrent())) Wake();
}

}  // namespace slotmesh::node::search
