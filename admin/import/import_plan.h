// Decides what an import may do to the data that its destination already has. Blocks, and writes
// nothing.
#ifndef SLOTMESH_ADMIN_IMPORT_IMPORT_PLAN_H_
#define SLOTMESH_ADMIN_IMPORT_IMPORT_PLAN_H_

#include <cstdint>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "admin/import/copy_side.h"
#include "admin/import/import.h"
#include "admin/import/shard_copy.h"

namespace slotmesh::admin {

struct ImportPlan {
  std::set<int> databases;  // Those that are copied from the start.
  CopyRules rules;
  bool skips_libraries = false;
  bool mirrors_libraries = false;
  // A mirror deletes these keys and libraries.
  uint64_t extra_keys = 0;
  std::set<std::string> extra_libraries;
  std::string eviction_forecast;  // See DescribeEvictedKeys().
  // The forecast is rough, so the first copy must stop if it causes many evictions after all.
  bool stops_at_evictions = false;
};

// FAILED_PRECONDITION if the destination has data that the options do not allow to touch or
// to evict.
absl::StatusOr<ImportPlan> PlanImport(const ImportOptions& options, const CopySide& source,
                                      const CopySide& destination);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_IMPORT_PLAN_H_
