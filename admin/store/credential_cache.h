// Keeps credentials until shortly before they expire, for all stores that share the cache.
//
// One thread at a time fetches from a source. While that runs or fails, the earlier credentials
// serve until their expiry. A failure is remembered for a second at first, and for up to a minute.
// Thread-safe.
#ifndef SLOTMESH_ADMIN_STORE_CREDENTIAL_CACHE_H_
#define SLOTMESH_ADMIN_STORE_CREDENTIAL_CACHE_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <mutex>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/store/credential_source.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

inline constexpr size_t kCachedSourcesMax = 8;

class CredentialCache {
 public:
  // Calls `fetch` if new credentials are due, without holding a lock.
  absl::StatusOr<S3Credentials> Get(const CredentialSource& source,
                                    const StoreEnvironment& environment,
                                    absl::FunctionRef<absl::StatusOr<S3Credentials>()> fetch);
  // Notes that S3 has refused the credentials. New ones are then due a minute after the last fetch.
  void Reject(const CredentialSource& source);

 private:
  struct Entry;

  // REQUIRES: the lock.
  std::shared_ptr<Entry> EntryOf(const CredentialSource& source);

  std::mutex mutex_;                            // Also guards the entries' fields.
  std::deque<std::shared_ptr<Entry>> entries_;  // The oldest is first.
};

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_CREDENTIAL_CACHE_H_
