// Turns the segments of a shard's stream into an append-only file for a scratch node, which is no
// cluster node. Pure.
#ifndef SLOTMESH_ADMIN_BACKUP_REPLAY_LOG_H_
#define SLOTMESH_ADMIN_BACKUP_REPLAY_LOG_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "admin/repository/records.h"
#include "admin/repository/shard_log.h"
#include "node/resp/args.h"

namespace slotmesh::admin {

class ReplayLog {
 public:
  // Borrows `base`. It begins at the base's position. It ends with the last mark up to `until_ms`,
  // if that is given.
  ReplayLog(const backup::Base& base, std::optional<int64_t> until_ms);

  // Returns the next bytes of the file. Absent if `bytes` are not the commands of that segment.
  std::optional<std::string> Take(const backup::ShardLog::Step& step, std::string_view bytes);

  // True if the bytes so far have a command that changes data.
  bool has_writes() const { return has_writes_; }

 private:
  // Appends to `unmarked_`.
  void Translate(node::Args words, std::string_view command);

  const std::optional<int64_t> until_ms_;
  const backup::ShardState& state_;
  uint64_t offset_;
  std::string database_;  // That the stream has selected.
  std::string unmarked_;  // The commands since the last mark.
  bool has_unmarked_writes_ = false;
  bool has_writes_ = false;
  bool ended_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_REPLAY_LOG_H_
