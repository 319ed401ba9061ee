// Whether two servers hold the same data: a cluster that is copied into itself never ends, and
// loses what is written meanwhile.
#ifndef SLOTMESH_ADMIN_IMPORT_IDENTITY_H_
#define SLOTMESH_ADMIN_IMPORT_IDENTITY_H_

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/import/copy_side.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION, naming both, if a server of one side is one of the other, or copies one of
// the other, or both copy a third one. By whatever address: the servers' own ids count. Servers
// that do not answer, or do not say who they are, are passed over.
// `now` makes a connection's name unique, by which two single ports of one cluster are recognised.
absl::Status CheckApart(const CopySide& source, const CopySide& destination, absl::Time now);

// As CheckApart(), but accepts sides that replicate from each other.
absl::Status CheckDistinct(const CopySide& source, const CopySide& destination, absl::Time now);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_IDENTITY_H_
