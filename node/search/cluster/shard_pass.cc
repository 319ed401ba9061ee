#include "node/search/cluster/shard_pass.h"

#include <algorithm>
#include <utility>

#include "node/engine/request_filter.h"
#include "node/engine/too_few_copies.h"
#include "node/resp/errors.h"
#include "node/search/indexes/memory_of.h"

namespace slotmesh::node::search {
namespace {

// The deletions of FT.DROPINDEX DD run outside a command, so the next two functions repeat what the
// dispatcher does for a write.

// The error that a write would get on this node now, or empty.
std::string_view ErrorForDeletions(const Engine& engine, bool synced) {
  if (engine.replication.is_replica) return errors::kReadOnly;
  if (TooFewReplicas(engine)) return errors::kNoReplicas;
  if (synced && !engine.role->EnoughInSync()) return errors::kNotEnoughInSync;
  return engine.disk_refusal;
}

// Removes and journals the key like UNLINK. Returns false if that must wait for a pause or for
// MIGRATE. REQUIRES: ShardRole::MayChange() of its slot.
bool DeleteDocument(Engine& engine, int database, const Definition& definition,
                    const HashedKey& key) {
  if (engine.pause.Holds(Flag::kWrite, engine.now_ms) || engine.held_keys.Contains(key.bytes))
    return false;
  Database& keys = engine.keyspace.database(database);
  const Entry* entry = keys.FindRaw(key);
  // Since it was listed, the key may have been deleted or given a type that is not indexed.
  if (entry == nullptr || entry->type_name() != (definition.on_json ? "ReJSON-RL" : "hash"))
    return true;
  const JournalScope unit(engine.journal);
  if (!keys.Delete(key, engine.now_ms, /*lazy=*/true)) return true;
  ++engine.stats.keyspace_changes;
  if (engine.journal.active()) {
    const std::string_view words[] = {"UNLINK", key.bytes};
    engine.journal.Append({.database = database,
                           .slot = engine.keyspace.cluster() ? key.slot : kNoSlot,
                           .origin = Origin::kClient,
                           .argv = words});
  }
  engine.notifier.Notify(kNotifyGeneric, "del", key.bytes, database);
  // The notification may have deferred work to the end of the outermost unit, which may be this.
  UnitEnd* const unit_end = engine.unit_end;
  if (engine.journal.depth() == 1 && unit_end != nullptr && unit_end->pending()) unit_end->Run();
  return true;
}

}  // namespace

size_t MemoryOfRequest(const QueryCall& query_call) {
  constexpr size_t kCopies = 3;  // The call's, the parsed one, and the one for SLOWLOG.
  return kCopies * MemoryOf(query_call.words);
}

size_t ShardPass::MemoryUsage() const {
  return sizeof(*this) + answer_.keys.capacity() * sizeof(std::string) + listed_bytes_ +
         MemoryOf(answer_.parts) + (snapshot_ ? snapshot_->MemoryUsage() : 0) +
         (lister_ ? lister_->MemoryUsage() : 0) + (job_ ? job_->MemoryUsage() : 0);
}

bool ShardPass::Run(Budget& budget) {
  while (phase_ != Phase::kDone) {
    if (RunPhase(budget)) continue;
    // A pass that has only run out of time asks for the next slice. OnAdmitted() wakes a waiting
    // one, and RetrySoon() has set an alarm for any other.
    if (in_.task != nullptr && budget.ended() && phase_ != Phase::kWaiting) in_.task->Wake();
    return false;
  }
  return true;
}

bool ShardPass::RunPhase(Budget& budget) {
  switch (phase_) {
    case Phase::kNew:
      return Enter(budget);
    case Phase::kListing:
      return ListKeys(budget);
    case Phase::kReading:
      return Read(budget);
    case Phase::kDeleting:
      return DeleteKeys(budget);
    case Phase::kAwaitingReplicas:
      if (AwaitReplicas(*in_.engine.role, seen_offset_)) phase_ = Phase::kDone;
      return phase_ == Phase::kDone;
    case Phase::kWaiting:
      return AwaitAdmission(budget);
    case Phase::kDone:
      break;
  }
  return false;
}

std::string_view ShardPass::DescribeWait() const {
  if (phase_ == Phase::kAwaitingReplicas) return kReplicasBehind;
  if (phase_ != Phase::kWaiting) return kTakesTooLong;
  if (in_.index.updater().LacksMemory()) return "the index does not fit into maxmemory";
  if (in_.index.updater().is_scanning()) return "the index is still being built";
  return fields_read() > in_.index.updater().complete_fields()
             ? "the fields that FT.ALTER has added are still being indexed"
             : "the index is busy";
}

bool ShardPass::Enter(Budget& budget) {
  if (in_.index.is_dropped() || in_.index.digest() != in_.query_call.digest)
    return Abort(CallOutcome::kRefused, "the index has changed");
  // A build can take long, and the coordinator can ask the primary instead.
  if (in_.assignment.kind == CallKind::kReplica && in_.index.updater().is_scanning()) {
    return Abort(CallOutcome::kRefused, "the index is still being built");
  }
  const auto now_ns = [this] { return in_.engine.clock.MonotonicNanos(); };
  if (in_.request.kind == RequestKind::kInfo && in_.query_call.purpose != Purpose::kDeletion)
    wait_end_ns_ = now_ns() + std::min(kInfoWaitNanosMax, (in_.deadline_ns - now_ns()) / 2);
  entered_ = true;
  if (in_.task != nullptr) {
    in_.index.Enter(*this, budget);
  } else if (wait_end_ns_) {
    const auto has_waited = [&] { return now_ns() >= *wait_end_ns_; };
    Budget wait(has_waited);
    in_.index.EnterNow(*this, wait);
    if (phase_ == Phase::kNew) in_.index.AdmitUnfinished(*this, wait);
  } else {
    in_.index.EnterNow(*this, budget);
  }
  if (phase_ != Phase::kNew) return true;  // OnAdmitted() has run already.
  // A node that could serve nothing refuses now, so that the coordinator can look elsewhere.
  if (in_.servable_slots.For(in_.assignment).empty())
    return Abort(CallOutcome::kRefused, kNotServing);
  phase_ = Phase::kWaiting;
  return AwaitAdmission(budget);
}

bool ShardPass::AwaitAdmission(Budget& budget) {
  if (!wait_end_ns_ || in_.engine.loading.active) return false;
  if (in_.task->now_ns() < *wait_end_ns_) {
    in_.task->WakeAt(*wait_end_ns_);
    return false;
  }
  in_.index.AdmitUnfinished(*this, budget);
  return true;
}

// The index is known to equal the keyspace only during this call, so the slots are chosen here. A
// slot that arrives later has no documents in the snapshot.
void ShardPass::OnAdmitted() {
  answer_.served = in_.servable_slots.For(in_.assignment);
  if (in_.is_only_pass && answer_.served != in_.assignment.slots) answer_.served.Clear();
  answer_.version = in_.servable_slots.CurrentVersion();
  scope_ = {.slots = &answer_.served, .excluded_keys = in_.assignment.excluded_keys};
  snapshot_.emplace(in_.index.updater().index(), SnapshotNeeds(in_.request, scope_));
  if (wait_end_ns_) {
    status_ = in_.index.updater().Progress();
    status_.idle_ms = in_.index.IdleMillis();
  }
  if (phase_ == Phase::kWaiting) in_.task->Wake();
  phase_ = Phase::kListing;
}

// The snapshot must end, so the pass starts over.
void ShardPass::OnPreempted() {
  entered_ = false;
  Release();
  answer_ = {};
  listed_bytes_ = 0;
  phase_ = Phase::kNew;
  if (in_.task != nullptr) in_.task->Wake();
}

bool ShardPass::ListKeys(Budget& budget) {
  constexpr int64_t kCopyNanos = 50;
  if (answer_.served.empty()) return Abort(CallOutcome::kRefused, kNotServing);
  const bool deletes = in_.query_call.purpose == Purpose::kDeletion;
  // The target of a move excludes the listed keys. The list has all documents and not only the
  // matches, because text statistics count every document.
  if (deletes || in_.assignment.kind == CallKind::kMoveSource) {
    if (!lister_) lister_.emplace(*snapshot_, all_documents_, scope_);
    if (!lister_has_matched_) lister_has_matched_ = lister_->Match(budget);
    if (!lister_has_matched_) return false;
    answer_.keys.reserve(lister_->count());
    const auto add = [&](const Hit& hit) {
      listed_bytes_ += MemoryOf(answer_.keys.emplace_back(hit.key));
      budget.Spend(kCopyNanos);
    };
    if (!lister_->Visit(nullptr, budget, add)) return false;
  }
  if (deletes) {
    Release();  // The list is all that a deletion needs.
    phase_ = Phase::kDeleting;
  } else {
    phase_ = Phase::kReading;
  }
  return true;
}

bool ShardPass::Read(Budget& budget) {
  if (!job_) {
    std::optional<TextStatistics> summed;
    if (!in_.query_call.statistics.empty() &&
        !AddStatistics(in_.query_call.statistics, &summed.emplace())) {
      return Abort(CallOutcome::kFailed, "ERR The statistics of a search are malformed");
    }
    job_.emplace(in_.request, *snapshot_, scope_, std::move(summed));
    job_->set_status(status_);
    if (in_.is_only_pass) job_->AssumeOnlyShard();
  }
  if (in_.query_call.purpose == Purpose::kStatistics) {
    if (!job_->CollectStatistics(budget)) return false;
    answer_.parts.push_back(EncodeStatistics(job_->statistics()));
    return Finish();
  }
  const auto find = [&](std::string_view key, const Query& query) {
    return Find(HashKey(in_.engine.keyspace, key), query, budget);
  };
  const bool done = job_->Run(find, in_.engine.now_ms, budget);
  // The check follows every slice, because slots move only between slices.
  if (HasLostKeys()) return Abort(CallOutcome::kInterrupted, kKeysMoved);
  if (!done) return false;
  absl::StatusOr<ShardResult> result = job_->TakeResult();
  if (!result.ok()) return Abort(CallOutcome::kFailed, WireText(result.status()));
  answer_.parts = std::move(result->parts);
  return Finish();
}

bool ShardPass::DeleteKeys(Budget& budget) {
  constexpr int64_t kDeletionNanos = 1000;
  Engine& engine = in_.engine;
  const IndexUpdater& updater = in_.index.updater();
  // The role and the slots can change between slices, so each slice checks them again.
  const slots::SlotSet servable = in_.servable_slots.For(in_.assignment);
  if (servable.empty()) return Abort(CallOutcome::kRefused, kNotServing);
  if (const std::string_view refusal = ErrorForDeletions(engine, in_.query_call.synced);
      !refusal.empty()) {
    return Abort(CallOutcome::kFailed, std::string(refusal));
  }
  std::vector<std::string>& keys = answer_.keys;
  while (!keys.empty()) {
    const HashedKey key = HashKey(engine.keyspace, keys.back());
    const slots::Slot slot = updater.SlotOf(key);
    if (!servable.Contains(slot) || !engine.role->MayChange(slot)) {
      return Abort(CallOutcome::kRefused, kKeysMoved);
    }
    if (!DeleteDocument(engine, updater.database(), *updater.definition(), key)) return RetrySoon();
    listed_bytes_ -= MemoryOf(keys.back());
    keys.pop_back();
    if (!budget.Spend(kDeletionNanos)) return false;
  }
  return Finish();
}

bool ShardPass::Finish() {
  Release();
  seen_offset_ = in_.engine.journal.data_offset();
  phase_ =
      MustAwaitReplicas(in_.query_call, in_.assignment) ? Phase::kAwaitingReplicas : Phase::kDone;
  return true;
}

const Entry* ShardPass::Find(const HashedKey& key, const Query& query, Budget& budget) {
  const IndexUpdater& updater = in_.index.updater();
  // FindRaw() leaves an expired key in place, so only a deleted or moved key counts as missing.
  const Entry* entry = std::as_const(in_.engine.keyspace).database(updater.database()).FindRaw(key);
  if (entry == nullptr) slots_of_missing_.push_back(updater.SlotOf(key));
  if (entry == nullptr || entry->IsExpired(in_.engine.now_ms)) return nullptr;
  return StillMatches(*entry, query, budget) ? entry : nullptr;
}

// The reply must not show contents that contradict the query. A document that has changed since the
// snapshot is therefore matched again, in a temporary index of its own.
bool ShardPass::StillMatches(const Entry& entry, const Query& query, Budget& budget) const {
  constexpr int64_t kRecheckNanos = 20'000;
  const IndexUpdater& updater = in_.index.updater();
  const UnixMillis now = in_.engine.now_ms;
  if (updater.IsCurrent() && snapshot_->is_latest()) return true;
  if (!updater.PassesFilter(entry, budget)) return false;
  if (query.filter.type == Clause::Type::kAll) return true;
  budget.Spend(kRecheckNanos / 4);  // Comparing fingerprints is cheaper than indexing.
  if (snapshot_->IsUpToDate(entry, now)) return true;
  budget.Spend(kRecheckNanos);
  Index alone(updater.definition());
  alone.Update(entry.key(), /*slot=*/0, &entry, now, budget);
  const Scope everywhere;
  const Snapshot only_entry(alone, {.keys = true, .vectors = true});
  Matcher matcher(only_entry, query, everywhere);
  // A row cannot pause, so this one document is matched even after the slice has ended.
  while (!matcher.Match(budget)) continue;
  return matcher.count() > 0;
}

bool ShardPass::HasLostKeys() {
  if (slots_of_missing_.empty()) return false;
  // MIGRATE may have sent the key to the target, which will exclude it because it was listed.
  if (in_.assignment.kind == CallKind::kMoveSource) return true;
  const slots::SlotSet servable = in_.servable_slots.For(in_.assignment);
  std::erase_if(slots_of_missing_, [&](slots::Slot slot) { return servable.Contains(slot); });
  return !slots_of_missing_.empty();
}

void ShardPass::Release() {
  job_.reset();
  lister_.reset();
  snapshot_.reset();
  lister_has_matched_ = false;
  if (!entered_) return;
  entered_ = false;
  in_.index.Leave(*this);
}

bool ShardPass::Abort(CallOutcome outcome, std::string reason) {
  Release();
  answer_ = {.outcome = outcome, .reason = std::move(reason)};
  phase_ = Phase::kDone;
  return true;
}

}  // namespace slotmesh::node::search
