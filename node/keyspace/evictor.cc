#include "node/keyspace/evictor.h"

#include <algorithm>
#include <utility>

#include "absl/random/uniform_int_distribution.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

constexpr uint64_t kLfuCounterMax = 255;

bool IsSkippedForPin(const Database& db, const Entry& entry) {
  return entry.is_pinned() && !ExceedsOwnLimit(db);
}

}  // namespace

bool ExceedsOwnLimit(const Database& database) {
  const uint64_t limit = database.limit().maxmemory;
  return limit != 0 && database.size() > 0 && database.bytes() > limit;
}

void Evictor::set_settings(const EvictionSettings& settings) {
  settings_ = settings;
  pool_.clear();  // Its scores mean something else.
}

Evictor::Outcome Evictor::EvictOne(UnixMillis now, absl::BitGenRef random,
                                   absl::FunctionRef<void(bool gone)> around) {
  if (settings_.order == EvictionOrder::kNone) return Outcome::kNothing;
  const Outcome outcome = settings_.order == EvictionOrder::kRandom
                              ? EvictAny(now, random, around)
                              : EvictBest(now, random, around);
  const bool all_pinned = outcome == Outcome::kSearching && pinned_samples_ >= kPinnedSamplesMax;
  return all_pinned ? Outcome::kNothing : outcome;
}

uint64_t Evictor::CandidatesIn(const Database& db) const {
  if (!only_ && !db.limit().policy.empty()) return 0;
  return settings_.expiring_only ? db.expiring() : db.size();
}

uint64_t Evictor::Candidates() const {
  if (settings_.order == EvictionOrder::kNone) return 0;
  if (only_) return CandidatesIn(keyspace_.database(*only_));
  uint64_t keys = 0;
  for (const int index : keyspace_.indexes()) keys += CandidatesIn(keyspace_.database(index));
  return keys;
}

int Evictor::After(int database) const {
  return only_ ? *only_ : std::max(keyspace_.NextIndex(database), 0);
}

void Evictor::Sample(Database& db, absl::BitGenRef random, size_t count,
                     absl::FunctionRef<void(int slot, const Entry&)> visit) {
  const auto filter = [&](int slot, const Entry& entry) {
    if (keyspace_.IsFrozen(slot)) return;
    if (IsSkippedForPin(db, entry)) {
      ++pinned_samples_;
      return;
    }
    pinned_samples_ = 0;
    visit(slot, entry);
  };
  if (settings_.expiring_only) {
    db.SampleExpiring(random, count, kBucketsPerSearch, filter);
  } else {
    db.Sample(random, count, filter);
  }
}

uint64_t Evictor::Score(const Entry& entry, UnixMillis now) const {
  switch (settings_.order) {
    case EvictionOrder::kLru:
      return LruIdleSeconds(entry.access_clock(), now);
    case EvictionOrder::kLfu:
      return kLfuCounterMax - LfuCounter(entry.access_clock(), now, keyspace_.lfu_settings());
    case EvictionOrder::kTtl:
      return UINT64_MAX - static_cast<uint64_t>(std::max<UnixMillis>(entry.expiry(), 0));
    case EvictionOrder::kNone:
    case EvictionOrder::kRandom:
      break;
  }
  return 0;
}

void Evictor::Offer(const Database& db, int slot, const Entry& entry, UnixMillis now) {
  const uint64_t score = Score(entry, now);
  if (pool_.size() == kPoolSize && score <= pool_.front().score) return;
  for (const Candidate& known : pool_) {
    if (known.database == db.index() && known.key == entry.key()) return;
  }
  if (pool_.size() == kPoolSize) pool_.erase(pool_.begin());
  const auto at = std::upper_bound(
      pool_.begin(), pool_.end(), score,
      [](uint64_t value, const Candidate& candidate) { return value < candidate.score; });
  pool_.insert(at, {score, db.index(), slot, std::string(entry.key())});
}

bool Evictor::Evict(const Candidate& candidate, UnixMillis now,
                    absl::FunctionRef<void(bool gone)> around) {
  Database& db = keyspace_.database(candidate.database);
  if (CandidatesIn(db) == 0) return false;
  const HashedKey key = keyspace_.Hash(candidate.key, candidate.slot);
  const Entry* entry = db.FindRaw(key);
  if (entry == nullptr || (settings_.expiring_only && !entry->has_expiry())) return false;
  if (IsSkippedForPin(db, *entry) || Score(*entry, now) < candidate.score) return false;
  return db.Evict(key, settings_.lazy, around);
}

Evictor::Outcome Evictor::EvictBest(UnixMillis now, absl::BitGenRef random,
                                    absl::FunctionRef<void(bool gone)> around) {
  bool any = false;
  const int first = only_.value_or(0);
  int index = first;
  do {
    Database& db = keyspace_.database(std::exchange(index, After(index)));
    if (CandidatesIn(db) == 0) continue;
    any = true;
    Sample(db, random, settings_.samples,
           [&](int slot, const Entry& entry) { Offer(db, slot, entry, now); });
  } while (index != first);
  if (!any) return Outcome::kNothing;
  while (!pool_.empty()) {
    const Candidate best = std::move(pool_.back());
    pool_.pop_back();
    if (Evict(best, now, around)) return Outcome::kEvicted;
  }
  return Outcome::kSearching;
}

Evictor::Outcome Evictor::EvictAny(UnixMillis now, absl::BitGenRef random,
                                   absl::FunctionRef<void(bool gone)> around) {
  // A sample begins with the same ones of a bucket each time: any of them is to go.
  constexpr size_t kNeighbours = 7;
  bool any = false;
  const int first = next_database_;
  do {
    Database& db = keyspace_.database(std::exchange(next_database_, After(next_database_)));
    if (CandidatesIn(db) == 0) continue;
    any = true;
    Candidate chosen;
    size_t seen = 0;
    Sample(db, random, kNeighbours, [&](int slot, const Entry& entry) {
      const size_t place = absl::uniform_int_distribution<size_t>(0, seen++)(random);
      if (place == 0) chosen = {0, db.index(), slot, std::string(entry.key())};
    });
    if (seen > 0 && Evict(chosen, now, around)) return Outcome::kEvicted;
  } while (next_database_ != first);
  return any ? Outcome::kSearching : Outcome::kNothing;
}

void Evictor::CheckInvariants() const {
  CHECK_LE(pool_.size(), kPoolSize);
  for (size_t i = 1; i < pool_.size(); ++i) CHECK_LE(pool_[i - 1].score, pool_[i].score);
}

}  // namespace slotmesh::node
