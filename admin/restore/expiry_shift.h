// Moves the deadlines of a key and its fields, so that each has the time that it had left when its
// file was saved. Plain values.
#ifndef SLOTMESH_ADMIN_RESTORE_EXPIRY_SHIFT_H_
#define SLOTMESH_ADMIN_RESTORE_EXPIRY_SHIFT_H_

#include <cstdint>

#include "node/keyspace/entry.h"

namespace slotmesh::admin {

class ExpiryShift {
 public:
  // Equal times keep all deadlines.
  ExpiryShift(int64_t saved_ms, int64_t now_ms) : saved_ms_(saved_ms), by_ms_(now_ms - saved_ms) {}

  // True if the key is dead even with its new deadline.
  bool IsExpired(const node::Entry& entry) const { return entry.IsExpired(saved_ms_); }
  void Apply(node::Entry& entry) const;

 private:
  node::UnixMillis Shifted(node::UnixMillis deadline) const;

  int64_t saved_ms_;
  int64_t by_ms_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESTORE_EXPIRY_SHIFT_H_
