#include "admin/store/credential_cache.h"

#include <algorithm>

namespace slotmesh::backup {
namespace {

// EC2 offers an instance's next credentials this long before the expiry.
constexpr absl::Duration kRefreshMargin = absl::Minutes(5);
constexpr absl::Duration kFetchPauseMin = absl::Seconds(1);
constexpr absl::Duration kFetchPauseMax = absl::Minutes(1);
constexpr absl::Duration kFetchPollPeriod = absl::Milliseconds(20);

absl::Duration TimeUntilRefresh(absl::Duration lifetime) {
  // Credentials that arrive expired may still work, as when this machine's clock is ahead.
  if (lifetime <= absl::ZeroDuration()) return kFetchPauseMax;
  return std::max({lifetime - kRefreshMargin, lifetime / 2, kFetchPauseMin});
}

}  // namespace

struct CredentialCache::Entry {
  bool IsValid(absl::Time now) const { return credentials.complete() && now < credentials.expiry; }
  // A clock that has stepped back must not postpone the fetch.
  bool IsDue(absl::Time now) const { return now >= due || now < fetched; }

  void Take(const absl::StatusOr<S3Credentials>& result, absl::Time now) {
    error = result.status();
    if (result.ok()) credentials = *result;
    fetched = now;
    due = now + (result.ok() ? TimeUntilRefresh(result->expiry - now) : retry_pause);
    retry_pause = result.ok() ? kFetchPauseMin : std::min(2 * retry_pause, kFetchPauseMax);
  }

  CredentialSource source;
  S3Credentials credentials = {};
  absl::Status error = {};  // Of the last fetch.
  absl::Time fetched = absl::InfinitePast();
  absl::Time due = absl::InfinitePast();
  absl::Duration retry_pause = kFetchPauseMin;
  bool fetching = false;
};

std::shared_ptr<CredentialCache::Entry> CredentialCache::EntryOf(const CredentialSource& source) {
  for (const std::shared_ptr<Entry>& entry : entries_) {
    if (entry->source == source) return entry;
  }
  if (entries_.size() == kCachedSourcesMax) entries_.pop_front();
  return entries_.emplace_back(std::make_shared<Entry>(Entry{source}));
}

absl::StatusOr<S3Credentials> CredentialCache::Get(
    const CredentialSource& source, const StoreEnvironment& environment,
    absl::FunctionRef<absl::StatusOr<S3Credentials>()> fetch) {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<Entry> entry = EntryOf(source);
  // A condition variable would not notice the cancellation.
  while (entry->fetching && !entry->IsValid(environment.now())) {
    lock.unlock();
    if (environment.cancelled()) return absl::UnavailableError("the request was cancelled");
    environment.sleep(kFetchPollPeriod);
    lock.lock();
  }
  if (!entry->fetching && entry->IsDue(environment.now())) {
    entry->fetching = true;
    lock.unlock();
    absl::StatusOr<S3Credentials> result = fetch();
    const bool cancelled = !result.ok() && environment.cancelled();
    lock.lock();
    entry->fetching = false;
    if (cancelled) return result;
    entry->Take(result, environment.now());
  }
  if (entry->error.ok() || entry->IsValid(environment.now())) return entry->credentials;
  return entry->error;
}

void CredentialCache::Reject(const CredentialSource& source) {
  const std::lock_guard lock(mutex_);
  const std::shared_ptr<Entry> entry = EntryOf(source);
  entry->due = std::min(entry->due, entry->fetched + kFetchPauseMax);
}

}  // namespace slotmesh::backup
