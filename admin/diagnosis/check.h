// The diagnosis of a cluster: a pure function of what one member knows.
//
// `slotmesh check`, `slotmesh status`, the console, /healthz, the metrics and CLUSTER INFO all
// show its result. The command line adds what it learns from each member
// (admin/cli/view/diagnosis.h). For n members it costs O(n log n), plus O(n) for each member that
// is down.
#ifndef SLOTMESH_ADMIN_DIAGNOSIS_CHECK_H_
#define SLOTMESH_ADMIN_DIAGNOSIS_CHECK_H_

#include <vector>

#include "admin/diagnosis/finding.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

// Most serious first. Empty if nothing is wrong. If `view.ok` is false, the first is an error.
std::vector<Finding> Check(const ClusterView& view);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DIAGNOSIS_CHECK_H_
