// Whether two servers hold the same data: a cluster that is copied into itself never ends, and
// loses what is written meanwhile.
#ifndef SLOTMESH_ADMIN_IMPORT_IDENTITY_H_
#define SLOTMESH_ADMIN_IMPORT_IDENTITY_H_

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "admin/import/routes.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION, naming both, if a server of one side is one of the other, or copies one of
// the other, or both copy a third one. By whatever address: the servers' own ids count. Servers
// that do not answer, or do not say who they are, are passed over.
absl::Status CheckApart(absl::Span<const HostPort> source, const OpenConnection& open_source,
                        absl::Span<const HostPort> target, const OpenConnection& open_target);

// FAILED_PRECONDITION if `target` is a single port of the cluster to whose single port `source`
// leads. Gives that connection a name that `now` makes unique, and looks for it at the target.
absl::Status CheckOtherCluster(RespClient& source, const HostPort& target,
                               const OpenConnection& open_target, absl::Time now);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_IDENTITY_H_
