// The digest of the shared configuration, and the modules that the cluster requires.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "slots/base/host_port.h"
#include "slots/ledger/apply.h"
#include "slots/ledger/required_modules.h"

namespace slotmesh::ledger {
namespace {

Verdict ExpectModules(const View& view, const NodeId& node) {
  if (HasRequiredModules(view, node)) return Unchanged();
  const std::vector<ModuleVersion> lacked = LackedModules(view, node);
  const auto info = std::ranges::find(view.map.nodes, node, &slots::NodeInfo::id);
  const std::string name =
      info == view.map.nodes.end()
          ? node.ToHex()
          : JoinHostPort(info->ip, info->port != 0 ? info->port : info->tls_port);
  if (lacked.empty()) {
    return Refuse(Refusal::kConflict, "node ", name,
                  " has not reported yet whether it has the required modules");
  }
  return Refuse(Refusal::kConflict, "node ", name, " lacks the required module ",
                DescribeRequirement(lacked.front()));
}

// An unknown shard passes, because the entry's own rule refuses it.
Verdict ExpectModulesOfPrimary(const View& view, const ShardId& id) {
  const slots::ShardInfo* const shard = view.FindShard(id);
  return shard == nullptr ? Unchanged() : ExpectModules(view, shard->primary);
}

struct ModuleRule {
  const View& view;

  Verdict operator()(const SlotsAssigned& change) const {
    return ExpectModulesOfPrimary(view, change.shard);
  }
  Verdict operator()(const SlotsReassigned& change) const {
    return ExpectModulesOfPrimary(view, change.target);
  }
  Verdict operator()(const MovePlanned& change) const {
    return ExpectModulesOfPrimary(view, change.target.shard);
  }
  // A move that began before the first requirement goes on until its target has reported.
  Verdict operator()(const MoveCommitted& change) const {
    const slots::ShardInfo* const target = view.FindShard(change.target.shard);
    if (target == nullptr || FindModuleReport(view, target->primary) == nullptr) return Unchanged();
    return ExpectModules(view, target->primary);
  }
  Verdict operator()(const SlotOpened& change) const {
    return change.importing_from.is_zero() ? Unchanged()
                                           : ExpectModulesOfPrimary(view, change.shard);
  }
  Verdict operator()(const DatabaseCreated& change) const {
    return ExpectModulesOfPrimary(view, change.shard);
  }
  Verdict operator()(const PrimaryChanged& change) const {
    return ExpectModules(view, change.primary.node);
  }
  Verdict operator()(const InSyncChanged& change) const {
    const InSyncSet* const set = view.FindInSync(change.shard);
    for (const NodeBoot& member : change.in_sync) {
      if (set == nullptr || set->Has(member)) continue;
      if (Verdict lacks = ExpectModules(view, member.node); !lacks.ok()) return lacks;
    }
    return Unchanged();
  }
  template <typename Other>
  Verdict operator()(const Other&) const {
    return Unchanged();
  }
};

}  // namespace

Verdict CheckRequiredModules(const View& view, const Change& change) {
  return view.required_modules.empty() ? Unchanged() : std::visit(ModuleRule{view}, change);
}

Verdict Apply(View& view, const ConfigChanged& change) {
  if (view.config.digest != change.expected) {
    return Refuse(Refusal::kConflict, "another change of the shared configuration came first");
  }
  if (change.next == change.expected) return Unchanged();
  view.config = {change.next, change.next.is_zero() ? 0 : view.map.version.generation};
  return Changed();
}

Verdict Apply(View& view, const ModuleRequired& change) {
  const ModuleVersion& module = change.module;
  if (module.name.empty() || module.name.size() > kLabelBytesMax) {
    return Refuse(Refusal::kInvalid, "a module's name has 1 to ", kLabelBytesMax, " bytes");
  }
  std::vector<ModuleVersion>& required = view.required_modules;
  const auto place = std::ranges::lower_bound(required, module.name, {}, &ModuleVersion::name);
  const bool known = place != required.end() && place->name == module.name;
  if (change.released) {
    if (!known) return Refuse(Refusal::kInvalid, "the module '", module.name, "' is not required");
    required.erase(place);
    if (required.empty()) view.module_reports.clear();
    return Changed();
  }
  if (known) {
    return std::exchange(place->version, module.version) == module.version ? Unchanged()
                                                                           : Changed();
  }
  if (required.size() >= kModulesMax) {
    return Refuse(Refusal::kTooMany, "at most ", kModulesMax, " modules can be required");
  }
  required.insert(place, module);
  return Changed();
}

Verdict Apply(View& view, const ModulesReported& change) {
  if (Verdict moved = ExpectProcess(view, change.member); !moved.ok()) return moved;
  if (change.modules.size() > kModulesMax) {
    return Refuse(Refusal::kTooMany, "a member reports at most ", kModulesMax, " modules");
  }
  if (view.required_modules.empty()) return Unchanged();
  std::vector<ModulesReported>& reports = view.module_reports;
  const auto place =
      std::ranges::lower_bound(reports, change.member.node, std::less<>(),
                               [](const ModulesReported& report) { return report.member.node; });
  if (place == reports.end() || place->member.node != change.member.node) {
    reports.insert(place, change);
    return Changed();
  }
  return std::exchange(*place, change) == change ? Unchanged() : Changed();
}

}  // namespace slotmesh::ledger
