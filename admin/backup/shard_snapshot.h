// One snapshot of one shard, which the tool reads from a node (SERVERBACKUP SNAPSHOT).
//
// The node drops it when this object goes. Thread-compatible. Calls block. UNAVAILABLE means that
// another attempt may succeed.
#ifndef SLOTMESH_ADMIN_BACKUP_SHARD_SNAPSHOT_H_
#define SLOTMESH_ADMIN_BACKUP_SHARD_SNAPSHOT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/repository/records.h"
#include "admin/resp/locate.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

class ShardSnapshot {
 public:
  struct Options {
    HostPort primary;
    std::optional<HostPort> replica;  // It is used if it can prove that its snapshot fits.
    slots::SlotSet slots = {};        // Empty: all keys.
  };
  // Gets the next bytes, which may be none, and the node's progress.
  using OnBytes =
      absl::FunctionRef<absl::Status(std::string_view, const backup::SnapshotProgress&)>;

  // Returns when the snapshot's moment is fixed. `environment` outlives the snapshot.
  static absl::StatusOr<ShardSnapshot> Begin(const Options& options, const OpenConnection& open,
                                             const CliEnvironment& environment);

  const HostPort& node() const { return node_; }
  int64_t ms() const { return cut_.ms; }  // By the node's clock.
  // The shard's state at that moment.
  const backup::ShardState& state() const { return state_; }

  // Returns the first error of `on_bytes` or of the node.
  absl::Status Read(OnBytes on_bytes);

 private:
  ShardSnapshot(HostPort node, RespClient client, const CliEnvironment& environment)
      : node_(std::move(node)), client_(std::move(client)), environment_(environment) {}

  // The node waits until it has the stream up to `after`, if that is given.
  absl::Status Cut(const slots::SlotSet& slots, const backup::NodePosition* after);
  static absl::StatusOr<ShardSnapshot> BeginOnReplica(const Options& options,
                                                      const HostPort& replica,
                                                      const OpenConnection& open,
                                                      const CliEnvironment& environment);

  HostPort node_;
  RespClient client_;
  const CliEnvironment& environment_;
  backup::NodePosition cut_;
  backup::ShardState state_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_SHARD_SNAPSHOT_H_
