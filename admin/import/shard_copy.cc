#include "admin/import/shard_copy.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/import/key_match.h"
#include "admin/resp/cause.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

// Nothing interrupts the wait for a change, so this bounds the delay of the copy's other work.
constexpr absl::Duration kChangeWaitMax = absl::Milliseconds(100);
constexpr absl::Duration kReconnectPause = absl::Milliseconds(50);
// Publishing takes time that is linear in the number of paced keys.
constexpr absl::Duration kPublishInterval = absl::Milliseconds(50);
// In a smaller batch, the round trips would dominate the time per key.
constexpr size_t kTimedKeysMin = 64;
// The counters of a server that removes keys all the time never stand still.
constexpr int kRemovalReadingsMax = 10;

}  // namespace

ShardCopy::ShardCopy(HostPort address, std::optional<int> whole_database,
                     std::unique_ptr<CopySource> source,
                     std::unique_ptr<CopyDestination> destination, CopyContext& context)
    : address_(std::move(address)),
      whole_database_(whole_database),
      context_(context),
      destination_(std::move(destination)),
      source_(std::move(source)),
      restart_guard_(address_, context.source_kind, whole_database),
      copied_until_(Now()),
      backlog_{.copied = {copied_until_, copied_until_}} {
  if (source_ == nullptr) OnDisconnected(absl::OkStatus());
}

absl::Status ShardCopy::Step() {
  if (phase_ == Phase::kReconnecting) return Reconnect();
  absl::Status status = phase_ == Phase::kFullCopy ? CopyAllKeys() : FollowChanges();
  // A new connection cannot cure a refusal of the source or an error of the destination.
  if (status.ok() || !source_->broken()) return status;
  OnDisconnected(std::move(status));
  return absl::OkStatus();
}

absl::Status ShardCopy::CopyAllKeys() {
  RETURN_IF_ERROR(Scan(context_.slots_of(*this), ScanKind::kFullCopy));
  phase_ = Phase::kFollowing;
  return absl::OkStatus();
}

absl::Status ShardCopy::FollowChanges() {
  if (context_.stopping) return End();
  ASSIGN_OR_RETURN(const bool is_replica, HasBecomeReplica());
  if (is_replica) return End();  // The new primary's copy scans all its slots.
  // Both are read before the work, because the pass vouches only for what has preceded it.
  const int round = context_.cutover_round;
  const absl::Time begin = Now();
  if (round > 0 && !cutover_.begun) {
    RETURN_IF_ERROR(BeginCutover());
  } else if (changed_.empty()) {
    const absl::Duration until_paced_key = pacer_.NextDue() - begin;
    RETURN_IF_ERROR(
        CollectChanges(std::clamp(until_paced_key, absl::Milliseconds(1), kChangeWaitMax)));
  } else {
    RETURN_IF_ERROR(CollectChanges(absl::ZeroDuration()));
  }
  RETURN_IF_ERROR(CopyChangedKeys());
  RETURN_IF_ERROR(RunReadyRescans());
  ++checkpoints_;
  outage_ = {};
  // Under the lock, no other thread can add work between the checks and the result.
  absl::MutexLock lock(&mutex_);
  copying_ = !rescans_.empty();
  if (copying_ || !unserved_.names.empty() || !forwarded_.empty()) return absl::OkStatus();
  copied_until_ = begin;
  if (changed_.empty()) finished_round_ = round;
  return absl::OkStatus();
}

void ShardCopy::OnDisconnected(absl::Status error) {
  phase_ = Phase::kReconnecting;
  copying_ = true;
  finished_round_ = 0;
  outage_.error = std::move(error);
  // A connection that breaks before it has done any work continues the earlier outage.
  if (outage_.since.has_value()) return;
  outage_.since = Now();
  ++outage_.disconnects;
}

