// ChangeFeed receives the names of a server's changed keys through CLIENT TRACKING BCAST.
//
// Blocking and thread-compatible. After an error, changes may have gone unnoticed.
#ifndef SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_
#define SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/import/patient_client.h"

namespace slotmesh::admin {

struct KeyChanges {
  std::vector<std::string> names;  // In any database.
  // Any key may have changed: a database was flushed or swapped, or whole slots have moved.
  bool all = false;
};

class ChangeFeed {
 public:
  // With `only`, the server is a single port, which tracks only the shard of that database.
  ChangeFeed(PatientClient client, std::optional<int> only)
      : client_(std::move(client)), only_(only) {}

  // Call one of these first. The first uses RESP3, and works behind proxies and load balancers. The
  // second uses RESP2 and REDIRECT, and lasts only while `tracker` stays connected.
  absl::Status TrackItself();
  absl::Status TrackThrough(PatientClient& tracker);

  // Adds the changes that have arrived. Waits up to `wait` for the first.
  absl::Status Poll(absl::Duration wait, KeyChanges* changes);
  // Adds all changes that the server made before this call.
  absl::Status CatchUp(KeyChanges* changes);

  bool broken() const { return client_.broken(); }

 private:
  absl::Status RoundTrip(KeyChanges* changes);

  PatientClient client_;
  const std::optional<int> only_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_
