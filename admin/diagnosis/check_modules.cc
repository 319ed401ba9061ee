// Findings about what modules can do to the separation of whole databases.
#include <algorithm>

#include "admin/diagnosis/check_parts.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::check {

void CheckModules(const ClusterView& view, Findings* out) {
  const auto has_user = [](const slots::WholeDatabase& one) { return !one.name.user.empty(); };
  if (std::ranges::none_of(view.databases, has_user)) return;
  std::vector<slots::NodeId> nodes;
  for (const NodeState& member : view.nodes) {
    if (Shows(view, member.id, Symptom::kModuleFollowsKeys)) nodes.push_back(member.id);
  }
  if (nodes.empty()) return;
  out->push_back(
      {.severity = Severity::kWarning,
       .state = State::kDatabasesExposed,
       .cause = StrCat("users have databases of their own, but a module on ",
                       Addresses(view, nodes), " follows the keys of all databases"),
       .consequence = "If the module knows only one database, as RediSearch does, one user can "
                      "read the keys of another, and drop its indexes with FLUSHDB.",
       .advice = "Give users that distrust each other separate clusters, or deny them the "
                 "module's commands, FLUSHDB and FLUSHALL. To see the modules",
       .command = Slotmesh(view, "modules")});
}

}  // namespace slotmesh::admin::check
