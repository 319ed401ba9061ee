#include "admin/import/shard_copy.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/import/key_match.h"
#include "admin/import/side_reader.h"
#include "admin/resp/cause.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

// How long the source has to be silent before the copy looks elsewhere.
constexpr absl::Duration kSilence = absl::Milliseconds(100);
constexpr absl::Duration kCopyPause = absl::Milliseconds(50);
constexpr absl::Duration kKeyCountInterval = absl::Seconds(1);
constexpr absl::Duration kOwnerInterval = absl::Seconds(10);  // Each reading asks all nodes.
// In a smaller batch, the round trips would dominate the time per key.
constexpr size_t kTimedKeysMin = 64;
constexpr int kDropReadingsMax = 10;

absl::Status SourceLostKeys(const HostPort& server, const std::string& event) {
  return absl::DataLossError(absl::StrCat(
      "the source ", ToText(server), " ", event,
      ". The destination keeps its keys. If the source has the right data, resume with --mirror"));
}

}  // namespace

absl::Status ShardCopy::Run(bool scans) {
  absl::Status status;
  for (;; scans = false) {
    if (source_ != nullptr) {
      status = Work(scans);
      if (status.ok() || !source_->broken()) break;
    }
    const absl::StatusOr<bool> again = Reopen(status);
    status = again.status();
    if (!again.ok() || !*again) break;
  }
  // A copy that has failed must never look finished, also before its error is recorded.
  if (status.ok()) {
    copying_ = false;
    ended_ = true;
  }
  return status;
}

absl::StatusOr<bool> ShardCopy::Reopen(absl::Status error) {
  copying_ = true;
  finished_round_ = 0;
  if (!lost_since_.has_value()) {
    lost_since_ = now_();
    ++losses_;
  }
  while (!shared_.ends) {
    ++steps_;
    const slots::SlotSet own = shared_.slots_of(*this);
    if (own.empty() && source_ != nullptr) return false;
    if (losses_ > kLossesMax || now_() - *lost_since_ > kSidePatience) {
      const std::string what = only_.has_value() ? absl::StrCat("the keys of database ", *only_)
                               : shared_.kind == CopySide::Kind::kCluster
                                   ? absl::StrCat("slots ", own.ToString())
                                   : "the last changes";
      return CausedBy(error, absl::UnavailableError(absl::StrCat(
                                 what, " of the source are not copied: ", error.message())));
    }
    if (!error.ok()) sleep_(kCopyPause);
    absl::StatusOr<std::unique_ptr<Source>> source = shared_.open(address_, only_);
    error = source.status();
    if (!source.ok()) continue;
    if (source_ != nullptr) {
      const bool same_id = (*source)->run_id() == source_->run_id();
      if (!same_id && shared_.kind == CopySide::Kind::kServer)
        return SourceLostKeys(address_, "has restarted, or is another server now");
      restarted_ = restarted_ || !same_id || source_->run_id().empty();
    }
    source_ = *std::move(source);
    drops_at_end_.reset();
    owner_read_at_ = absl::InfinitePast();
    CopySlots(own, nullptr);
    return true;
  }
  return false;
}

// A restarted primary may still load its files or step down, so this waits until it serves a key.
// Clients may have written to it by then, so it need not be empty.
absl::Status ShardCopy::CheckRestart() {
  if (!restarted_) return absl::OkStatus();
  const absl::StatusOr<uint64_t> count = source_->CountKeys();
  if (!count.ok()) return count.status();
  if (*count * 2 < key_count_) {
    return SourceLostKeys(address_, only_.has_value()
                                        ? absl::StrCat("has lost most keys of database ", *only_,
                                                       ", whose owner has restarted or changed")
                                        : "has restarted without most of its keys");
  }
  restarted_ = false;
  return absl::OkStatus();
}

absl::Status ShardCopy::Recount() {
  if (restarted_) return absl::OkStatus();
  counted_at_ = now_();
  const absl::StatusOr<uint64_t> count = source_->CountKeys();
  if (!count.ok()) return count.status();
  // A database that does not exist gets its owner with its first key.
  const bool jumps = *count * 2 < key_count_ || (key_count_ == 0 && *count > 0);
  if (only_.has_value() && (jumps || counted_at_ - owner_read_at_ >= kOwnerInterval)) {
    const absl::StatusOr<OwnerProcess> owner = source_->Owner();
    if (!owner.ok()) return owner.status();
    restarted_ = !owner->Continues(owner_.value_or(*owner));
    owner_ = *owner;
    owner_read_at_ = counted_at_;
    if (absl::Status kept = CheckRestart(); !kept.ok()) return kept;
  }
  key_count_ = *count;
  return absl::OkStatus();
}

