// Asked before a request that can wait changes a key, while snapshots run.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_KEYSPACE_BIG_VALUE_GATE_H_
#define SLOTMESH_NODE_KEYSPACE_BIG_VALUE_GATE_H_

#include "node/keyspace/hashed_key.h"

namespace slotmesh::node {

class BigValueGate {
 public:
  virtual ~BigValueGate() = default;
  // True if the key holds a big value that a snapshot has not saved completely. A change now would
  // block the engine for the rest, so the snapshot saves that value next. For an ordinary
  // `database` the gate checks the key in all ordinary ones.
  virtual bool MustWait(int database, const HashedKey& key) = 0;
  // True if a snapshot that has no child process may still read modules' values, also those of keys
  // that have left the keyspace.
  virtual bool ReadsModuleValues() const = 0;
  // Otherwise there is no need to ask.
  bool active() const { return active_; }

 protected:
  void set_active(bool active) { active_ = active; }

 private:
  bool active_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_KEYSPACE_BIG_VALUE_GATE_H_
