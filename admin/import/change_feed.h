// ChangeFeed receives the names of a server's changed keys through CLIENT TRACKING BCAST.
//
// Blocking and thread-compatible. After an error, changes may have gone unnoticed.
#ifndef SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_
#define SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_

#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/import/copy_source.h"
#include "admin/import/source_connection.h"

namespace slotmesh::admin {

class ChangeFeed {
 public:
  // With `whole_database`, the server is a single port, which tracks only the shard of that
  // database.
  ChangeFeed(SourceConnection client, std::optional<int> whole_database)
      : client_(std::move(client)), whole_database_(whole_database) {}

  // Call one of these first. TrackItself() uses RESP3, and works behind proxies and load balancers.
  // TrackThrough() uses RESP2 and REDIRECT, and lasts only while `tracker` stays connected.
  absl::Status TrackItself();
  absl::Status TrackThrough(SourceConnection& tracker);

  // Adds the changes that have arrived. Waits up to `wait` for the first.
  absl::Status Poll(absl::Duration wait, KeyChanges* changes);
  // Adds all changes that the server made before this call.
  absl::Status CatchUp(KeyChanges* changes);

  bool broken() const { return client_.broken(); }

 private:
  absl::Status RoundTrip(KeyChanges* changes);

  SourceConnection client_;
  const std::optional<int> whole_database_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_CHANGE_FEED_H_
