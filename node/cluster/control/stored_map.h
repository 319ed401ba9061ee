// Keeps a node's knowledge of its cluster across a restart.
//
// The node stores each newer committed view. A restarted node is *waiting* until the ledger has
// decided a proposal of the new process, which proves that a majority exists. While it waits, it
// displays the newest map that it has, and tracks which members it hears. Votes, leases and routing
// never read this class (SAFETY 27).
//
// Thread-compatible. No I/O and no clock.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_STORED_MAP_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_STORED_MAP_H_

#include <map>
#include <memory>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/time/time.h"
#include "node/cluster/control/control_io.h"
#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

class StoredMap {
 public:
  // What the node's files held at its start.
  struct Files {
    std::shared_ptr<const ledger::View> view;  // From the view file. Null if there is none.
    slots::LogId log;                          // The log that the ledger follows.
    bool log_has_begun = false;                // See NodeRecord::begun.
    bool ledger_has_entries = false;
    bool ledger_was_empty = false;  // This start has found the ledger's folder empty or missing.
  };
  // As Ledger::NewestView.
  using NewestView = absl::FunctionRef<std::shared_ptr<const ledger::View>(
      const std::shared_ptr<const ledger::View>& stored)>;

  StoredMap(const ControlOptions& options, const slots::NodeId& self, absl::Time started)
      : process_{self, options.boot},
        node_timeout_(options.node_timeout),
        started_(started),
        ping_at_(started) {}

  // Call once, before any other method. It ignores a view of another log.
  void Restore(const Files& files, NewestView newest_view, ControlOutput* out);
  // Call with each view of the ledger. Sets out->store if the view is newer than committed().
  void OnView(const std::shared_ptr<const ledger::View>& view, ControlOutput* out);
  // The ledger has decided a proposal of this process, or the node has left its log.
  void StopWaiting();
  // A frame of this node's log has arrived. Returns true if `node` was not heard before.
  bool OnHeard(absl::Time now, const slots::NodeId& node);
  // Returns true every third of a node timeout while map() is set. The caller then pings the
  // members and publishes a picture.
  [[nodiscard]] bool Step(absl::Time now, ControlOutput* out);
  absl::Time NextDeadline() const { return map_ == nullptr ? absl::InfiniteFuture() : ping_at_; }

  // The map to display. Null unless the node waits and has a map that lists it.
  const std::shared_ptr<const slots::SlotMap>& map() const { return map_; }
  // The newest view that the node knows to be committed. Null if it knows none.
  const std::shared_ptr<const ledger::View>& committed() const { return committed_; }
  // committed() if it belongs to `log`, and otherwise `current`, the view of that log's ledger.
  const ledger::View& NewestCommitted(const slots::LogId& log, const ledger::View& current) const;
  // True for the old maps through which a restarted voter passes while it applies its log.
  bool IsObsolete(const slots::MapVersion& version) const;
  // The node waits, and it has lost the ledger's folder.
  bool ledger_missing() const { return ledger_missing_; }
  // The node has waited for a node timeout since it started.
  bool IsStranded(absl::Time now) const { return waiting_ && now >= started_ + node_timeout_; }
  // When a frame of `node` last arrived while map() was set. InfinitePast if never.
  absl::Time LastHeard(const slots::NodeId& node) const;
  bool Hears(absl::Time now, const slots::NodeId& node) const {
    return LastHeard(node) > now - node_timeout_;
  }

  // Returns `gossip_links`, and members of map() while it is set. Gossip chooses its links from the
  // ledger's view, which is empty or old while the node waits. A small cluster gets all members. A
  // large one may be starting all at once, so it gets two, and one more voter in each node timeout.
  std::vector<slots::NodeId> WidenLinks(std::vector<slots::NodeId> gossip_links);
  // True if WidenLinks would add other members than at its last call.
  bool links_are_stale() const { return links_added_ != LinksWanted(); }

 private:
  size_t LinksWanted() const;
  void Display(const std::shared_ptr<const ledger::View>& view);

  const ledger::NodeBoot process_;
  const absl::Duration node_timeout_;
  const absl::Time started_;

  std::shared_ptr<const ledger::View> committed_;
  bool waiting_ = true;
  bool ledger_missing_ = false;
  std::shared_ptr<const slots::SlotMap> map_;
  std::map<slots::NodeId, absl::Time> heard_;  // Members of map_ only.
  absl::Time ping_at_;
  bool wait_logged_ = false;
  size_t stranded_pings_ = 0;
  size_t links_added_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_STORED_MAP_H_
