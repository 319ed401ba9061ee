#include "admin/import/shard_copy.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "absl/hash/hash.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "node/codec/rdb_format.h"
#include "slots/hash_slot.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

// How long the source has to be silent before the copy looks elsewhere.
constexpr absl::Duration kSilence = absl::Milliseconds(200);
constexpr absl::Duration kCopyPause = absl::Milliseconds(50);

size_t HashOf(int database, const std::string& key) { return absl::HashOf(database, key); }

// Only the forms of streams have a stream id, the letter i, in their shape.
bool IsStreamPayload(const std::string& payload) {
  if (payload.empty()) return false;
  const char* const shape = node::RdbFormOf(static_cast<node::RdbType>(payload.front())).shape;
  return shape != nullptr && absl::StrContains(shape, 'i');
}

}  // namespace

absl::Status ShardCopy::Run(bool scans) {
  absl::Status status;
  while (true) {
    status = source_ == nullptr ? absl::OkStatus() : Work(&scans);
    const bool lost = source_ == nullptr || source_->broken();
    if (!lost) break;
    if (!shared_.clustered && !only_.has_value()) {
      status = absl::DataLossError(
          absl::StrCat("what has changed meanwhile is not known any more (", status.message(),
                       "): begin again with an empty cluster"));
      break;
    }
    scans = false;
    const absl::StatusOr<bool> again = Reopen();
    status = again.status();
    if (!again.ok() || !*again) break;
  }
  copying_ = false;
  ended_ = true;
  return status;
}

absl::StatusOr<bool> ShardCopy::Reopen() {
  copying_ = true;
  const absl::Time begin = now_();
  while (!shared_.ends) {
    ++steps_;
    const slots::SlotSet own = shared_.slots_of(*this);
    if (own.empty() && source_ != nullptr) return false;
    absl::StatusOr<std::unique_ptr<Source>> source = Source::Open(address_, open_, only_);
    if (source.ok()) {
      source_ = *std::move(source);
      CopySlots(own, nullptr);
      return true;
    }
    if (now_() - begin > kPatience) {
      const std::string what = only_.has_value() ? absl::StrCat("the keys of database ", *only_)
                                                 : absl::StrCat("slots ", own.ToString());
      return absl::UnavailableError(
          absl::StrCat(what, " of the source are not copied: ", source.status().message()));
    }
    sleep_(kCopyPause);
  }
  return false;
}

absl::Status ShardCopy::Work(bool* scans) {
  if (*scans) {
    absl::Status copied = CopyAll();
    if (!copied.ok()) return copied;
    *scans = false;
  }
  return Follow();
}

absl::Status ShardCopy::CopyAll() {
  if (absl::Status noted = NoteDatabases(); !noted.ok()) return noted;
  // Keys that come into others from now on are told as changes.
  for (const int database : std::set<int>(databases_)) {
    std::string cursor = "0";
    do {
      const absl::StatusOr<std::vector<std::string>> keys = source_->Scan(database, &cursor);
      if (!keys.ok()) return keys.status();
      if (absl::Status done = Copy(database, *keys, &shared_.copied); !done.ok()) return done;
      if (absl::Status noted = NoteChanged(absl::ZeroDuration()); !noted.ok()) return noted;
      // In between, lest the list of them grow as long as the source's.
      const bool many = changed_.size() >= keys->size();
      if (absl::Status done = many ? CopyChanged() : absl::OkStatus(); !done.ok()) {
        return done;
      }
      if (shared_.round > 0 || shared_.ends) {
        return absl::CancelledError("ended before all keys were copied");
      }
      const absl::StatusOr<bool> replaced = IsReplaced();
      if (!replaced.ok()) return replaced.status();
      if (*replaced) {
        checks_role_ = true;  // Follow() ends by it.
        return absl::OkStatus();
      }
      ++steps_;
    } while (cursor != "0");
  }
  return absl::OkStatus();
}

// A replica by now: the copy of the new primary has all its slots to copy.
absl::StatusOr<bool> ShardCopy::IsReplaced() {
  if (!checks_role_.exchange(false)) return false;
  return source_->IsReplica();
}

