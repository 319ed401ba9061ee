// The texts of the cluster's function libraries on one node. It owns the LibraryStore, and connects
// the LibraryReplicator to the node's inputs and outputs.
//
// Thread-compatible. It has no socket or clock, but it writes the store synchronously. Every error
// that a method returns is one of the disk, and the node must then stop.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_REPLICATED_LIBRARIES_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_REPLICATED_LIBRARIES_H_

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/library_replicator.h"
#include "node/cluster/control/library_store.h"
#include "node/cluster/link/library_digest.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/log_disk.h"

namespace slotmesh::node {

class ReplicatedLibraries {
 public:
  struct Progress {
    bool texts_changed = false;
    // Changes whose texts a majority of the voters has stored, with their tickets. The caller
    // publishes texts() and then proposes them.
    std::vector<std::pair<uint64_t, ledger::LibrariesChanged>> ready;
  };

  // Loads the texts in `folder`. `last_ask` numbers the node's requests. `folder`, `random` and
  // `last_ask` must outlive the result.
  static absl::StatusOr<std::unique_ptr<ReplicatedLibraries>> Open(ledger::LogDisk& folder,
                                                                   absl::BitGenRef random,
                                                                   uint64_t& last_ask,
                                                                   ControlOutput* out);

  const std::shared_ptr<const LibraryTexts>& texts() const { return store_->texts(); }

  // The change later appears in Progress::ready, or its failure in ControlOutput::decided.
  void OnChange(absl::Time now, const ChangeLibraries& input) {
    replicator_.Offer(now, input.ticket, input.change, input.texts);
  }
  // The node has switched to another log. Pending changes fail.
  void OnLogSwitched() { replicator_.LogChanged(); }

  static bool Handles(std::string_view method);
  // REQUIRES: Handles(input.method).
  absl::Status OnRpcRequest(const ControlFacts& facts, const RpcRequest& input, ControlOutput* out);
  // Returns false if the request was not one of this object's.
  bool OnAnswered(absl::Time now, const Answered& input) {
    return replicator_.OnAnswer(now, input.ask, input.answer);
  }

  absl::StatusOr<Progress> Step(const ControlFacts& facts, ControlOutput* out);
  absl::Time NextDeadline() const { return replicator_.NextDeadline(); }

 private:
  ReplicatedLibraries(std::unique_ptr<LibraryStore> store, absl::BitGenRef random,
                      uint64_t& last_ask)
      : store_(std::move(store)), replicator_(*store_, random), last_ask_(last_ask) {}

  const std::unique_ptr<LibraryStore> store_;
  LibraryReplicator replicator_;
  uint64_t& last_ask_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_REPLICATED_LIBRARIES_H_
