// A node's copy of the shared configuration, and the changes that it has stored for the ledger.
//
// The file is a sequence of checksummed frames: one whole state, and then changes and the digests
// that the node has reached. It is written anew when it has grown long, and does not exist until
// the cluster shares something. It holds passwords, so only its owner may read it.
//
// Thread-compatible; blocking. After an error of a write, the node must stop.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_FILE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_FILE_H_

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/cluster/link/shared_config.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

// The file's name is that of cluster-config-file with this suffix.
inline constexpr std::string_view kConfigFileSuffix = ".shared";

class ConfigFile {
 public:
  static constexpr size_t kStagedMax = 64;
  static constexpr size_t kRecentMax = 1024;
  static constexpr size_t kFramesMax = 1024;  // Bounds the time that Open() takes.

  // Reads the file and writes nothing. It ignores a last frame that a crash has cut short. Other
  // damage is DATA_LOSS. Borrows `folder`.
  static absl::StatusOr<std::unique_ptr<ConfigFile>> Open(ledger::LogDisk& folder,
                                                          std::string name);

  const std::shared_ptr<const SharedConfig>& config() const { return config_; }
  // A map in which config() was the decided state. Its log is zero if there is no file.
  const slots::MapVersion& version() const { return version_; }

  // Stores encoded changes that the ledger may decide, and drops the oldest beyond kStagedMax.
  // They are durable after the next Sync() or Reach(). INVALID_ARGUMENT changes nothing.
  absl::Status Stage(std::string change);
  absl::Status Sync();
  // True if config() or a series of staged changes has that digest. Zero can always be reached.
  bool CanReach(const ledger::ConfigDigest& digest) const;
  // Both sync the file. REQUIRES for the first: CanReach(digest).
  absl::Status Reach(const ledger::ConfigDigest& digest, const slots::MapVersion& version);
  absl::Status Replace(SharedConfig config, const slots::MapVersion& version);

  // The encoded changes that lead from `digest` to config(). Absent if they are no longer known.
  std::optional<std::vector<std::string>> ChangesSince(const ledger::ConfigDigest& digest) const;

 private:
  struct Change {
    ledger::ConfigDigest parent;
    ledger::ConfigDigest digest;
    std::string bytes;
  };

  ConfigFile(ledger::LogDisk& folder, std::string name) : folder_(folder), name_(std::move(name)) {}

  bool Replay(std::string_view frame, bool is_first);
  // The staged changes that lead from config() to `digest`, in order.
  std::optional<std::vector<const Change*>> PathTo(const ledger::ConfigDigest& digest) const;
  absl::Status Remember(std::string change);
  void Advance(const ledger::ConfigDigest& digest, const slots::MapVersion& version);
  // Appends a frame whose effect the members of this object already show.
  absl::Status Write(std::string_view frame);
  absl::Status Rewrite();

  ledger::LogDisk& folder_;
  const std::string name_;
  std::shared_ptr<const SharedConfig> config_ = std::make_shared<SharedConfig>();
  slots::MapVersion version_;
  std::deque<Change> staged_;  // Oldest first, as is recent_.
  std::deque<Change> recent_;
  size_t recent_bytes_ = 0;
  size_t frames_ = 0;  // In the file. 0 if it is missing, or ends in a partial frame.
  size_t file_bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_FILE_H_
