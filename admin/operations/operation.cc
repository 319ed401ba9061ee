#include "admin/operations/operation.h"

#include <algorithm>
#include <vector>

#include "admin/diagnosis/shard_health.h"
#include "admin/planning/role_layout.h"
#include "admin/view/member_name.h"
#include "admin/view/ownership_text.h"
#include "admin/view/poll.h"
#include "admin/view/voters.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {

namespace {

std::string WhyUnseparated(const ClusterView& view, const slots::ShardId& shard) {
  return StrCat(
      "copies in the shard of ", PrimaryAddress(*view.map, shard),
      " share a machine, so it gets no slots until slotmesh rebalance --roles has separated them");
}

}  // namespace

absl::Status OperationEnvironment::Permit(Loss loss, const std::string& harm,
                                          const std::string& remedy) const {
  if (!accepted.Has(loss))
    return absl::FailedPreconditionError(StrCat(harm, ". ", remedy, ", add ", ConsentTo(loss)));
  Report(Phase::kRisk, "warning: " + harm);
  return absl::OkStatus();
}

absl::Status AwaitView(ClusterControl& control, const OperationEnvironment& environment,
                       const std::string& what,
                       const std::function<bool(const ClusterView&)>& holds,
                       absl::Duration timeout) {
  for (Poll poll(environment, timeout, kPollEvery); poll.Next();) {
    const absl::StatusOr<ClusterView> view = control.View();
    if (view.ok() && holds(*view)) return absl::OkStatus();
    if (environment.cancelled()) return absl::CancelledError(kCancelledCause);
  }
  return absl::DeadlineExceededError(StrCat(what, " took longer than ",
                                            absl::FormatDuration(timeout),
                                            "; slotmesh check shows what is wrong"));
}

absl::Status AwaitEffect(ClusterControl& control, const OperationEnvironment& environment,
                         const std::string& what,
                         const std::function<bool(const ClusterView&)>& holds,
                         absl::Duration timeout) {
  const auto is_over = [&](const ClusterView& view) {
    return holds(view) || environment.rehearses;
  };
  return AwaitView(control, environment, what, is_over, timeout);
}

absl::Status AwaitOldLeases(ClusterControl& control, const OperationEnvironment& environment) {
  const auto is_over = [](const ClusterView& view) {
    return !view.ledger.has_majority || !LeaderAwaitsLeases(view);
  };
  ASSIGN_OR_RETURN(const ClusterView view, control.View());
  if (is_over(view)) return absl::OkStatus();
  ASSIGN_OR_RETURN(const FailoverState own, control.OwnFailoverState());
  if (own.node_timeout > kReportWaitEvery) {
    environment.Report(Phase::kFailover,
                       StrCat("waiting up to ", absl::FormatDuration(own.node_timeout),
                              " (cluster-node-timeout) for the ledger's new leader"));
  }
  const absl::Status status =
      AwaitEffect(control, environment, "the wait for the leader", is_over, own.node_timeout);
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

absl::StatusOr<slots::NodeInfo> FindMember(const slots::SlotMap& map, const std::string& name) {
  std::vector<MemberNames> members;
  for (const slots::NodeInfo& node : map.data().nodes) {
    const slots::ShardInfo* const shard = map.FindShard(node.shard);
    const bool primary = shard != nullptr && shard->primary == node.id;
    members.push_back({.id = node.id.ToHex(),
                       .shard = primary ? shard->id.ToHex() : "",
                       .ip = node.ip,
                       .hostname = node.hostname,
                       .port = node.port,
                       .tls_port = node.tls_port});
  }
  ASSIGN_OR_RETURN(const size_t index, FindNamed(members, name));
  return map.data().nodes[index];
}

absl::StatusOr<slots::ShardId> FindShard(const slots::SlotMap& map, const std::string& name) {
  ASSIGN_OR_RETURN(const slots::NodeInfo node, FindMember(map, name));
  const slots::ShardInfo* const shard = map.FindShard(node.shard);
  if (shard == nullptr) {
    return absl::FailedPreconditionError(
        StrCat(AddressOf(node), " holds no shard: it can own no slots"));
  }
  return shard->id;
}

absl::StatusOr<slots::ShardId> FindServingShard(const ClusterView& view, const std::string& name) {
  absl::StatusOr<slots::ShardId> id = FindShard(*view.map, name);
  if (!id.ok()) return id;
  RETURN_IF_ERROR(CheckServing(view, *view.map->FindShard(*id)));
  return id;
}

absl::StatusOr<slots::ShardId> FindReceivingShard(const ClusterView& view,
                                                  const std::string& name) {
  ASSIGN_OR_RETURN(const slots::ShardId id, FindServingShard(view, name));
  if (!std::ranges::contains(ShardsToSeparate(view), id)) return id;
  return absl::FailedPreconditionError(WhyUnseparated(view, id));
}

absl::StatusOr<slots::WholeDatabase> FindDatabase(const absl::StatusOr<ClusterView>& view,
                                                  const slots::DatabaseName& name) {
  if (!view.ok()) return view.status();
  if (const slots::WholeDatabase* const database = view->FindDatabase(name)) return *database;
  return view->remembered ? DatabasesUnknown() : NoSuchDatabase(name);
}

absl::StatusOr<ShardWeights> FindWeights(const slots::SlotMap& map, const NamedWeights& weights) {
  ShardWeights by_shard;
  for (const auto& [name, weight] : weights) {
    ASSIGN_OR_RETURN(const slots::ShardId shard, FindShard(map, name));
    by_shard[shard] = weight;
  }
  return by_shard;
}

DownShards EmptiedShards(const ShardWeights& weights) {
  DownShards emptied;
  for (const auto& [shard, weight] : weights) {
    if (weight == 0) emptied.insert(shard);
  }
  return emptied;
}

std::string PrimaryAddress(const slots::SlotMap& map, const slots::ShardId& id) {
  const slots::ShardInfo* const shard = map.FindShard(id);
  const slots::NodeInfo* const primary = shard == nullptr ? nullptr : map.PrimaryOf(*shard);
  return primary == nullptr ? StrCat("shard ", id.ToHex()) : AddressOf(*primary);
}

DownShards SkipDownShards(const ClusterView& view, const OperationEnvironment& environment) {
  DownShards down = FindDownShards(view);
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (!down.contains(shard.id) || shard.primary.is_zero()) continue;
    environment.Report(Phase::kSkip,
                       StrCat(WhyNotServing(view, shard), ": it is left out, and keeps its ",
                              slots::DescribeOwned(shard.slots)));
  }
  return down;
}

DownShards SkipUnfitShards(const ClusterView& view, const OperationEnvironment& environment,
                           const DownShards& emptied) {
  DownShards skipped = SkipDownShards(view, environment);
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    const std::vector<std::string>& lacked = view.StateOf(shard.primary).lacked_modules;
    if (lacked.empty() || emptied.contains(shard.id) || !skipped.insert(shard.id).second) continue;
    environment.Report(
        Phase::kSkip,
        StrCat(PrimaryAddress(*view.map, shard.id), " lacks the required module ", lacked.front(),
               ": it is left out, and keeps its ", slots::DescribeOwned(shard.slots)));
  }
  for (const slots::ShardId& shard : ShardsToSeparate(view)) {
    if (!emptied.contains(shard) && skipped.insert(shard).second)
      environment.Report(Phase::kSkip, WhyUnseparated(view, shard));
  }
  return skipped;
}

absl::Status Prefixed(const absl::Status& status, const std::string& prefix) {
  return {status.code(), absl::StrCat(prefix, status.message())};
}

}  // namespace slotmesh::admin