absl::Status ShardCopy::Follow() {
  while (!shared_.ends) {
    const absl::StatusOr<bool> replaced = IsReplaced();
    if (!replaced.ok()) return replaced.status();
    if (*replaced) return absl::OkStatus();
    const int round = shared_.round;
    if (round > 0 && std::exchange(noted_all_, true)) {
      sleep_(kCopyPause);
    } else {
      absl::Status noted = NoteChanged(round > 0 ? absl::InfiniteDuration() : kSilence);
      if (!noted.ok()) return noted;
      if (round > 0) {
        for (const auto& [database, name] : streams_) changed_.insert(name);
      }
    }
    TakeInbox();
    if (absl::Status done = CopyChanged(); !done.ok()) return done;
    if (absl::Status done = CopyMovedSlots(); !done.ok()) return done;
    ++steps_;
    absl::MutexLock lock(&mutex_);
    copying_ = !moved_.empty();
    if (changed_.empty() && inbox_.empty() && moved_.empty()) finished_round_ = round;
  }
  return absl::OkStatus();
}

// Infinite: all that has changed until now.
absl::Status ShardCopy::NoteChanged(absl::Duration wait) {
  absl::StatusOr<std::vector<std::string>> keys =
      wait == absl::InfiniteDuration() ? source_->ChangedUntilNow() : source_->Changed(wait);
  if (absl::IsDataLoss(keys.status()) && only_.has_value()) {
    // The database has another owner, or some database of its shard was flushed or swapped.
    CopySlots(slots::SlotSet::All(), nullptr);
    return absl::OkStatus();
  }
  if (absl::IsDataLoss(keys.status()) && shared_.clustered) {
    // A replica forgets its data before it copies its new primary's.
    const absl::StatusOr<bool> replica = source_->IsReplica();
    if (!replica.ok()) return replica.status();
    checks_role_ = *replica;
    // Otherwise whole slots have left or arrived, or all keys were removed: nobody says which.
    if (!*replica) CopySlots(shared_.slots_of(*this), nullptr);
    return absl::OkStatus();
  }
  if (!keys.ok()) return keys.status();
  for (std::string& key : *keys) changed_.insert(std::move(key));
  behind_ = changed_.size();
  return absl::OkStatus();
}

absl::Status ShardCopy::NoteDatabases() {
  const absl::StatusOr<std::vector<int>> databases = source_->Databases();
  if (databases.ok()) databases_.insert(databases->begin(), databases->end());
  return databases.status();
}

void ShardCopy::NoteStreams(absl::Span<const KeyState> states) {
  for (const KeyState& state : states) {
    if (IsStreamPayload(state.payload)) {
      streams_.emplace(state.database, state.key);
    } else if (!streams_.empty()) {
      streams_.erase(std::pair(state.database, state.key));
    }
  }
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
}

void ShardCopy::TakeInbox() {
  absl::MutexLock lock(&mutex_);
  for (std::string& key : std::exchange(inbox_, {})) changed_.insert(std::move(key));
}

// Nobody says in which database it was.
absl::Status ShardCopy::CopyChanged() {
  if (changed_.empty()) return absl::OkStatus();
  if (absl::Status noted = NoteDatabases(); !noted.ok()) return noted;
  const std::vector<std::string> keys(changed_.begin(), changed_.end());
  changed_.clear();
  for (const int database : databases_) {
    if (absl::Status done = Copy(database, keys, nullptr); !done.ok()) return done;
  }
  shared_.changed += keys.size();
  behind_ = changed_.size();
  if (changed_.empty()) {
    unserved_since_.reset();
  } else if (!unserved_since_.has_value()) {
    unserved_since_ = now_();
  } else if (now_() - *unserved_since_ > kPatience) {
    return absl::UnavailableError(
        absl::StrCat(Counted(changed_.size(), "key"), " of the source at ", ToText(address_),
                     changed_.size() == 1 ? " is" : " are", " not copied: ", unserved_why_));
  }
  return absl::OkStatus();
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
  if (slots.empty()) return absl::OkStatus();
  if (absl::Status noted = NoteDatabases(); !noted.ok()) return noted;
  for (const int database : std::set<int>(databases_)) {
    if (absl::Status done = CopySlotsOf(database, slots); !done.ok()) return done;
  }
  return absl::OkStatus();
}

