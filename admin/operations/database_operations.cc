// The operations on whole databases: create, limit, delete, and the moves that weigh their bytes.
#include <algorithm>
#include <string>
#include <utility>

#include "admin/diagnosis/shard_health.h"
#include "admin/operations/operations.h"
#include "admin/view/ownership_text.h"
#include "slots/database_text.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

using slots::DatabaseName;
using slots::ShardId;
using slots::ShardInfo;
using slots::WholeDatabase;

absl::StatusOr<WholeDatabase> FindDatabase(const absl::StatusOr<ClusterView>& view,
                                           const DatabaseName& name) {
  if (!view.ok()) return view.status();
  if (const WholeDatabase* const database = view->FindDatabase(name)) return *database;
  return view->remembered ? DatabasesUnknown() : NoSuchDatabase(name);
}

// The user's record, or a new one.
slots::UserNamespace NamespaceOf(const ClusterView& view, const std::string& user) {
  const auto found = std::ranges::find(view.namespaces, user, &slots::UserNamespace::user);
  return found == view.namespaces.end() ? slots::UserNamespace{.user = user} : *found;
}

absl::Status NobodyToIsolate() {
  return absl::InvalidArgumentError("only a user can be isolated: add --user NAME");
}

std::string PrimaryAddress(const slots::SlotMap& map, const ShardId& id) {
  const ShardInfo* const shard = map.FindShard(id);
  const slots::NodeInfo* const primary = shard == nullptr ? nullptr : map.PrimaryOf(*shard);
  return primary == nullptr ? StrCat("shard ", id.ToHex()) : AddressOf(*primary);
}

}  // namespace

absl::Status Operations::CreateDatabase(const DatabaseName& name, const slots::DatabaseLimit& limit,
                                        const std::string& on, bool isolated) {
  if (isolated && name.user.empty()) return NobodyToIsolate();
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  if (view->FindDatabase(name) != nullptr) {
    return absl::AlreadyExistsError(StrCat(
        slots::Describe(name), " exists already; slotmesh database set changes its limit, and ",
        "slotmesh database move its node"));
  }
  const absl::StatusOr<ShardId> shard = on.empty() ? ShardId() : FindServingShard(*view, on);
  if (!shard.ok()) return shard.status();
  // The record comes first, so that the database never exists without its isolation.
  if (isolated) {
    absl::Status status =
        control_.ChangeNamespace({name.user, true, limit}, /*remove=*/false, kStepTimeout);
    if (!status.ok()) return status;
  }
  return control_.CreateDatabase(name, limit, *shard, kStepTimeout);
}

absl::Status Operations::IsolateUser(const DatabaseName& name) {
  if (name.user.empty()) return NobodyToIsolate();
  const absl::StatusOr<WholeDatabase> database = FindDatabase(control_.View(), name);
  if (!database.ok()) return database.status();
  return control_.ChangeNamespace({name.user, true, database->limit}, /*remove=*/false,
                                  kStepTimeout);
}

absl::Status Operations::ShareDatabases(const std::string& user) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  if (view->remembered) return DatabasesUnknown();
  if (std::ranges::count(view->namespaces, user, &slots::UserNamespace::user) == 0) {
    return absl::NotFoundError(
        StrCat("user '", user, "' is not isolated, and has not lost its last database"));
  }
  return control_.ChangeNamespace({.user = user}, /*remove=*/true, kStepTimeout);
}

absl::Status Operations::KeepNamespaceIfLast(const WholeDatabase& database) {
  const std::string& user = database.name.user;
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok() || user.empty()) return view.status();
  const bool has_other = std::ranges::any_of(view->databases, [&](const WholeDatabase& other) {
    return other.name.user == user && other.name != database.name;
  });
  if (has_other) return absl::OkStatus();
  slots::UserNamespace record = NamespaceOf(*view, user);
  record.limit = database.limit;
  if (std::ranges::count(view->namespaces, record) > 0) return absl::OkStatus();
  return control_.ChangeNamespace(record, /*remove=*/false, kStepTimeout);
}

