// The command that started this process: executes it again, or asks whether that would work.
//
// Both use the program and the configuration as they are on disk now. Thread-safe.
#ifndef SLOTMESH_NODE_PROCESS_OWN_COMMAND_H_
#define SLOTMESH_NODE_PROCESS_OWN_COMMAND_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace slotmesh::node {

inline constexpr char kCheckConfigFlag[] = "--check-config";

class OwnCommand {
 public:
  // Call before the process changes its working directory.
  OwnCommand(std::string called_as, std::vector<std::string> args);
  ~OwnCommand();
  OwnCommand(const OwnCommand&) = delete;
  OwnCommand& operator=(const OwnCommand&) = delete;

  // The absolute path of the program.
  const std::string& executable() const { return executable_; }
  // Runs the program with kCheckConfigFlag in a child process, and waits for it. Passes if the
  // program is of a release without that flag. FAILED_PRECONDITION says why it would not start.
  absl::Status Check() const;
  // Replaces the process. Only the log and the files outlive that. Returns the reason if it fails.
  std::string Execute() const;

 private:
  struct Outcome {
    bool succeeded = false;
    std::string output;
  };
  absl::StatusOr<Outcome> Run(std::vector<std::string> words) const;

  const std::string called_as_;
  const std::vector<std::string> args_;
  const std::string executable_;
  const int start_folder_;  // A descriptor, or -1.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_OWN_COMMAND_H_
