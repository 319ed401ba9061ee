// Decides whether a member is ready, for the page /readyz.
//
// Kubernetes stops the next pod of an update or a drain as soon as this one is ready. A member is
// therefore ready only when it has restored what its absence took from the cluster: a copy of its
// shard, and a vote. Forming and joining never depend on readiness.
//
// No I/O and no clock. Thread-compatible.
#ifndef SLOTMESH_ADMIN_DECLARED_READINESS_H_
#define SLOTMESH_ADMIN_DECLARED_READINESS_H_

#include <string_view>

#include "admin/declared/declaration.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

class Readiness {
 public:
  // Returns why the member is not ready, or nothing. The text names no address, because the page
  // needs no password. A member with a single port serves the whole databases of the live shards
  // while the cluster is down for lack of another shard, so it then stays ready.
  std::string_view Check(const Declaration& declared, const ClusterView& view,
                         bool has_single_port = false);

 private:
  // The voters matter only until then. Later, a missing vote is another member's absence.
  bool was_ready_ = false;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_READINESS_H_