absl::Status ShardCopy::CopySlotsOf(int database, const slots::SlotSet& slots) {
  absl::flat_hash_set<size_t> there;
  std::string cursor = "0";
  do {
    absl::StatusOr<std::vector<std::string>> keys = source_->Scan(database, &cursor);
    if (!keys.ok()) return keys.status();
    std::erase_if(*keys,
                  [&](const std::string& key) { return !slots.Contains(slots::HashSlot(key)); });
    for (const std::string& key : *keys) there.insert(HashOf(database, key));
    if (absl::Status done = Copy(database, *keys, &shared_.changed); !done.ok()) return done;
    // Other users of the shard must not delay the end with their writes and flushes.
    if (only_.has_value() && noted_all_) continue;
    if (absl::Status noted = NoteChanged(absl::ZeroDuration()); !noted.ok()) return noted;
  } while (cursor != "0");
  // Those that were removed while nobody listened.
  std::vector<std::string> gone;
  absl::Status listed = writer_.ForEachKey(database, [&](absl::Span<const node::ReplyValue> keys) {
    for (const node::ReplyValue& key : keys) {
      const size_t name = HashOf(database, key.text);
      if (slots.Contains(slots::HashSlot(key.text)) && !there.contains(name) && Known(name)) {
        gone.push_back(key.text);
      }
    }
  });
  if (!listed.ok()) return listed;
  // Keys of a slot that is on its way here may be with the server before: that one says.
  return Copy(database, gone, &shared_.changed, /*asks=*/false);
}

// The target has this key from the source.
bool ShardCopy::Known(size_t name) const {
  if (!shared_.replace) return true;
  absl::MutexLock lock(&shared_.mutex);
  return shared_.names.contains(name);
}

void ShardCopy::NoteNames(std::vector<KeyState>* states) {
  if (!shared_.replace || (!shared_.clustered && !only_.has_value())) return;
  // A single port also reports the names that change in the other databases of the shard.
  std::erase_if(*states, [this](const KeyState& state) {
    return only_.has_value() && state.payload.empty() && !Known(HashOf(state.database, state.key));
  });
  absl::MutexLock lock(&shared_.mutex);
  for (const KeyState& state : *states) shared_.names.insert(HashOf(state.database, state.key));
}

absl::Status ShardCopy::Copy(int database, absl::Span<const std::string> keys,
                             std::atomic<uint64_t>* count, bool asks) {
  std::vector<Source::Elsewhere> elsewhere;
  while (!keys.empty()) {
    absl::StatusOr<Source::Taken> taken = source_->Take(database, keys, asks);
    if (!taken.ok()) return taken.status();
    NoteStreams(taken->states);
    NoteNames(&taken->states);
    std::vector<std::string> unreadable;
    absl::Status done = writer_.Write(std::move(taken->states), {.unreadable = &unreadable});
    if (done.ok() && !unreadable.empty())
      done = CopyPlainly(database, unreadable, asks, &elsewhere);
    if (!done.ok()) return done;
    std::move(taken->elsewhere.begin(), taken->elsewhere.end(), std::back_inserter(elsewhere));
    keys.remove_prefix(taken->count);
    if (count != nullptr) *count += taken->count;
  }
  return Redirect(std::move(elsewhere));
}

absl::Status ShardCopy::CopyPlainly(int database, absl::Span<const std::string> keys, bool asks,
                                    std::vector<Source::Elsewhere>* elsewhere) {
  absl::StatusOr<Source::Taken> taken = source_->TakePlainly(database, keys, asks);
  if (!taken.ok()) return taken.status();
  std::move(taken->elsewhere.begin(), taken->elsewhere.end(), std::back_inserter(*elsewhere));
  for (const KeyState& state : taken->states) {
    if (plain_names_.emplace(database, HashOf(database, state.key)).second)
      ++shared_.copied_plainly;
  }
  NoteStreams(taken->states);
  return writer_.Write(std::move(taken->states), {});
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
      changed_.insert(std::move(one.key));
    }
  }
  for (auto& [name, given] : by_server) {
    absl::Status handed = shared_.hand_over(given.first, std::move(given.second));
    if (!handed.ok()) return handed;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
