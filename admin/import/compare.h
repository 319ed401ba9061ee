// Compares all data of two sides once, without tracking. Writes nothing. Calls block.
#ifndef SLOTMESH_ADMIN_IMPORT_COMPARE_H_
#define SLOTMESH_ADMIN_IMPORT_COMPARE_H_

#include <cstdint>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "admin/import/copy_side.h"
#include "admin/import/differences.h"
#include "admin/import/key_comparer.h"
#include "admin/import/read_limits.h"
#include "admin/import/side_reader.h"

namespace slotmesh::admin {

// Gets the number of keys so far. Calls come from several threads, and do not overlap.
using OnKeysCompared = absl::FunctionRef<void(uint64_t)>;

// A key that differs is read again after a pause, and counts only if it still differs. Beyond
// 100,000 such keys, the rest count at once.
absl::StatusOr<Differences> FindDifferences(KeyComparer& comparer, const KeyComparer::Walk& walk,
                                            const ReadEnvironment& environment,
                                            OnKeysCompared on_progress);

struct SidesCompared {
  uint64_t keys = 0;
  Differences differences;
  bool skips_libraries = false;  // A side denies their list.
  bool omits_whole_databases = false;
  // The names that only the source has. Empty if a side denies the list.
  std::set<std::string> users;
  std::set<std::string> modules;
  std::set<std::string> indexes;
};

// Starts again if slots change their owner meanwhile. FAILED_PRECONDITION if the sides share a
// server.
absl::StatusOr<SidesCompared> CompareSides(CopySide source, CopySide destination, ReadRate& rate,
                                           const ReadEnvironment& environment,
                                           OnKeysCompared on_progress);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COMPARE_H_
