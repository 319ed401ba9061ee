// Checks that keep a copy's writes from returning to its source. Such a copy would never end, and
// would overwrite newer values with older ones. Calls block.
#ifndef SLOTMESH_ADMIN_IMPORT_LOOP_CHECKS_H_
#define SLOTMESH_ADMIN_IMPORT_LOOP_CHECKS_H_

#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/import/copy_side.h"
#include "admin/resp/resp_client.h"

namespace slotmesh::admin {

// FAILED_PRECONDITION if the sides share a server, or one replicates from the other, or both
// replicate from a third. It compares the servers' own ids, because a server can have several
// addresses. It skips a server that does not answer or hides its ids. `now` makes a connection's
// name unique, by which two single ports of one cluster are recognised.
absl::Status CheckUnrelated(const CopySide& source, const CopySide& destination, absl::Time now);

// As CheckUnrelated(), but accepts sides that replicate from each other.
absl::Status CheckDistinct(const CopySide& source, const CopySide& destination, absl::Time now);

// EchoGuard refuses a copy while another one runs between the same sides in the opposite direction.
// The two would send each change back and forth for ever, and overwrite newer values.
//
// Each copy keeps a named connection to the primaries of both sides. The name has the side's role
// and the copy's id. A user without CLIENT SETNAME or CLIENT LIST goes unguarded. Blocking and
// thread-compatible.
class EchoGuard {
 public:
  // Borrows both sides. `id` is unique and has no spaces.
  EchoGuard(const CopySide& source, const CopySide& destination, std::string id)
      : source_(source), destination_(destination), id_(std::move(id)) {}

  // Replaces the named connections. Call it regularly, because primaries change.
  void Announce();
  // FAILED_PRECONDITION if an opposite copy has announced itself. Call it after Announce(), so that
  // two copies that start together cannot both pass.
  absl::Status Check() const;

 private:
  const CopySide& source_;
  const CopySide& destination_;
  const std::string id_;
  std::vector<RespClient> named_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_LOOP_CHECKS_H_