absl::Status ShardCopy::Reconnect() {
  if (context_.stopping) return End();
  ++checkpoints_;  // No read is in flight, so the next owner of the slots need not wait.
  const slots::SlotSet own = context_.slots_of(*this);
  // A copy that has never connected may exist only for forwarded keys, and have no slots yet.
  if (own.empty() && source_ != nullptr) return End();
  if (outage_.disconnects > kDisconnectsMax ||
      Now() - outage_.since.value_or(Now()) > kOutageTimeout) {
    std::string what = "the last changes";
    if (whole_database_.has_value()) {
      what = absl::StrCat("the keys of database ", *whole_database_);
    } else if (context_.source_kind == CopySide::Kind::kCluster) {
      what = absl::StrCat("slots ", own.ToString());
    }
    return CausedBy(outage_.error,
                    absl::UnavailableError(absl::StrCat(
                        what, " of the source are not copied: ", outage_.error.message())));
  }
  if (!outage_.error.ok()) context_.environment.sleep(kReconnectPause);
  absl::StatusOr<std::unique_ptr<CopySource>> source = context_.connect(address_, whole_database_);
  outage_.error = source.status();
  if (!source.ok()) return absl::OkStatus();  // The next step retries.
  if (source_ != nullptr)
    RETURN_IF_ERROR(restart_guard_.OnReconnected(source_->run_id(), (*source)->run_id()));
  source_ = *std::move(source);
  // Tracking has no backlog, so any key may have changed unreported during the outage.
  cutover_.removals.reset();
  RescanSlots(own, nullptr);
  phase_ = Phase::kFollowing;
  return absl::OkStatus();
}

absl::Status ShardCopy::End() {
  copying_ = false;
  ended_ = true;
  return absl::OkStatus();
}

absl::StatusOr<bool> ShardCopy::HasBecomeReplica() {
  if (!must_check_role_.exchange(false)) return false;
  return source_->IsReplica();
}

absl::Status ShardCopy::CollectChanges(absl::Duration wait) {
  ASSIGN_OR_RETURN(KeyChanges changes, source_->Changed(wait));
  return OnChanges(std::move(changes));
}

absl::Status ShardCopy::CollectAllChanges() {
  ASSIGN_OR_RETURN(KeyChanges changes, source_->ChangedUntilNow());
  return OnChanges(std::move(changes));
}

// If both readings are equal, they count exactly the removals whose reports have been collected.
absl::StatusOr<ShardCopy::RemovalReadings> ShardCopy::CollectAllChangesAndCount() {
  RemovalReadings readings;
  ASSIGN_OR_RETURN(readings.after, source_->CountRemovals());
  for (int attempt = 0; attempt < kRemovalReadingsMax; ++attempt) {
    readings.before = readings.after;
    RETURN_IF_ERROR(CollectAllChanges());
    ASSIGN_OR_RETURN(readings.after, source_->CountRemovals());
    if (readings.after == readings.before) break;
  }
  return readings;
}

absl::Status ShardCopy::OnChanges(KeyChanges changes) {
  if (cutover_.begun) {
    // If the cut-over copied these too, a source with writers would keep it from finishing.
    auto& reports = cutover_.late_reports;
    for (std::string& name : changes.names) {
      if (reports.size() < kLateKeysMax) ++reports[std::move(name)];
    }
    if (changes.all || reports.size() == kLateKeysMax) cutover_.removals.reset();
  } else {
    for (std::string& name : changes.names) MarkChanged(std::move(name));
  }
  if (Now() - published_at_ >= kPublishInterval) PublishBacklog();
  if (changes.all) return OnAllKeysChanged();
  return restart_guard_.Tick(*source_, Now());
}

absl::Status ShardCopy::OnAllKeysChanged() {
  // A standalone server has no slots that could have moved, so it has lost or replaced its data.
  if (context_.source_kind == CopySide::Kind::kServer)
    return SourceLostKeys(address_, "has replaced a whole database (FLUSHALL, FLUSHDB or SWAPDB)");
  if (whole_database_.has_value()) {
    RETURN_IF_ERROR(restart_guard_.OnWholeDatabaseChanged(*source_, Now()));
    // Other users of the shard must not delay the cut-over with their flushes.
    if (cutover_.begun) return absl::OkStatus();
  } else {
    // A replica discards its data before it copies its new primary's. That is no deletion.
    ASSIGN_OR_RETURN(const bool is_replica, source_->IsReplica());
    if (is_replica) {
      must_check_role_ = true;
      return absl::OkStatus();
    }
  }
  RescanSlots(context_.slots_of(*this), nullptr);
  return absl::OkStatus();
}