absl::Status Operations::LimitDatabase(const DatabaseName& name, std::optional<uint64_t> maxmemory,
                                       const std::optional<std::string>& policy) {
  absl::StatusOr<WholeDatabase> database = FindDatabase(control_.View(), name);
  if (!database.ok()) return database.status();
  if (maxmemory.has_value()) database->limit.maxmemory = *maxmemory;
  if (policy.has_value()) database->limit.policy = *policy;
  return control_.LimitDatabase(*database, kStepTimeout);
}

absl::Status Operations::DeleteDatabase(const DatabaseName& name) {
  const absl::StatusOr<WholeDatabase> database = FindDatabase(control_.View(), name);
  if (!database.ok()) return database.status();
  if (auto status = KeepNamespaceIfLast(*database); !status.ok()) return status;
  if (auto status = control_.DeleteDatabase(*database, kStepTimeout); !status.ok()) return status;
  // Another operator may have deleted the user's other database meanwhile.
  return KeepNamespaceIfLast(*database);
}

absl::Status Operations::MoveDatabase(const DatabaseName& name, const std::string& to) {
  const absl::StatusOr<ClusterView> view = SettledView();
  const absl::StatusOr<WholeDatabase> database = FindDatabase(view, name);
  if (!database.ok()) return database.status();
  const absl::StatusOr<ShardId> target = FindServingShard(*view, to);
  if (!target.ok()) return target.status();
  const ShardInfo& source = *view->map->Owner(database->slot);
  ProgressReport progress;
  if (source.id != *target) {
    if (auto status = CheckServing(*view, source); !status.ok()) return status;
    const Move move = MoveOf({.slot = database->slot, .name = name}, source.id, *target);
    if (auto status = RunDatabaseMove(move, &progress); !status.ok()) return status;
  } else if (auto status = CancelMoveOf(*view, *database); !status.ok()) {
    return status;
  }
  progress.phase = "done";
  progress.text = StrCat(slots::Describe(name), " is on ", PrimaryAddress(*view->map, *target));
  progress.finished = true;
  environment_.report(progress);
  return absl::OkStatus();
}

absl::Status Operations::CancelMoveOf(const ClusterView& view, const WholeDatabase& database) {
  const auto move = std::ranges::find_if(
      view.moves, [&](const MoveState& each) { return each.slots.Contains(database.slot); });
  if (move == view.moves.end()) return absl::OkStatus();
  Report("cancel", StrCat("cancelling its move to ", PrimaryAddress(*view.map, move->to)));
  if (auto status = control_.CancelMove(move->id, kStepTimeout); !status.ok()) return status;
  const absl::StatusOr<ClusterView> now = control_.View();
  if (!now.ok()) return now.status();
  const ShardInfo* const owner = now->map->Owner(database.slot);
  if (owner != nullptr && owner->id == move->from) return absl::OkStatus();
  return absl::AbortedError("the move has ended meanwhile; run the command again");
}

absl::Status Operations::RunDatabaseMove(const Move& move, ProgressReport* progress) {
  const absl::StatusOr<ClusterView> view = control_.View();
  if (!view.ok()) return view.status();
  progress->phase = "database";
  progress->text =
      StrCat("moving ", slots::Describe(*move.database), " from ",
             PrimaryAddress(*view->map, move.from), " to ", PrimaryAddress(*view->map, move.to));
  environment_.report(*progress);
  if (auto status = RunMove(move, progress); !status.ok()) return status;
  ++progress->databases_done;
  return absl::OkStatus();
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
  const absl::StatusOr<ClusterView> view = control_.View();
  const absl::StatusOr<ClusterLoad> load = view.ok() ? MeasureLoad(*view) : view.status();
  if (!load.ok()) return load.status();
  const absl::StatusOr<Plan> plan = PlanDatabaseDrain(*load, shard, receivers);
  return plan.ok() ? RunPlan(*plan, /*dry_run=*/false) : plan.status();
}

absl::Status Operations::SpreadDatabases(const std::vector<ShardId>& receivers) {
  const absl::StatusOr<ClusterView> view = control_.View();
  const absl::StatusOr<ClusterLoad> load = view.ok() ? MeasureLoad(*view) : view.status();
  if (!load.ok()) return load.status();
  return RunPlan(PlanDatabaseSpread(*load, receivers, kEvenPercent), /*dry_run=*/false);
}

}  // namespace slotmesh::admin
