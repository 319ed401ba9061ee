#include "admin/view/ownership_text.h"

#include <vector>

#include "absl/strings/str_join.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kRangesBytesMax = 60;
constexpr int kDatabasesNamedMax = 3;

std::string NameHashSlots(const slots::SlotSet& slots) {
  std::string ranges = slots.ToString();
  if (ranges.size() > kRangesBytesMax) {
    ranges.replace(ranges.rfind(',', kRangesBytesMax), std::string::npos, ",...");
  }
  return StrCat(Counted(slots.count(), "slot"), " (", ranges, ")");
}

// A remembered map has the slots of databases, but not their names.
std::string NameDatabases(const ClusterView& view, const slots::SlotSet& slots) {
  std::vector<std::string> names;
  for (const slots::WholeDatabase& database : view.databases) {
    if (slots.Contains(database.slot)) names.push_back(slots::Describe(database.name));
  }
  const int count = slots.count();
  const bool named = count <= kDatabasesNamedMax && names.size() == static_cast<size_t>(count);
  return named ? absl::StrJoin(names, ", ") : Counted(count, "whole database");
}

}  // namespace

std::string NameOwned(const ClusterView& view, const slots::SlotSet& slots) {
  const slots::SlotSet hash = slots.HashSlots();
  const slots::SlotSet whole = slots.WholeSlots();
  if (whole.empty()) return NameHashSlots(hash);
  if (hash.empty()) return NameDatabases(view, whole);
  return StrCat(NameHashSlots(hash), " and ", NameDatabases(view, whole));
}

absl::Status NoSuchDatabase(const slots::DatabaseName& name) {
  return absl::NotFoundError(
      StrCat("there is no ", slots::Describe(name), "; slotmesh database list shows all"));
}

absl::Status DatabasesUnknown() {
  return absl::FailedPreconditionError(
      "the node has not reached a majority since it started, so it does not know the databases");
}

}  // namespace slotmesh::admin
