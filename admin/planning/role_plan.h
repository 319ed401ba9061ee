// Plans which member belongs to which shard, and which member is its primary.
//
// A plan does the following, in this order:
//   1. It gives extra replicas to the shards that lack one. With a number of replicas, it also uses
//      the members without slots for that, and builds new shards of the rest.
//   2. It exchanges members while that lowers the risk (role_layout.h). If the shards have equal
//      sizes, no other layout then has a lower risk.
//   3. It evens out the primaries (primary_balance.h).
//
// A shard with slots gains a copy before it loses one (SAFETY 30). That needs a *free* member,
// which has no slots or is an extra replica. A replica is *extra* if its shard has more copies than
// the rounded mean. An interrupted plan leaves such a replica, which the next plan uses.
//
// Pure functions. A plan takes time quadratic in the number of members.
#ifndef SLOTMESH_ADMIN_PLANNING_ROLE_PLAN_H_
#define SLOTMESH_ADMIN_PLANNING_ROLE_PLAN_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/planning/role_layout.h"

namespace slotmesh::admin {

struct RoleGoal {
  std::optional<size_t> replicas = {};  // For each primary. Absent: no shard is built.
  // Without a free member, a shard may lose a copy before it gains another.
  bool allows_fewer_copies = false;
  // False: a primary with slots hands over only if it must leave its shard.
  bool evens_all_primaries = true;
};

// The caller must wait for all copies of the member's shard before it performs a step.
struct RoleStep {
  enum class Kind : uint8_t {
    kReplicate,  // The member becomes a replica of `primary`.
    kDetach,     // The member leaves `primary`, and becomes a primary without slots.
    kPromote,    // The member replaces `primary`.
  };

  Kind kind = Kind::kReplicate;
  size_t member = 0;
  size_t primary = 0;
};

struct RolePlan {
  std::vector<RoleStep> steps;
  RoleLayout result;  // A dissolved shard has no members.
};

RolePlan PlanRoles(RoleLayout layout, const RoleGoal& goal);

bool HasFreeMember(const RoleLayout& layout);

// A node of a cluster that is being formed.
struct Founder {
  Place place;
  bool has_data = false;  // It must become a primary.
};

// Groups the nodes into shards with `replicas` replicas each. Left-over nodes become extra
// replicas. Among equals, the first nodes become the primaries. INVALID_ARGUMENT if the nodes are
// not enough for one shard, or if more of them have data than there are shards.
absl::StatusOr<std::vector<ShardMembers>> PlanFirstRoles(const std::vector<Founder>& nodes,
                                                         int replicas);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_ROLE_PLAN_H_