void ShardCopy::MarkChanged(std::string name) {
  // Clients wait for the cut-over, so it paces no key.
  if (cutover_.begun || !pacer_.Defer(name, copied_until_)) {
    changed_.insert(std::move(name));
    return;
  }
  absl::MutexLock lock(&context_.mutex);
  if (context_.busy_keys.size() < CopyContext::kBusyKeysMax)
    context_.busy_keys.insert(std::move(name));
}

absl::Status ShardCopy::BeginCutover() {
  ASSIGN_OR_RETURN(const RemovalReadings readings, CollectAllChangesAndCount());
  cutover_.removals = readings.before;
  cutover_.begun = true;
  for (std::string& name : pacer_.TakeAll()) changed_.insert(std::move(name));
  for (const auto& [key, time] : times_.streams) changed_.insert(key.second);
  return absl::OkStatus();
}

std::vector<std::string> ShardCopy::LateKeys() const {
  std::vector<std::string> names;
  names.reserve(cutover_.late_reports.size());
  for (const auto& [name, reports] : cutover_.late_reports) names.push_back(name);
  return names;
}

// A full cache evicts keys even without writers, which would fail the verification of a correct
// copy. Tracking reports an eviction like a DEL, so only the server's counters tell them apart.
absl::Status ShardCopy::FollowEvictions(KeyHashSet* evicted) {
  if (!cutover_.removals.has_value() || source_->broken()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const RemovalReadings readings, CollectAllChangesAndCount());
  // The changes that were just collected may have made the late reports incomplete.
  if (!cutover_.removals.has_value()) return absl::OkStatus();
  const CopySource::RemovalCounts start = *cutover_.removals;
  const CopySource::RemovalCounts end = readings.after;
  // A counter that has fallen was reset, and explains nothing.
  if (end.evicted <= start.evicted || end.expired < start.expired) return absl::OkStatus();

  ASSIGN_OR_RETURN(const std::set<int> databases, Databases());
  const std::vector<std::string> names = LateKeys();
  std::map<int, std::vector<KeyState>> gone;
  absl::flat_hash_set<std::string> counted;  // A name can be absent from several databases.
  uint64_t reports = 0;
  for (const int database : databases) {
    for (size_t i = 0; i < names.size(); i += batch_size_.keys()) {
      const auto batch = absl::MakeSpan(names).subspan(i, batch_size_.keys());
      ASSIGN_OR_RETURN(auto read, source_->Dump(database, batch, /*asking=*/false));
      for (KeyState& state : read.states) {
        if (!state.payload.empty()) continue;
        if (counted.insert(state.key).second) reports += cutover_.late_reports.at(state.key);
        if (!context_.IsSpared(database, state.key)) gone[database].push_back(std::move(state));
      }
    }
  }
  // Any further report comes from a client, whose write must remain visible as a difference.
  const uint64_t removals = (end.evicted - start.evicted) + (end.expired - start.expired);
  if (reports > removals) return absl::OkStatus();
  for (const auto& [database, states] : gone) {
    RETURN_IF_ERROR(destination_->Write(states, {}));
    for (const KeyState& state : states) evicted->Add(database, state.key);
  }
  return absl::OkStatus();
}

void ShardCopy::PublishBacklog() {
  published_at_ = Now();
  const size_t unpaced = changed_.size() + in_flight_ + unserved_.names.size();
  absl::MutexLock lock(&mutex_);
  backlog_.keys = unpaced + pacer_.waiting();
  backlog_.copied.small_keys = copied_until_;
  // A large key in flight has left the pacer, but is not written yet.
  if (in_flight_ == 0) backlog_.copied.large_keys = std::min(copied_until_, pacer_.OldestChange());
  backlog_.time_per_key = times_.small_key;
  backlog_.time_to_end = times_.small_key * unpaced + pacer_.WaitingCost() + times_.all_streams;
}

CopyBacklog ShardCopy::backlog() const {
  absl::MutexLock lock(&mutex_);
  return backlog_;
}

void ShardCopy::AddForwardedKeys(std::vector<std::string> keys) {
  absl::MutexLock lock(&mutex_);
  std::ranges::move(keys, std::back_inserter(forwarded_));
}

