// A model of the shards' copies and their places, and the risk of losing copies together.
//
// Forming, `rebalance --roles`, declared clusters and the diagnosis all judge by this one measure.
// Plain values and pure functions.
#ifndef SLOTMESH_ADMIN_PLANNING_ROLE_LAYOUT_H_
#define SLOTMESH_ADMIN_PLANNING_ROLE_LAYOUT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "admin/view/cluster_view.h"
#include "slots/machines.h"

namespace slotmesh::admin {

struct Place {
  slots::MachineId machine = 0;
  uint64_t zone = 0;     // A hash of availability-zone. 0: the member has none.
  bool standby = false;  // It has cluster-replica-no-failover, as the members of a second site do.

  friend bool operator==(const Place&, const Place&) = default;
};

Place PlaceOf(const ClusterView& view, const slots::NodeInfo& member);

// Less is better. Each of the weights below outweighs all lighter ones in a shard of 45 copies.
using Risk = int64_t;
inline constexpr Risk kRiskOfOneMachine = Risk{1} << 36;  // For a shard that has no other machine.
// These count for each pair of copies.
inline constexpr Risk kRiskOfSharedMachine = Risk{1} << 24;
inline constexpr Risk kRiskOfTwoStandbys = Risk{1} << 12;
inline constexpr Risk kRiskOfSharedZone = 1;

Risk RiskOfPair(const Place& a, const Place& b);
// The risk of one shard whose copies have these places.
Risk RiskOf(absl::Span<const Place> copies);
// The risk that one more copy adds. It is negative if the shard gains its second machine.
Risk AddedRisk(std::vector<Place> copies, const Place& added);

struct ShardMembers {
  std::vector<size_t> members;  // Indexes into RoleLayout::places. The primary is first.
  bool has_slots = false;
  bool keeps_primary = false;  // A plan must not replace the primary.
};

// Two members of different shards that would change places.
struct Exchange {
  struct Side {
    size_t shard = 0;
    size_t member = 0;
  };

  // True if the gain concerns machines, and not only zones.
  bool separates_machines() const { return gain > kRiskOfSharedMachine / 2; }

  Side first;
  Side second;
  Risk gain = 0;
};

struct RoleLayout {
  // The indexes of the members are those of the view's map. Omits shards without a primary.
  static RoleLayout Of(const ClusterView& view);

  std::vector<Place> PlacesOf(size_t shard) const;
  // A replica that may replace the shard's primary.
  std::optional<size_t> SuccessorIn(size_t shard) const;
  // A primary can leave only if it has a successor, or leaves nothing behind.
  bool CanLeave(size_t shard, size_t member) const;
  // The exchange that lowers the risk most, between `shard` and a shard that `may_partner` accepts.
  // Among equals, it copies and hands over least. Takes time linear in the number of members.
  std::optional<Exchange> BestExchange(
      size_t shard,
      absl::FunctionRef<bool(size_t)> may_partner = [](size_t) { return true; }) const;

  std::vector<Place> places;
  std::vector<ShardMembers> shards;
};

// The shards without slots whose copies share a machine that an exchange would spare them.
std::vector<slots::ShardId> ShardsToSeparate(const ClusterView& view);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_PLANNING_ROLE_LAYOUT_H_
