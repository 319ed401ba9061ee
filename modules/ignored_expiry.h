// A scope in which look-ups find expired keys and remove none. Engine thread only.
#ifndef SLOTMESH_MODULES_IGNORED_EXPIRY_H_
#define SLOTMESH_MODULES_IGNORED_EXPIRY_H_

#include "node/keyspace/keyspace.h"

namespace slotmesh::modules {

class IgnoredExpiry {
 public:
  // Has no effect unless `active`. Borrows `keyspace`.
  explicit IgnoredExpiry(node::Keyspace& keyspace, bool active = true)
      : keyspace_(active ? &keyspace : nullptr), before_(keyspace.expiry_mode()) {
    if (active) keyspace.set_expiry_mode(node::ExpiryMode::kIgnore);
  }
  ~IgnoredExpiry() {
    if (keyspace_ != nullptr) keyspace_->set_expiry_mode(before_);
  }
  IgnoredExpiry(const IgnoredExpiry&) = delete;
  IgnoredExpiry& operator=(const IgnoredExpiry&) = delete;

 private:
  node::Keyspace* keyspace_;
  node::ExpiryMode before_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_IGNORED_EXPIRY_H_
