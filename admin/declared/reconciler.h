// Drives FormingMachine and LayoutPlanner on one node of a declared cluster.
//
// Every node runs a reconciler. It surveys the seeds only while its node is outside the formed
// cluster, and it changes the layout only while its node leads the ledger. A deposed leader may
// finish one operation. The ledger refuses that operation if it would orphan a slot.
//
// Step() blocks, so the reconciler needs a thread of its own. Thread-compatible.
#ifndef SLOTMESH_ADMIN_DECLARED_RECONCILER_H_
#define SLOTMESH_ADMIN_DECLARED_RECONCILER_H_

#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/declared/declaration.h"
#include "admin/declared/forming.h"
#include "admin/declared/layout.h"
#include "admin/view/cluster_control.h"

namespace slotmesh::admin {

class Reconciler {
 public:
  static constexpr absl::Duration kInterval = absl::Milliseconds(250);
  // All nodes survey all seeds, so the pause between two surveys grows with their number.
  static constexpr absl::Duration kIntervalPerSeed = absl::Milliseconds(40);
  // The pause after a failed operation doubles up to this.
  static constexpr absl::Duration kBackoffMax = absl::Seconds(30);

  struct Environment {
    std::function<absl::Time()> now;  // Monotonic.
    std::function<void(absl::Duration)> sleep;
    std::function<bool()> stopping;
    std::function<Survey()> survey;
    // Called whenever the reconciler's activity changes. The text is empty when it has none.
    std::function<void(const std::string&)> on_activity;
  };

  // `control` outlives the reconciler.
  Reconciler(ClusterControl& control, Environment environment)
      : control_(control), env_(std::move(environment)) {}

  // Performs at most one operation. Returns the time to wait before the next call.
  absl::Duration Step(const Declaration& declared);

 private:
  absl::Duration Form(const Declaration& declared);
  absl::Duration Lay(const Declaration& declared, const ClusterView& view, bool may_form);
  absl::Status Perform(const LayoutStep& step);
  absl::Duration Finish(const std::string& text, const absl::Status& status);
  void Announce(const std::string& text);

  ClusterControl& control_;
  const Environment env_;
  FormingMachine forming_;
  LayoutPlanner layout_;
  std::string activity_;
  absl::Duration backoff_ = kInterval;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_RECONCILER_H_
