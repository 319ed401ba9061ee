// Holds back the outputs of a ControlNode that depend on writes, until the disk has those.
//
// Raft does the same for the ledger's messages. Two other cases remain (SAFETY 46):
//   - A member tells others that it has stored a library, a change of users or a secret.
//   - A node founds a log or a generation. It then has no cluster that needs its heartbeats, so it
//     shows nothing and takes no input until all of that is durable.
//
// Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_DURABILITY_GATE_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_DURABILITY_GATE_H_

#include <cstddef>
#include <cstdint>
#include <deque>

#include "absl/functional/function_ref.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/disk_queue.h"

namespace slotmesh::node {

class DurabilityGate {
 public:
  // Beyond this many, the gate drops the answers and inputs that their senders repeat.
  static constexpr size_t kWaitingMax = 1024;

  // The asks, answers and successes that *out gains in this scope wait for the shared files.
  class Scope {
   public:
    Scope(DurabilityGate& gate, ControlOutput* out);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    DurabilityGate& gate_;
    ControlOutput& out_;
    const size_t asks_;
    const size_t answers_;
    const size_t decided_;
  };

  explicit DurabilityGate(const DiskQueue& queue) : queue_(queue) {}

  void BeginFounding() { founding_ = true; }
  bool founding() const { return founding_; }

  // Calls `step` with each input that the node may see now. `step` appends to *out, which must be
  // empty while the node is founding. Stops at the first error.
  absl::Status Pass(const ControlInput& input, ControlOutput* out,
                    absl::FunctionRef<absl::Status(const ControlInput&)> step);

 private:
  struct Promises {
    uint64_t position = 0;
    ControlOutput output;
  };

  void Finish(ControlOutput* out);

  const DiskQueue& queue_;
  std::deque<Promises> promises_;
  bool founding_ = false;
  ControlOutput founder_output_;
  std::deque<ControlInput> inputs_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_DURABILITY_GATE_H_
