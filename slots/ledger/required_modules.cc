#include "slots/ledger/required_modules.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace slotmesh::ledger {

const ModulesReported* FindModuleReport(const View& view, const NodeId& node) {
  const auto found =
      std::ranges::lower_bound(view.module_reports, node, std::less<>(),
                               [](const ModulesReported& report) { return report.member.node; });
  if (found == view.module_reports.end()) return nullptr;
  return found->member == NodeBoot{node, view.BootOf(node)} ? &*found : nullptr;
}

std::vector<ModuleVersion> LackedModules(const View& view, const NodeId& node) {
  const ModulesReported* const report = FindModuleReport(view, node);
  if (report == nullptr) return {};
  std::vector<ModuleVersion> lacked = view.required_modules;
  std::erase_if(lacked, [report](const ModuleVersion& required) {
    return std::ranges::any_of(report->modules, [&required](const ModuleVersion& loaded) {
      return loaded.name == required.name && loaded.version >= required.version;
    });
  });
  return lacked;
}

bool HasRequiredModules(const View& view, const NodeId& node) {
  return view.required_modules.empty() ||
         (FindModuleReport(view, node) != nullptr && LackedModules(view, node).empty());
}

std::string DescribeRequirement(const ModuleVersion& module) {
  if (module.version == 0) return absl::StrCat("'", module.name, "'");
  return absl::StrCat("'", module.name, "' (version ", module.version, " or later)");
}

}  // namespace slotmesh::ledger
