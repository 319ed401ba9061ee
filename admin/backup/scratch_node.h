// ScratchNode loads an RDB file and a log in a temporary slotmesh-node, and saves the result.
//
// The log goes through a named pipe, so it needs no disk space. The node has no TCP port, and lets
// no key expire. It ends with this object. Calls block, and return CANCELLED if the user
// interrupts.
#ifndef SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_
#define SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_

#include <sys/types.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "admin/repository/records.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

struct ScratchOptions {
  std::string server_binary;         // See FindServer().
  std::vector<std::string> modules;  // Each is a path and its arguments, separated by blanks.
};

class ScratchNode {
 public:
  // Creates `folder` when it starts, and removes it at the end. Borrows the other two.
  ScratchNode(std::string folder, const ScratchOptions& options, const CliEnvironment& environment)
      : folder_(std::move(folder)), options_(options), env_(environment) {}
  ~ScratchNode();
  ScratchNode(const ScratchNode&) = delete;
  ScratchNode& operator=(const ScratchNode&) = delete;

  // Consumes the RDB file at `base`. `state` is that of the shard whose data it is.
  absl::Status Start(const std::string& base, const backup::ShardState& state);
  bool started() const { return pid_ > 0; }
  // Continues the log. REQUIRES for both: started().
  absl::Status Feed(std::string_view commands);
  // Ends the log, and writes the RDB file `result`.
  absl::Status Save(const std::string& result);

 private:
  absl::Status ArrangeFiles(const std::string& base);
  // An error if the node has ended, or the user has interrupted.
  absl::Status CheckRunning();
  // The same, and an error if the node has finished loading although the pipe is open.
  absl::Status CheckReading();
  absl::Status EndLog();
  // UNAVAILABLE while the node starts or loads. Unless `patient`, also if it is slow.
  absl::Status Ask(const char* command, bool patient) const;
  absl::Status Failure() const;

  const std::string folder_;
  const ScratchOptions& options_;
  const CliEnvironment& env_;
  pid_t pid_ = 0;
  bool runs_ = false;
  int folder_fd_ = -1;
  int pipe_fd_ = -1;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_SCRATCH_NODE_H_
