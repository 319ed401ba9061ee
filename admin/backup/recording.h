// Turns the continuous backup of a cluster or a standalone node on and off, and watches it.
//
// Thread-compatible. Calls block.
#ifndef SLOTMESH_ADMIN_BACKUP_RECORDING_H_
#define SLOTMESH_ADMIN_BACKUP_RECORDING_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/resp/backup_calls.h"
#include "admin/resp/layout.h"
#include "admin/session/session.h"

namespace slotmesh::admin {

// From the INFO of a primary, or of a standalone node.
struct RecorderInfo {
  bool runs() const { return phase != "off" && phase != "stopping"; }

  HostPort node;
  std::string phase;
  std::string target;
  std::string error;
  bool takes_base = false;
  uint32_t age_seconds = 0;  // Of the last restorable moment, rounded down.
  bool is_replica = false;
  bool has_own_replicas = false;  // It is standalone, so a change of its settings misses them.
  bool standalone = false;
};

class Recording {
 public:
  // By directive. An absent value returns a cluster's nodes to their own.
  using Settings = std::map<std::string, std::optional<std::string>>;

  Recording(const HostPort& member, const OpenConnection& open,
            std::function<absl::StatusOr<Session>()> connect)
      : open_(open), finder_(member, open), connect_(std::move(connect)) {}

  // Asks the primaries that have slots.
  absl::StatusOr<std::vector<RecorderInfo>> Ask();
  // While this is set, Ask() leaves out the primaries that do not answer.
  void set_skips_silent(bool skips) { skips_silent_ = skips; }
  // Sends SERVERBACKUP with this subcommand to each of these nodes. Returns the first error.
  absl::Status Demand(const std::vector<RecorderInfo>& recorders,
                      const std::string& subcommand) const;
  // The values of all directives backup-* on one node.
  absl::StatusOr<Settings> AskSettings() const;
  // The request that Change() sends to a cluster. Absent for a standalone node.
  absl::StatusOr<std::optional<wire::ChangeConfigRequest>> RequestFor(const Settings& settings);
  // Returns a warning, or nothing.
  absl::StatusOr<std::string> Change(const Settings& settings);

 private:
  absl::StatusOr<std::string> ChangeServer(const Settings& settings) const;

  const OpenConnection open_;
  LayoutFinder finder_;
  bool skips_silent_ = false;
  const std::function<absl::StatusOr<Session>()> connect_;
};

// A node has another working directory than the tool. A final slash makes no other repository.
std::string PathForNodes(std::string path);

// An option that is not given returns to the nodes' own value, unless the recording only `changes`.
void SetOption(const char* directive, const std::string& value, bool changes,
               Recording::Settings* settings);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_RECORDING_H_