absl::Status ShardCopy::Work(bool scans) {
  absl::Status done = scans ? Walk(shared_.slots_of(*this), /*first=*/true) : absl::OkStatus();
  return done.ok() ? Follow() : done;
}

// A replica by now: the copy of the new primary has all its slots to copy.
absl::StatusOr<bool> ShardCopy::IsReplaced() {
  if (!checks_role_.exchange(false)) return false;
  return source_->IsReplica();
}

absl::Status ShardCopy::Follow() {
  while (!shared_.ends) {
    const absl::StatusOr<bool> replaced = IsReplaced();
    if (!replaced.ok() || *replaced) return replaced.status();
    const int round = shared_.round;
    const absl::Time begin = now_();
    const absl::Duration wait =
        changed_.empty() ? std::clamp(pacer_.NextDue() - begin, absl::Milliseconds(1), kSilence)
                         : absl::ZeroDuration();
    absl::Status done = round > 0 && !noted_all_ ? NoteLastChanges() : NoteChanged(wait);
    if (done.ok()) done = CopyChanged();
    if (done.ok()) done = CopyMovedSlots();
    if (!done.ok()) return done;
    ++steps_;
    lost_since_.reset();
    losses_ = 0;
    absl::MutexLock lock(&mutex_);
    copying_ = !moved_.empty();
    if (copying_ || !unserved_.empty() || !inbox_.empty()) continue;
    copied_until_ = begin;
    if (changed_.empty()) finished_round_ = round;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::pair<Source::Drops, Source::Drops>> ShardCopy::NoteChangedWithDrops() {
  absl::StatusOr<Source::Drops> drops = source_->CountDrops();
  for (int readings = 1; drops.ok(); ++readings) {
    const Source::Drops before = *drops;
    if (absl::Status noted = NoteChanged(absl::InfiniteDuration()); !noted.ok()) return noted;
    drops = source_->CountDrops();
    if (drops.ok() && (*drops == before || readings == kDropReadingsMax))
      return std::pair(before, *drops);
  }
  return drops.status();
}

std::vector<std::string> ShardCopy::LateKeys() const {
  std::vector<std::string> names;
  names.reserve(late_reports_.size());
  for (const auto& [name, reports] : late_reports_) names.push_back(name);
  return names;
}

// Tracking reports an eviction like a DEL, so only the server's counters tell them apart.
absl::Status ShardCopy::FollowEvictions(KeyNames* evicted) {
  if (!drops_at_end_.has_value() || source_->broken()) return absl::OkStatus();
  const auto drops = NoteChangedWithDrops();
  if (!drops.ok()) return drops.status();
  const Source::Drops now = drops->second;
  const Source::Drops then = drops_at_end_.value_or(now);
  if (now.evicted <= then.evicted || now.expired < then.expired) return absl::OkStatus();
  const absl::StatusOr<std::set<int>> databases = Databases();
  if (!databases.ok()) return databases.status();
  const std::vector<std::string> names = LateKeys();
  std::map<int, std::vector<KeyState>> gone;
  absl::flat_hash_set<std::string> counted;
  uint64_t reports = 0;
  for (const int database : *databases) {
    for (size_t i = 0; i < names.size(); i += batch_.keys()) {
      auto read =
          source_->Take(database, absl::MakeSpan(names).subspan(i, batch_.keys()), /*asks=*/false);
      if (!read.ok()) return read.status();
      for (KeyState& state : read->states) {
        if (!state.payload.empty()) continue;
        if (counted.insert(state.key).second) reports += late_reports_.at(state.key);
        if (!shared_.IsSpared(database, state.key)) gone[database].push_back(std::move(state));
      }
    }
  }
  if (reports > now.evicted - then.evicted + now.expired - then.expired) return absl::OkStatus();
  for (const auto& [database, states] : gone) {
    if (absl::Status removed = writer_.Write(states, {}); !removed.ok()) return removed;
    for (const KeyState& state : states) evicted->Add(database, state.key);
  }
  return absl::OkStatus();
}

absl::Status ShardCopy::NoteLastChanges() {
  const auto drops = NoteChangedWithDrops();
  if (!drops.ok()) return drops.status();
  drops_at_end_ = drops->first;
  noted_all_ = true;
  for (std::string& name : pacer_.TakeAll()) changed_.insert(std::move(name));
  for (const auto& [key, time] : streams_) changed_.insert(key.second);
  return absl::OkStatus();
}

absl::Status ShardCopy::NoteChanged(absl::Duration wait) {
  absl::StatusOr<KeyChanges> changes =
      wait == absl::InfiniteDuration() ? source_->ChangedUntilNow() : source_->Changed(wait);
  if (!changes.ok()) return changes.status();
  if (noted_all_) {
    // The end would never come if it copied these too.
    for (std::string& name : changes->names) {
      if (late_reports_.size() < kLateKeysMax) ++late_reports_[std::move(name)];
    }
    if (changes->all || late_reports_.size() == kLateKeysMax) drops_at_end_.reset();
  } else {
    for (std::string& name : changes->names) NoteKey(std::move(name));
  }
  if (now_() - published_at_ >= kCopyPause) PublishBacklog();
  if (changes->all) return OnAllChanged();
  return now_() - counted_at_ < kKeyCountInterval ? absl::OkStatus() : Recount();
}

absl::Status ShardCopy::OnAllChanged() {
  if (shared_.kind == CopySide::Kind::kServer)
    return SourceLostKeys(address_, "has replaced a whole database (FLUSHALL, FLUSHDB or SWAPDB)");
  if (only_.has_value()) {
    owner_read_at_ = absl::InfinitePast();
    // Other users of the shard must not delay the end with their flushes.
    if (absl::Status counted = Recount(); !counted.ok() || noted_all_) return counted;
  }
  // A replica discards its data before it copies its new primary's.
  const absl::StatusOr<bool> replica = only_.has_value() ? false : source_->IsReplica();
  if (!replica.ok()) return replica.status();
  if (*replica) {
    checks_role_ = true;
  } else {
    CopySlots(shared_.slots_of(*this), nullptr);
  }
  return absl::OkStatus();
}

void ShardCopy::NoteKey(std::string name) {
  if (noted_all_ || !pacer_.Defer(name, copied_until_)) {
    changed_.insert(std::move(name));
    return;
  }
  absl::MutexLock lock(&shared_.mutex);
  if (shared_.busy_keys.size() < ImportShared::kBusyKeysMax)
    shared_.busy_keys.insert(std::move(name));
}

absl::StatusOr<std::set<int>> ShardCopy::Databases() {
  if (only_.has_value()) return std::set<int>{*only_};
  const absl::StatusOr<std::vector<int>> used = source_->Databases();
  if (!used.ok()) return used.status();
  absl::MutexLock lock(&shared_.mutex);
  shared_.databases.insert(used->begin(), used->end());
  return shared_.databases;
}

void ShardCopy::PublishBacklog() {
  published_at_ = now_();
  const size_t small = changed_.size() + in_work_ + unserved_.size();
  absl::MutexLock lock(&mutex_);
  backlog_.keys = small + pacer_.waiting();
  backlog_.copied.small_keys = copied_until_;
  // A key in work has left the pacer, but is not written yet.
  if (in_work_ == 0) backlog_.copied.large_keys = std::min(copied_until_, pacer_.OldestChange());
  backlog_.time_per_key = time_per_key_;
  backlog_.time_to_end = time_per_key_ * small + pacer_.WaitingCost() + time_for_streams_;
}

CopyBacklog ShardCopy::backlog() const {
  absl::MutexLock lock(&mutex_);
  return backlog_;
}

void ShardCopy::Hand(std::vector<std::string> keys) {
  absl::MutexLock lock(&mutex_);
  std::move(keys.begin(), keys.end(), std::back_inserter(inbox_));
}

void ShardCopy::CopySlots(const slots::SlotSet& slots, const ShardCopy* before) {
  if (slots.empty()) return;
  absl::MutexLock lock(&mutex_);
  moved_.push_back({slots, before, before == nullptr ? 0 : before->steps_.load()});
  copying_ = true;
  finished_round_ = 0;
}

// Tracking names no database, so each name is copied in all of them.
absl::Status ShardCopy::CopyChanged() {
  std::vector<std::string> handed;
  {
    absl::MutexLock lock(&mutex_);
    handed.swap(inbox_);
  }
  for (std::string& name : handed) NoteKey(std::move(name));
  for (std::string& name : std::exchange(unserved_, {})) changed_.insert(std::move(name));
  if (std::optional<std::string> due = pacer_.TakeDue(now_())) changed_.insert(*std::move(due));
  if (changed_.empty()) return absl::OkStatus();
  const absl::StatusOr<std::set<int>> databases = Databases();
  if (!databases.ok()) return databases.status();
  const std::vector<std::string> keys(changed_.begin(), changed_.end());
  changed_.clear();
  in_work_ = keys.size();
  absl::Status done;
  for (const int database : *databases) {
    if (done.ok()) done = Copy(database, keys, nullptr);
  }
  shared_.changed += std::exchange(in_work_, 0);
  if (!done.ok() || unserved_.empty()) {
    unserved_since_.reset();
  } else if (!unserved_since_.has_value()) {
    unserved_since_ = now_();
  } else if (now_() - *unserved_since_ > kSidePatience) {
    return absl::UnavailableError(
        absl::StrCat(Counted(unserved_.size(), "key"), " of the source at ", ToText(address_),
                     unserved_.size() == 1 ? " is" : " are", " not copied: ", unserved_why_));
  }
  return done;
}

// What the server before has read is written by now, or its copy has more to do first.
absl::Status ShardCopy::CopyMovedSlots() {
  slots::SlotSet slots;
  {
    absl::MutexLock lock(&mutex_);
    std::erase_if(moved_, [&](const SlotsToCopy& moved) {
      const bool ready =
          moved.before == nullptr || moved.before->ended() || moved.before->steps_ > moved.steps;
      if (ready) slots |= moved.slots;
      return ready;
    });
  }
  return slots.empty() ? absl::OkStatus() : Walk(slots, /*first=*/false);
}

// Tracking reports the keys that reach other databases from now on.
absl::Status ShardCopy::Walk(const slots::SlotSet& slots, bool first) {
  const absl::StatusOr<std::set<int>> databases = Databases();
  if (!databases.ok()) return databases.status();
  for (const int database : *databases) {
    if (absl::Status done = WalkDatabase(database, slots, first); !done.ok()) return done;
  }
  return absl::OkStatus();
}

absl::Status ShardCopy::WalkDatabase(int database, const slots::SlotSet& slots, bool first) {
  const bool removes = !first || shared_.rules.removes_extras;
  KeyNames listed;
  std::string cursor = "0";
  do {
    absl::StatusOr<std::vector<std::string>> keys = source_->Scan(database, &cursor);
    if (!keys.ok()) return keys.status();
    lost_since_.reset();
    std::erase_if(*keys, [&](const std::string& key) {
      return !first && !slots.Contains(slots::HashSlot(key));
    });
    if (removes) {
      for (const std::string& key : *keys) listed.Add(database, key);
    }
    absl::Status done = keys->empty()
                            ? NoteChanged(absl::ZeroDuration())
                            : Copy(database, *keys, first ? &shared_.copied : &shared_.changed);
    // The list of changed keys must not grow as long as the source's.
    if (done.ok() && changed_.size() >= ReadBatchSize::kKeysMax) done = CopyChanged();
    if (!done.ok() || shared_.ends) return done;
    if (first && shared_.round > 0)
      return absl::CancelledError("ended before all keys were copied: resume with --mirror");
    const absl::StatusOr<bool> replaced = IsReplaced();
    if (!replaced.ok() || *replaced) {
      checks_role_ = true;  // Follow() ends by it.
      return replaced.status();
    }
    ++steps_;
  } while (cursor != "0");
  return removes ? RemoveGone(database, slots, listed) : absl::OkStatus();
}

absl::Status ShardCopy::RemoveGone(int database, const slots::SlotSet& slots,
                                   const KeyNames& listed) {
  std::vector<std::string> gone;
  absl::Status noted;
  absl::Status done = writer_.ForEachKey(database, [&](absl::Span<const node::ReplyValue> keys) {
    for (const node::ReplyValue& key : keys) {
      if (slots.Contains(slots::HashSlot(key.text)) && !listed.Contains(database, key.text) &&
          !shared_.IsSpared(database, key.text)) {
        gone.push_back(key.text);
      }
    }
    if (noted.ok()) noted = NoteChanged(absl::ZeroDuration());
  });
  done.Update(noted);
  // Keys of a slot that is on its way here may be with the server before: that one says.
  return done.ok() ? Copy(database, gone, &shared_.changed, /*asks=*/false) : done;
}

void ShardCopy::NoteNames(std::vector<KeyState>* states) {
  if (states->empty()) return;
  const int database = states->front().database;
  if (!shared_.rules.Spares(database)) return;
  // The name may have changed in another database, such as a neighbour on a single port's shard.
  if (only_.has_value() || shared_.rules.spared_databases.contains(database)) {
    std::erase_if(*states, [&](const KeyState& state) {
      return state.payload.empty() && shared_.IsSpared(database, state.key);
    });
  }
  for (const KeyState& state : *states) shared_.copied_names.Add(database, state.key);
}

absl::Status ShardCopy::Copy(int database, absl::Span<const std::string> keys,
                             std::atomic<uint64_t>* count, bool asks) {
  while (!keys.empty() && !shared_.ends) {
    const absl::Span<const std::string> batch = keys.subspan(0, batch_.keys());
    keys.remove_prefix(batch.size());
    const absl::StatusOr<size_t> bytes = CopyBatch(database, batch, asks);
    if (!bytes.ok()) return bytes.status();
    if (count != nullptr) *count += batch.size();
    batch_.OnRead(*bytes, shared_.rate.batch_bytes());
    const absl::Time until = shared_.rate.Charge(now_(), *bytes);
    while (!shared_.ends) {
      if (absl::Status noted = NoteChanged(absl::ZeroDuration()); !noted.ok()) return noted;
      const absl::Duration pause = shared_.rate.NextPause(now_(), until);
      if (pause == absl::ZeroDuration()) break;
      sleep_(pause);
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> ShardCopy::CopyBatch(int database, absl::Span<const std::string> keys,
                                            bool asks) {
  const absl::Time begin = now_();
  absl::StatusOr<Source::Taken> read = source_->Take(database, keys, asks);
  if (!read.ok()) return read.status();
  std::vector<std::string> unreadable;
  absl::StatusOr<size_t> bytes =
      Write(*std::move(read), now_() - begin, {.unreadable = &unreadable});
  if (!bytes.ok() || unreadable.empty()) return bytes;

  read = source_->TakePlainly(database, unreadable, asks);
  if (!read.ok()) return read.status();
  for (const KeyState& state : read->states) shared_.copied_plainly.Add(database, state.key);
  absl::StatusOr<size_t> more = Write(*std::move(read), now_() - begin, {});
  if (more.ok()) *more += *bytes;
  return more;
}

absl::StatusOr<size_t> ShardCopy::Write(Source::Taken read, absl::Duration dump_time,
                                        const WriteOptions& options) {
  struct Costly {
    std::pair<int, std::string> key;
    size_t bytes = 0;
    bool stream = false;
  };
  absl::Status done = read.states.empty() ? absl::OkStatus() : CheckRestart();
  if (done.ok() && only_.has_value()) done = Recount();
  if (!done.ok()) return done;
  const absl::Time begin = now_();
  const size_t count = read.states.size();
  size_t bytes = 0;
  std::vector<Costly> costly;
  for (const KeyState& state : read.states) {
    const size_t size = state.payload.size();
    bytes += state.key.size() + size;
    if (!streams_.empty()) {
      const auto earlier = streams_.extract(std::pair(state.database, state.key));
      if (!earlier.empty()) time_for_streams_ -= earlier.mapped();
    }
    if (const bool stream = IsStreamPayload(state.payload); stream || size >= kLargeKeyBytes) {
      costly.push_back({{state.database, state.key}, size, stream});
    } else {
      pacer_.OnCopied(begin, state.database, state.key, size, {});
    }
  }
  NoteNames(&read.states);
  done = writer_.Write(std::move(read.states), options);
  if (done.ok()) done = Redirect(std::move(read.elsewhere));
  if (!done.ok()) return done;

  // A pipeline's replies arrive together, so each key gets a share of the time by its size.
  const absl::Duration copy_time = dump_time + (now_() - begin);
  absl::Duration rest = copy_time;
  for (const Costly& one : costly) {
    const double share = static_cast<double>(one.bytes) / static_cast<double>(bytes);
    const Pacer::Cost cost{dump_time * share, copy_time * share};
    pacer_.OnCopied(begin, one.key.first, one.key.second, one.bytes, cost);
    if (one.stream && streams_.emplace(one.key, cost.copy).second) time_for_streams_ += cost.copy;
    rest -= cost.copy;
  }
  if (count >= kTimedKeysMin) time_per_key_ = rest / count;
  return bytes;
}

absl::Status ShardCopy::Redirect(std::vector<Source::Elsewhere> elsewhere) {
  std::map<std::string, std::pair<HostPort, std::vector<std::string>>> by_server;
  for (Source::Elsewhere& one : elsewhere) {
    const bool here = one.server.has_value() && ToText(*one.server) == ToText(address_);
    if (one.server.has_value() && !here) {
      auto& [server, keys] = by_server[ToText(*one.server)];
      server = *one.server;
      keys.push_back(std::move(one.key));
    } else {  // Again in a moment.
      unserved_why_ = one.error;
      unserved_.push_back(std::move(one.key));
    }
  }
  for (auto& [name, given] : by_server) {
    absl::Status handed = shared_.hand_over(given.first, std::move(given.second));
    if (!handed.ok()) return handed;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
