// Decodes the fields of admin.proto that carry an enum as its name. Pure.
//
// A result is absent for a name that only a later release knows, and then equals no value.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_ENUMS_H_
#define SLOTMESH_ADMIN_RPC_WIRE_ENUMS_H_

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "admin/rpc/admin.pb.h"
#include "admin/view/cluster_view.h"
#include "admin/view/phase.h"

namespace slotmesh::admin {

template <typename Enum>
std::optional<Enum> ValueNamed(std::string_view name, std::initializer_list<Enum> values) {
  for (const Enum value : values) {
    if (NameOf(value) == name) return value;
  }
  return std::nullopt;
}

inline std::optional<NodeRole> RoleOf(const wire::Node& node) {
  using enum NodeRole;
  return ValueNamed(node.role(), {kPrimary, kReplica, kArbiter, kNone});
}

inline std::optional<NodeHealth> HealthOf(const wire::Node& node) {
  using enum NodeHealth;
  return ValueNamed(node.health(), {kOnline, kSuspected, kFailed, kJoining, kUnreachable});
}

inline std::optional<LinkState> LinkOf(const wire::Node& node) {
  using enum LinkState;
  return ValueNamed(node.link(), {kUp, kSyncing, kDown, kUnknown});
}

inline bool IsPrimary(const wire::Node& node) { return RoleOf(node) == NodeRole::kPrimary; }
inline bool IsReplica(const wire::Node& node) { return RoleOf(node) == NodeRole::kReplica; }
inline bool IsOnline(const wire::Node& node) { return HealthOf(node) == NodeHealth::kOnline; }

// The copy that a replica last reported. ClusterView::CopyOf() is the same for an online one.
inline CopyState CopyOf(const wire::Node& replica) {
  return node::CopyStateOf(
      {.offset = replica.replication_offset(),
       .shard_keys = replica.has_shard_keys() ? replica.shard_keys() : replica.keys(),
       .lacks_synced_writes = replica.lacks_synced_writes()});
}
// True for a replica that can catch up with its primary without a full sync, as a hand-over needs.
inline bool FollowsStream(const wire::Node& replica) { return replica.replication_offset() > 0; }

inline bool IsIn(const wire::Progress& progress, Phase phase) {
  return progress.phase() == NameOf(phase);
}
inline void SetPhase(Phase phase, wire::Progress* progress) {
  progress->set_phase(std::string(NameOf(phase)));
}

inline bool IsServing(const wire::ClusterStatus& status) { return status.state() == "ok"; }

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_ENUMS_H_
