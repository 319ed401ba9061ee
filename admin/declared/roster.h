// The members and shards of a declared cluster, classified for the layout planner.
//
// A roster borrows its view and never changes. Building one takes time quadratic in the number of
// members at worst.
#ifndef SLOTMESH_ADMIN_DECLARED_ROSTER_H_
#define SLOTMESH_ADMIN_DECLARED_ROSTER_H_

#include <cstdint>
#include <vector>

#include "admin/declared/declaration.h"
#include "admin/planning/role_layout.h"
#include "admin/view/cluster_view.h"

namespace slotmesh::admin {

struct Member {
  enum class Fate : uint8_t {
    kStays,
    kLeaves,    // A scale-down removes it.
    kReplaced,  // It has failed, and a live member has its name.
  };

  const slots::NodeInfo* node = nullptr;
  Place place;
  Fate fate = Fate::kStays;
  bool online = false;
  bool reports_limit = false;  // It is online, and its stop hook reports the scale-down.
  bool primary = false;
  bool has_data = false;  // It is a serving primary, or a connected replica in the in-sync set.

  bool stays() const { return fate == Fate::kStays; }
};
using MemberList = std::vector<const Member*>;

// A shard that has slots or replicas. If no replicas are declared, each primary that stays has one.
struct Group {
  const slots::ShardInfo* shard = nullptr;
  const Member* primary = nullptr;
  MemberList replicas;
  MemberList staying;  // The primary and replicas that stay, dead or alive.

  bool serves() const { return primary->has_data; }
  // True if each member that stays has the shard's data.
  bool complete() const;
};

class Roster {
 public:
  Roster(const Declaration& declared, const ClusterView& view);
  Roster(const Roster&) = delete;  // It points into itself.
  Roster& operator=(const Roster&) = delete;

  const std::vector<Member>& members() const { return members_; }  // Sorted by host name.
  const std::vector<Group>& groups() const { return groups_; }
  // Live members that stay and belong to no group. Arbiters are not spares.
  const MemberList& spares() const { return spares_; }
  // The number of members that stay and may hold data.
  int staying() const { return staying_; }
  // Null if the member belongs to no group.
  const Group* GroupOf(const Member& member) const;

 private:
  std::vector<Member> members_;
  std::vector<Group> groups_;
  MemberList spares_;
  int staying_ = 0;
};

// The risk that `member` adds to the other members of `group`.
Risk RiskWith(const Member& member, const MemberList& group);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_ROSTER_H_
