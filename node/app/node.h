// The composition root: builds the object graph of one node and runs it.
//
// The thread that calls Run() is the engine thread. Call every method on that thread.
#ifndef SLOTMESH_NODE_APP_NODE_H_
#define SLOTMESH_NODE_APP_NODE_H_

#include <cstdint>
#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/config/config_store.h"
#include "node/engine/engine.h"
#include "slots/base/clock.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class ModulesReport;
class Supervisor;

class Node {
 public:
  // Borrows all; they outlive the node.
  struct Environment {
    ConfigStore& settings;
    Log& log;
    Clock& clock;
    Supervisor& supervisor;
    uint64_t seed;  // Of all randomness in the engine.
    std::string executable;
    // Fills what it is given with bytes that nobody can guess.
    std::function<void(absl::Span<unsigned char>)> secret_bytes;
    // Ends the process with a report of the cause.
    std::function<void(const char* text)> fail;
    // Called when the node becomes a replica or a primary.
    std::function<void(bool is_replica)> on_role;
    // Called once before the event loop starts, then on every timer tick.
    std::function<void()> on_tick;
    // Returns why the process would not start again as it was started. Blocks, on any thread.
    std::function<absl::Status()> check_restart;
  };

  // Listeners are open when this returns; the data is still to be loaded. An error's message is
  // ready for the log.
  static absl::StatusOr<std::unique_ptr<Node>> Create(const Environment& environment);
  // Returns the error with which Create() would refuse the settings. It opens no data file, takes
  // no configured port and starts no module, so it may run beside the node itself.
  static absl::Status Check(const Environment& environment);
  // A node with modules stays in memory, so its environment must last until the process ends.
  ~Node();

  // Loads the data, serving meanwhile what needs none, and serves until it is told to stop. The
  // process's exit code.
  int Run();
  // After Run(): the process is to begin anew.
  bool wants_restart() const;
  // For reports of a crash.
  const Engine& engine() const;
  const ModulesReport& modules() const;

 private:
  struct Parts;
  explicit Node(std::unique_ptr<Parts> parts);
  static std::unique_ptr<Parts> MakeParts(const Environment& environment);

  std::unique_ptr<Parts> parts_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_NODE_H_
