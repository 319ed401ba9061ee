// Decides when a node that lacks its cluster's users admits nobody without a password (SAFETY 56).
//
// The ledger shows only that the node lacks some change. That is normal for a moment after a join
// or a restart, and the cluster may have no password, so a running node locks only after
// kGraceNanos. It locks at once when a member reports that the cluster shares a password.
//
// A step machine without I/O or clock. Thread-compatible.
#ifndef SLOTMESH_NODE_CLUSTER_SHARED_LOGIN_GATE_H_
#define SLOTMESH_NODE_CLUSTER_SHARED_LOGIN_GATE_H_

#include <cstdint>

#include "node/cluster/link/shared_config.h"
#include "slots/ids.h"

namespace slotmesh::node {

struct LoginRules {
  bool locked = false;  // The node must not admit clients without a password.
  // The node's users were not the cluster's so far, so a login ends if its password does.
  bool provisional = false;
};

class LoginGate {
 public:
  static constexpr int64_t kGraceNanos = 1'000'000'000;

  struct Input {
    const ConfigState& config;
    bool has_map = false;  // The ledger has given this process a map that lists it.
    bool formed = false;   // See SinglePort::IsInFormedCluster.
    int64_t now_ns = 0;    // Monotonic.
  };

  // A cluster that expects this node shares the password of its default user.
  void OnPasswordNotice() { notified_ = true; }
  LoginRules Step(const Input& input);

 private:
  bool notified_ = false;
  int64_t lock_at_ns_ = INT64_MIN;  // A node that lacks a change at its start gets no grace.
  slots::LogId caught_up_with_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SHARED_LOGIN_GATE_H_
