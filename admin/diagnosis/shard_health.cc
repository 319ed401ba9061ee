#include "admin/diagnosis/shard_health.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <vector>

#include "slots/base/strings.h"

namespace slotmesh::admin {

PrimaryHealth HealthOfPrimary(const ClusterView& view, const slots::ShardInfo& shard) {
  if (shard.primary.is_zero()) return PrimaryHealth::kDown;
  const NodeState& state = view.StateOf(shard.primary);
  if (state.health == NodeHealth::kSuspected) return PrimaryHealth::kSuspected;
  if (state.health != NodeHealth::kOnline) return PrimaryHealth::kDown;
  const bool restarted = state.boot != 0 && state.boot != shard.primary_boot;
  return restarted ? PrimaryHealth::kRestarted : PrimaryHealth::kServing;
}

std::string WhyNotServing(const ClusterView& view, const slots::ShardInfo& shard) {
  const std::string name = AddressOf(*view.map->FindNode(shard.primary));
  const PrimaryHealth health = HealthOfPrimary(view, shard);
  if (health == PrimaryHealth::kRestarted) return StrCat(name, " has restarted and does not serve");
  return StrCat(name, health == PrimaryHealth::kSuspected ? " does not answer" : " is down");
}

absl::Status CheckServing(const ClusterView& view, const slots::ShardInfo& shard) {
  if (shard.primary.is_zero() || HealthOfPrimary(view, shard) == PrimaryHealth::kServing) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      StrCat(WhyNotServing(view, shard),
             ", so no slots can move from it or to it; slotmesh check shows what to do"));
}

DownShards FindDownShards(const ClusterView& view) {
  DownShards down;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (HealthOfPrimary(view, shard) != PrimaryHealth::kServing) down.insert(shard.id);
  }
  return down;
}

bool IsPromotedUnasked(const ClusterView& view, const slots::NodeId& replica) {
  return view.CopyOf(replica) == CopyState::kCurrent &&
         !view.map->FindNode(replica)->labels.no_failover &&
         view.StateOf(replica).lacked_modules.empty();
}

// The last in-sync set says most, and after it the offsets. The number of keys decides only if a
// replica cannot name its offset, as after a restart of an older release.
std::optional<slots::NodeId> BestCopy(const ClusterView& view, const slots::ShardInfo& shard,
                                      const slots::NodeId& preferred) {
  std::vector<slots::NodeId> usable = shard.replicas;
  std::erase_if(usable, [&](const slots::NodeId& id) {
    return view.CopyOf(id) == CopyState::kNone || Shows(view, id, Symptom::kLoading);
  });
  if (usable.empty()) return std::nullopt;
  const auto offset_of = [&](const slots::NodeId& id) {
    const NodeState& state = view.StateOf(id);
    // A kept offset of 1 stands for files that do not record one.
    return std::max(state.replication_offset, state.kept_offset > 1 ? state.kept_offset : 0);
  };
  const bool all_have_offsets =
      std::ranges::all_of(usable, [&](const slots::NodeId& id) { return offset_of(id) > 0; });
  const auto rank = [&](const slots::NodeId& id) {
    const NodeState& state = view.StateOf(id);
    const uint64_t keys = state.report.has_value() ? state.report->keys : 0;
    const uint64_t offset = offset_of(id);
    return std::tuple(IsPromotedUnasked(view, id), state.lacked_modules.empty(),
                      std::ranges::binary_search(shard.in_sync, id),
                      all_have_offsets ? offset : keys, offset, keys, id == preferred);
  };
  return std::ranges::max(usable, {}, rank);
}

const slots::NodeInfo* FindRetainedCopy(const ClusterView& view, const slots::ShardInfo& shard) {
  for (const slots::NodeInfo& member : view.map->data().nodes) {
    const slots::ShardInfo* const own = view.map->ShardOf(member.id);
    const bool follows_another = own != nullptr && own != &shard && own->primary != member.id;
    if (follows_another && Shows(view, member.id, Symptom::kCopyRetained)) return &member;
  }
  return nullptr;
}

bool HasShardData(const ClusterView& view, const slots::NodeId& member) {
  const slots::ShardInfo* const shard = view.map->ShardOf(member);
  if (shard == nullptr) return false;
  if (shard->primary == member) return HealthOfPrimary(view, *shard) == PrimaryHealth::kServing;
  return view.CopyOf(member) == CopyState::kCurrent && view.StateOf(member).in_sync &&
         view.LinkOf(member) == LinkState::kUp;
}

std::string ObstacleToCopy(const ClusterView& view, const slots::NodeId& replica) {
  const slots::ShardInfo* const shard = view.map->ShardOf(replica);
  if (shard == nullptr) return "it is no member any more";
  if (view.StateOf(replica).health != NodeHealth::kOnline) {
    return "the other members do not hear it. Check that it runs, and that the network passes "
           "large packets to and from its bus port";
  }
  if (Shows(view, replica, Symptom::kCopyRetained))
    return "it retains the copy of its former shard. slotmesh check shows what to do";
  if (HealthOfPrimary(view, *shard) != PrimaryHealth::kServing) {
    return StrCat("its primary ", WhyNotServing(view, *shard));
  }
  return view.LinkOf(replica) == LinkState::kDown
             ? "its link to the primary is down. Its log says why"
             : "";
}

std::string DescribeKeys(const ClusterView& view, const slots::ShardInfo& shard) {
  uint64_t keys = 0;
  for (const NodeState& state : view.nodes) {
    if (!state.report.has_value() || view.map->ShardOf(state.id) != &shard) continue;
    keys = std::max(keys, state.report->keys);
  }
  // Writes may have followed the last report, and "0 keys" would promise that nothing is lost.
  return keys > 0 ? Counted(keys, "key") : "an unknown number of keys";
}

}  // namespace slotmesh::admin
