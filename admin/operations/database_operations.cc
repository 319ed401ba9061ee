// The operations that move whole databases, and that weigh their bytes.
#include <algorithm>
#include <string>
#include <utility>

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/eviction_guard.h"
#include "admin/operations/operations.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

using slots::DatabaseName;
using slots::ShardId;
using slots::ShardInfo;
using slots::WholeDatabase;

}  // namespace

absl::Status Operations::MoveDatabase(const DatabaseName& name, const std::string& to) {
  const absl::StatusOr<ClusterView> view = SettledView();
  ASSIGN_OR_RETURN(const WholeDatabase database, FindDatabase(view, name));
  ASSIGN_OR_RETURN(const ShardId target, FindReceivingShard(*view, to));
  const ShardInfo& source = *view->map->Owner(database.slot);
  ProgressReport progress;
  if (source.id != target) {
    RETURN_IF_ERROR(CheckServing(*view, source));
    const Move move = MoveOf({.slot = database.slot, .name = name}, source.id, target);
    RETURN_IF_ERROR(EvictionGuard(control_, environment_).CheckPlan({move}));
    if (environment_.rehearses) {
      environment_.Report(Phase::kWould, StrCat("move ", slots::Describe(name), " to ",
                                                PrimaryAddress(*view->map, target)));
    }
    RETURN_IF_ERROR(runner_.RunDatabaseMove(move, &progress));
  } else if (auto status = CancelMoveOf(*view, database); !status.ok()) {
    return status;
  }
  progress.phase = Phase::kDone;
  progress.text = StrCat(slots::Describe(name), " is on ", PrimaryAddress(*view->map, target));
  progress.finished = true;
  environment_.report(progress);
  return absl::OkStatus();
}

absl::Status Operations::CancelMoveOf(const ClusterView& view, const WholeDatabase& database) {
  const auto move = std::ranges::find_if(
      view.moves, [&](const MoveState& each) { return each.slots.Contains(database.slot); });
  if (move == view.moves.end()) return absl::OkStatus();
  environment_.Report(Phase::kCancel,
                      StrCat("cancelling its move to ", PrimaryAddress(*view.map, move->to)));
  RETURN_IF_ERROR(control_.CancelMove(move->id, kStepTimeout));
  ASSIGN_OR_RETURN(const ClusterView now, control_.View());
  const ShardInfo* const owner = now.map->Owner(database.slot);
  if (owner != nullptr && owner->id == move->from) return absl::OkStatus();
  return absl::AbortedError("the move has ended meanwhile; run the command again");
}

bool Operations::HoldsDatabases(const ClusterView& view, const slots::NodeId& node) {
  const ShardInfo* const shard = view.map->ShardOf(node);
  if (shard == nullptr || shard->primary != node) return false;
  const absl::StatusOr<DataSizes> sizes = control_.SizesOf(node);
  return sizes.ok() && !sizes->databases.empty();
}

absl::StatusOr<ClusterLoad> Operations::MeasureLoad(const ClusterView& view) {
  ClusterLoad load;
  for (const ShardInfo& shard : view.map->data().shards) {
    if (HealthOfPrimary(view, shard) != PrimaryHealth::kServing) continue;
    ShardLoad& measured = load.emplace_back(ShardLoad{.shard = shard.id});
    if (shard.slots.empty()) continue;
    const absl::StatusOr<DataSizes> sizes = control_.SizesOf(shard.primary);
    if (absl::IsUnavailable(sizes.status()) || absl::IsDeadlineExceeded(sizes.status())) {
      return absl::FailedPreconditionError(StrCat(
          PrimaryAddress(*view.map, shard.id),
          " does not answer, so the size of its data is unknown; slotmesh check shows what to do"));
    }
    if (!sizes.ok()) {
      return absl::Status(sizes.status().code(),
                          StrCat("cannot ask ", PrimaryAddress(*view.map, shard.id),
                                 " for the size of its data: ", sizes.status().message()));
    }
    measured.hash_slot_bytes = sizes->hash_slot_bytes;
    for (const WholeDatabase& database : view.databases) {
      if (!shard.slots.Contains(database.slot)) continue;
      const auto size = std::ranges::find(sizes->databases, database.slot, &DatabaseSize::slot);
      measured.databases.push_back({.slot = database.slot,
                                    .name = database.name,
                                    .bytes = size == sizes->databases.end() ? 0 : size->bytes});
    }
  }
  return load;
}

absl::Status Operations::DrainDatabases(const ShardId& shard,
                                        const std::vector<ShardId>& receivers) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  ASSIGN_OR_RETURN(const ClusterLoad load, MeasureLoad(view));
  const absl::StatusOr<Plan> plan = PlanDatabaseDrain(load, shard, receivers);
  return plan.ok() ? RunPlan(*plan, /*dry_run=*/false) : plan.status();
}

absl::Status Operations::SpreadDatabases(const std::vector<ShardId>& receivers) {
  ASSIGN_OR_RETURN(const ClusterView view, control_.View());
  ASSIGN_OR_RETURN(const ClusterLoad load, MeasureLoad(view));
  return RunPlan(PlanDatabaseSpread(load, receivers, kEvenPercent), /*dry_run=*/false);
}

}  // namespace slotmesh::admin
