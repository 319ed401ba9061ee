// The size that the directives declare for a cluster, and the names of its members.
//
// A member's name is the first label of its cluster-announce-hostname, such as "cache-3". The name
// survives the loss of the member's directory, and the node id does not. Pure functions.
#ifndef SLOTMESH_ADMIN_DECLARED_DECLARATION_H_
#define SLOTMESH_ADMIN_DECLARED_DECLARATION_H_

#include <cstdint>
#include <optional>
#include <string_view>

namespace slotmesh::admin {

// The cause of the events that the reconciler brings about.
inline constexpr char kDeclaredCause[] = "the cluster's declared size";

struct Declaration {
  int primaries = 0;  // cluster-primaries. 0: no size is declared.
  int replicas = 0;   // cluster-replicas, of each primary.
  bool auto_rebalance = false;
  // With `auto_rebalance`: only a new shard gets its share, because an AutoBalancer does the rest.
  bool balances_load = false;

  int shard_size() const { return 1 + replicas; }
  int members() const { return primaries * shard_size(); }
};

// "cache-3" for "cache-3.cache.default.svc".
std::string_view NameIn(std::string_view hostname);
// ".cache.default.svc" for "cache-3.cache.default.svc".
std::string_view DomainIn(std::string_view hostname);
// 3 for "cache-3". Absent unless the name ends with a dash and a number.
std::optional<uint32_t> OrdinalOf(std::string_view name);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_DECLARATION_H_
