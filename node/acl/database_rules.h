// The databases that one selector may use: Valkey 9.1's rules `alldbs`, `resetdbs` and `db=0,1`.
//
// Engine thread only. Copies are independent.
#ifndef SLOTMESH_NODE_ACL_DATABASE_RULES_H_
#define SLOTMESH_NODE_ACL_DATABASE_RULES_H_

#include <set>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "node/acl/commands.h"
#include "node/acl/request.h"

namespace slotmesh::node {

class AclDatabaseRules {
 public:
  // Allows every database. `environment` is borrowed.
  explicit AclDatabaseRules(const AclEnvironment& environment) : environment_(&environment) {}

  // Allows every database, or none.
  void Reset(bool all);
  // Allows exactly the databases in a comma-separated list. An error changes nothing.
  absl::Status AllowOnly(std::string_view list);

  AclVerdict Check(const AclRequest& request) const;
  bool all() const { return all_; }
  // "alldbs", "db=0,1", or "" if no database is allowed.
  std::string Describe() const;

 private:
  const AclEnvironment* environment_;
  bool all_ = true;
  std::set<int> allowed_;  // May name databases that this server does not have.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ACL_DATABASE_RULES_H_
