// The cluster's secret after `slotmesh secret rotate`, as records of the shared configuration.
//
// A rotation has three steps, and each begins only when every member has applied the one before.
// Any two members therefore always accept each other (SAFETY 42).
//
//   step     members prove   and also accept
//   accept   the old secret  the new one (`next`)
//   prove    the new secret  the old one (`previous`)
//   retire   the new secret  nothing
//
// Plain values and pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_ROTATED_SECRET_H_
#define SLOTMESH_NODE_CLUSTER_LINK_ROTATED_SECRET_H_

#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/link/shared_config.h"

namespace slotmesh::node {

struct RotatedSecret {
  static constexpr size_t kRetiredMax = 256;

  std::string current;  // Empty if the secret was never rotated.
  std::string next;
  std::string previous;
  std::vector<std::string> retired;  // Digests of the latest earlier secrets, oldest first.

  static RotatedSecret In(const SharedConfig& config);
  // The secrets of a node whose cluster-secret is `configured`. They are empty if the cluster
  // never had that secret, so an operator can still replace it in the files of all nodes.
  static RotatedSecret For(const ConfigState& state, std::string_view configured);

  // The secret that is accepted besides `current`. Empty unless a rotation is running.
  const std::string& other() const { return next.empty() ? previous : next; }
  void Retire(std::string_view secret);
  std::vector<ConfigRecord> ToRecords() const;

  friend bool operator==(const RotatedSecret&, const RotatedSecret&) = default;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_ROTATED_SECRET_H_