void ShardCopy::RescanSlots(const slots::SlotSet& slots, const ShardCopy* previous) {
  if (slots.empty()) return;
  absl::MutexLock lock(&mutex_);
  rescans_.push_back({slots, previous, previous == nullptr ? 0 : previous->checkpoints_.load()});
  copying_ = true;
  finished_round_ = 0;
}

absl::StatusOr<std::set<int>> ShardCopy::Databases() {
  if (whole_database_.has_value()) return std::set<int>{*whole_database_};
  ASSIGN_OR_RETURN(const std::vector<int> used, source_->Databases());
  absl::MutexLock lock(&context_.mutex);
  context_.databases.insert(used.begin(), used.end());
  return context_.databases;
}

absl::Status ShardCopy::CopyChangedKeys() {
  std::vector<std::string> forwarded;
  {
    absl::MutexLock lock(&mutex_);
    forwarded.swap(forwarded_);
  }
  for (std::string& name : forwarded) MarkChanged(std::move(name));
  for (std::string& name : unserved_.names) changed_.insert(std::move(name));
  unserved_.names.clear();
  if (std::optional<std::string> due = pacer_.TakeDue(Now())) changed_.insert(*std::move(due));
  if (changed_.empty()) return absl::OkStatus();

  ASSIGN_OR_RETURN(const std::set<int> databases, Databases());
  // Copy() collects further changes, so a key that changes again gets a new entry in changed_.
  const std::vector<std::string> keys(changed_.begin(), changed_.end());
  changed_.clear();
  in_flight_ = keys.size();
  absl::Status status;
  // Tracking names no database, so each name is copied in all of them.
  for (const int database : databases) {
    status = Copy(database, keys, /*count=*/nullptr, /*asking=*/true);
    if (!status.ok()) break;
  }
  context_.changed += in_flight_;
  in_flight_ = 0;

  const size_t unserved = unserved_.names.size();
  if (!status.ok() || unserved == 0) {
    unserved_.since.reset();
  } else if (!unserved_.since.has_value()) {
    unserved_.since = Now();
  } else if (Now() - *unserved_.since > kOutageTimeout) {
    return absl::UnavailableError(absl::StrCat(Counted(unserved, "key"), " of the source at ",
                                               ToText(address_), unserved == 1 ? " is" : " are",
                                               " not copied: ", unserved_.error));
  }
  return status;
}

absl::Status ShardCopy::RunReadyRescans() {
  slots::SlotSet slots;
  {
    absl::MutexLock lock(&mutex_);
    std::erase_if(rescans_, [&](const PendingRescan& rescan) {
      // Until its next checkpoint, the previous owner's copy may hold older values of these slots.
      // It would write them over the newer ones of this scan.
      const bool ready = rescan.previous == nullptr || rescan.previous->ended() ||
                         rescan.previous->checkpoints_ > rescan.previous_checkpoints;
      if (ready) slots |= rescan.slots;
      return ready;
    });
  }
  return slots.empty() ? absl::OkStatus() : Scan(slots, ScanKind::kRescan);
}

absl::Status ShardCopy::Scan(const slots::SlotSet& slots, ScanKind kind) {
  // A database that gets its first key after this needs no scan, because tracking reports that key.
  ASSIGN_OR_RETURN(const std::set<int> databases, Databases());
  for (const int database : databases) RETURN_IF_ERROR(ScanDatabase(database, slots, kind));
  return absl::OkStatus();
}

