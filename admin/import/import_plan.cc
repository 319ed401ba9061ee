#include "admin/import/import_plan.h"

#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/import/compare.h"
#include "admin/import/destination_room.h"
#include "admin/import/library_copy.h"
#include "admin/import/source_size.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

void PlanEvictions(const ImportOptions& options, const CopySide& source,
                   const CopySide& destination, ImportPlan* plan) {
  DestinationRoom room(options.destination);
  if (!room.MayEvict(plan->databases)) return;
  MeasureSource(options, source, plan->databases, &room);
  plan->eviction_forecast = room.Forecast();
  // Behind a single port, a neighbour may cause the evictions.
  plan->stops_at_evictions = !options.accepted.Has(Loss::kEvictions) && !room.EvictsAnyway() &&
                             destination.kind() != CopySide::Kind::kWholeDatabases;
}

absl::Status PlanMirror(const ImportOptions& options, const CopySide& source,
                        const CopySide& destination, ImportPlan* plan) {
  std::vector<std::string> losses;
  if (plan->rules.removes_extras) {
    const ReadEnvironment environment{options.destination.now, options.destination.sleep};
    ReadRate unlimited(0);  // The source sends only names.
    KeyComparer comparer(source, destination, unlimited, {environment});
    const absl::StatusOr<Differences> found = FindDifferences(comparer,
                                                              {.source = source,
                                                               .destination = destination,
                                                               .databases = plan->databases,
                                                               .extras_only = true},
                                                              environment, [](uint64_t) {});
    if (!found.ok()) return found.status();
    plan->extra_keys = found->extra;
    if (found->extra > 0) {
      const ComparedKey& key = found->examples.front();
      losses.push_back(absl::StrCat(Counted(found->extra, "key"), " (such as \"",
                                    absl::CHexEscape(key.name), "\" in database ", key.database,
                                    ")"));
    }
  }
  // The users of a spared database may need the destination's libraries.
  plan->mirrors_libraries = !plan->skips_libraries && plan->rules.spared_databases.empty();
  if (plan->mirrors_libraries) {
    const auto libraries = CompareLibraries(source, destination);
    if (!libraries.ok()) return libraries.status();
    for (const auto& [name, match] : *libraries) {
      if (match != KeyMatch::kExtra) continue;
      plan->extra_libraries.insert(name);
      losses.push_back(absl::StrCat("the function library '", name, "'"));
    }
  }
  if (losses.empty() || options.accepted.Has(Loss::kDestinationKeys)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("--mirror would delete from ", ToText(destination.seed()), " what the source ",
                   ToText(source.seed()), " lacks: ", absl::StrJoin(losses, ", "),
                   plan->eviction_forecast.empty() ? "" : ". Also, ", plan->eviction_forecast,
                   ". Check the direction, and add ", ConsentTo(Loss::kDestinationKeys)));
}

}  // namespace

absl::StatusOr<ImportPlan> PlanImport(const ImportOptions& options, const CopySide& source,
                                      const CopySide& destination) {
  const absl::StatusOr<std::set<int>> used = source.Databases();
  if (!used.ok()) return used.status();
  // A plain import does not need the right to INFO at the destination.
  const absl::StatusOr<std::set<int>> filled = destination.Databases();
  if (!filled.ok() && (options.mirror || options.exports)) return filled.status();

  ImportPlan plan{.databases = *used,
                  .rules = {.replace = options.replace},
                  .skips_libraries = DeniesLibraries(source)};
  if (source.kind() != CopySide::Kind::kWholeDatabases) plan.databases.insert(0);
  // A whole database that the source does not use may belong to another application.
  const bool mirrors_all = options.mirror && destination.kind() != CopySide::Kind::kWholeDatabases;
  std::set<int> checked = plan.databases;
  for (const int database : filled.value_or(std::set<int>())) {
    if (mirrors_all) plan.databases.insert(database);
    if (options.exports) checked.insert(database);
    if (!plan.databases.contains(database)) {
      plan.rules.spared_databases.insert(database);
    } else if (options.mirror) {
      plan.rules.removes_extras = true;
    }
  }
  absl::Status allowed =
      ClusterWriter(options.destination).CheckRoom(checked, options.replace || options.mirror);
  if (absl::IsAlreadyExists(allowed)) {
    return absl::FailedPreconditionError(
        absl::StrCat(allowed.message(), ". To resume an earlier copy, give --mirror"));
  }
  if (!allowed.ok()) return allowed;
  PlanEvictions(options, source, destination, &plan);
  if (options.mirror) RETURN_IF_ERROR(PlanMirror(options, source, destination, &plan));
  if (!options.accepted.Has(Loss::kEvictions))
    RETURN_IF_ERROR(RefuseEvictions(plan.eviction_forecast));
  return plan;
}

}  // namespace slotmesh::admin