absl::Status ShardCopy::ScanDatabase(int database, const slots::SlotSet& slots, ScanKind kind) {
  const bool is_full_copy = kind == ScanKind::kFullCopy;
  const bool removes = !is_full_copy || context_.rules.removes_extras;
  std::atomic<uint64_t>* const count = is_full_copy ? &context_.copied : &context_.changed;
  KeyHashSet listed;
  std::string cursor = "0";
  do {
    ASSIGN_OR_RETURN(std::vector<std::string> keys, source_->Scan(database, &cursor));
    outage_.since.reset();  // The connection works, and a scan may outlast kOutageTimeout.
    if (!is_full_copy) {
      std::erase_if(keys,
                    [&](const std::string& key) { return !slots.Contains(slots::HashSlot(key)); });
    }
    if (removes) {
      for (const std::string& key : keys) listed.Add(database, key);
    }
    // Either branch collects the changes, so that the server need not buffer them during the scan.
    RETURN_IF_ERROR(keys.empty() ? CollectChanges(absl::ZeroDuration())
                                 : Copy(database, keys, count, /*asking=*/true));
    // Otherwise, changed_ could grow to hold every name of the source.
    if (changed_.size() >= ReadBatchSize::kKeysMax) RETURN_IF_ERROR(CopyChangedKeys());
    if (context_.stopping) return absl::OkStatus();
    if (is_full_copy && context_.cutover_round > 0)
      return absl::CancelledError("ended before all keys were copied: resume with --mirror");
    const absl::StatusOr<bool> is_replica = HasBecomeReplica();
    if (!is_replica.ok() || *is_replica) {
      must_check_role_ = true;  // FollowChanges() repeats the check, and ends the copy.
      return is_replica.status();
    }
    ++checkpoints_;
  } while (cursor != "0");
  return removes ? RemoveUnlisted(database, slots, listed) : absl::OkStatus();
}

absl::Status ShardCopy::RemoveUnlisted(int database, const slots::SlotSet& slots,
                                       const KeyHashSet& listed) {
  std::vector<std::string> unlisted;
  absl::Status collected;
  RETURN_IF_ERROR(destination_->ForEachKey(database, [&](absl::Span<const node::ReplyValue> keys) {
    for (const node::ReplyValue& key : keys) {
      if (slots.Contains(slots::HashSlot(key.text)) && !listed.Contains(database, key.text) &&
          !context_.IsSpared(database, key.text)) {
        unlisted.push_back(key.text);
      }
    }
    // The source must not close the connections as idle during a long listing.
    if (collected.ok()) collected = CollectChanges(absl::ZeroDuration());
  }));
  RETURN_IF_ERROR(collected);
  // The keys are read again instead of deleted, because SCAN may omit a key that is new. A key of
  // an importing slot may still be at the slot's owner. Without ASKING, it is redirected there.
  return Copy(database, unlisted, &context_.changed, /*asking=*/false);
}

absl::Status ShardCopy::Copy(int database, absl::Span<const std::string> keys,
                             std::atomic<uint64_t>* count, bool asking) {
  while (!keys.empty() && !context_.stopping) {
    const absl::Span<const std::string> batch = keys.subspan(0, batch_size_.keys());
    keys.remove_prefix(batch.size());
    ASSIGN_OR_RETURN(const size_t bytes, CopyBatch(database, batch, asking));
    if (count != nullptr) *count += batch.size();
    batch_size_.OnRead(bytes, context_.rate.batch_bytes());
    const absl::Time resume_at = context_.rate.Charge(Now(), bytes);
    // The changes are collected after each batch, and throughout a pause of the rate limit.
    while (!context_.stopping) {
      RETURN_IF_ERROR(CollectChanges(absl::ZeroDuration()));
      const absl::Duration pause = context_.rate.NextPause(Now(), resume_at);
      if (pause == absl::ZeroDuration()) break;
      context_.environment.sleep(pause);
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> ShardCopy::CopyBatch(int database, absl::Span<const std::string> keys,
                                            bool asking) {
  const absl::Time begin = Now();
  ASSIGN_OR_RETURN(CopySource::DumpResult dumped, source_->Dump(database, keys, asking));
  std::vector<std::string> unreadable;
  ASSIGN_OR_RETURN(const size_t bytes,
                   Write(std::move(dumped), Now() - begin, {.unreadable = &unreadable}));
  if (unreadable.empty()) return bytes;

  // A newer source may dump a value in an encoding that the destination cannot load.
  ASSIGN_OR_RETURN(CopySource::DumpResult rebuilt,
                   source_->DumpWithCommands(database, unreadable, asking));
  for (const KeyState& state : rebuilt.states) context_.read_with_commands.Add(database, state.key);
  ASSIGN_OR_RETURN(const size_t rebuilt_bytes, Write(std::move(rebuilt), Now() - begin, {}));
  return bytes + rebuilt_bytes;
}

absl::StatusOr<size_t> ShardCopy::Write(CopySource::DumpResult batch, absl::Duration dump_time,
                                        const WriteOptions& options) {
  // The check follows the read, so that it covers the process from which the values have come.
  RETURN_IF_ERROR(restart_guard_.CheckBatch(*source_, Now(), /*has_keys=*/!batch.states.empty()));

  // Streams and large keys are timed one by one.
  struct TimedKey {
    std::pair<int, std::string> key;
    size_t bytes = 0;
    bool is_stream = false;
  };
  std::vector<TimedKey> timed;
  const absl::Time begin = Now();
  const size_t count = batch.states.size();
  size_t bytes = 0;
  for (const KeyState& state : batch.states) {
    const size_t size = state.payload.size();
    bytes += state.key.size() + size;
    // A key that was a stream may be gone or have another type. The lookup copies the name, so it
    // is skipped if there are no streams.
    if (!times_.streams.empty()) {
      const auto earlier = times_.streams.extract(std::pair(state.database, state.key));
      if (!earlier.empty()) times_.all_streams -= earlier.mapped();
    }
    const bool is_stream = IsStreamPayload(state.payload);
    if (is_stream || size >= kLargeKeyBytes) {
      timed.push_back({{state.database, state.key}, size, is_stream});
    } else {
      pacer_.OnCopied(begin, state.database, state.key, size, {});  // It may have been large.
    }
  }

  ApplySparingRules(&batch.states);
  RETURN_IF_ERROR(destination_->Write(std::move(batch.states), options));
  // Another copy may take over a key only when no earlier read of this one is unwritten.
  FollowRedirects(std::move(batch.redirects));

  // A pipeline's replies arrive together, so each key gets a share of the time by its size.
  const absl::Duration copy_time = dump_time + (Now() - begin);
  absl::Duration time_of_small_keys = copy_time;
  for (const TimedKey& one : timed) {
    const double share = static_cast<double>(one.bytes) / static_cast<double>(bytes);
    const Pacer::Cost cost{dump_time * share, copy_time * share};
    pacer_.OnCopied(begin, one.key.first, one.key.second, one.bytes, cost);
    // SCAN may list a key twice, and its time must count once.
    if (one.is_stream && times_.streams.emplace(one.key, cost.copy).second)
      times_.all_streams += cost.copy;
    time_of_small_keys -= cost.copy;
  }
  if (count >= kTimedKeysMin) times_.small_key = time_of_small_keys / count;
  return bytes;
}

void ShardCopy::ApplySparingRules(std::vector<KeyState>* states) {
  if (states->empty()) return;
  const int database = states->front().database;
  if (!context_.rules.Spares(database)) return;
  // The reported change may belong to a key of the same name in another database, such as another
  // tenant's on a single port. It must not delete a key that the source never had.
  bool is_ambiguous =
      whole_database_.has_value() || context_.rules.spared_databases.contains(database);
  if (!is_ambiguous) {
    absl::MutexLock lock(&context_.mutex);
    is_ambiguous = context_.databases.size() > 1;
  }
  if (is_ambiguous) {
    std::erase_if(*states, [&](const KeyState& state) {
      return state.payload.empty() && context_.IsSpared(database, state.key);
    });
  }
  for (const KeyState& state : *states) context_.copied_names.Add(database, state.key);
}

void ShardCopy::FollowRedirects(std::vector<CopySource::Redirect> redirects) {
  std::map<std::string, std::pair<HostPort, std::vector<std::string>>> by_server;
  for (CopySource::Redirect& redirect : redirects) {
    if (!redirect.server.has_value() || ToText(*redirect.server) == ToText(address_)) {
      // No other server is named, so CopyChangedKeys() retries the key here.
      unserved_.error = redirect.error;
      unserved_.names.push_back(std::move(redirect.key));
      continue;
    }
    auto& [server, keys] = by_server[ToText(*redirect.server)];
    server = *redirect.server;
    keys.push_back(std::move(redirect.key));
  }
  for (auto& [name, target] : by_server)
    context_.forward_keys(target.first, std::move(target.second));
}

}  // namespace slotmesh::admin
