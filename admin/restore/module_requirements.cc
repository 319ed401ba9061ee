#include "admin/restore/module_requirements.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/resp/fan_out.h"
#include "admin/rpc/wire_names.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

absl::Status CheckRequirement(const backup::RequiredModule& module,
                              const RestoreTarget& destination) {
  if (!destination.clustered())
    return absl::FailedPreconditionError("the destination is no cluster");
  std::vector<HostPort> members = destination.layout()->PrimariesWithSlots();
  for (const backup::ShardLayout& shard : destination.layout()->shards) {
    if (!shard.slots.empty())
      members.insert(members.end(), shard.replicas.begin(), shard.replicas.end());
  }
  // Each module is listed as: name NAME ver VERSION path PATH ...
  // A built-in family has no path, and meets no requirement.
  const auto suffices = [&module](const node::ReplyValue& one) {
    return one.elements.size() >= 6 && !one.elements[5].text.empty() &&
           one.elements[1].text == module.name && one.elements[3].integer >= module.min_version;
  };
  for (const auto& [member, status, loaded] :
       AskServers(members, destination.cluster().open, {"MODULE", "LIST"})) {
    RETURN_IF_ERROR(status);
    if (std::ranges::none_of(loaded.elements, suffices))
      return absl::NotFoundError("the module is missing or too old on " + ToText(member));
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<backup::RequiredModule> PlanRequirements(
    const std::vector<backup::RequiredModule>& saved, const RestoreTarget& destination,
    std::vector<std::string>* warnings) {
  std::vector<backup::RequiredModule> planned;
  for (const backup::RequiredModule& module : saved) {
    if (const absl::Status met = CheckRequirement(module, destination); met.ok()) {
      planned.push_back(module);
    } else {
      warnings->push_back(absl::StrCat("The saved requirement 'modules require ", module.name,
                                       " --min-version ", module.min_version,
                                       "' is left out, because ", met.message(), "."));
    }
  }
  return planned;
}

absl::Status ApplyRequirements(const std::vector<backup::RequiredModule>& modules,
                               RestoreTarget& destination) {
  if (modules.empty()) return absl::OkStatus();
  const absl::StatusOr<AdminClient*> admin = destination.Admin();
  if (!admin.ok()) return admin.status();
  const auto own = (*admin)->Call<wire::ConfigReply>(wire::ConfigRequest());
  if (!own.ok()) return own.status();
  absl::Status applied;
  for (const backup::RequiredModule& module : modules) {
    const auto covers = [&module](const wire::RequiredModule& one) {
      return one.name() == module.name && one.min_version() >= module.min_version;
    };
    if (std::any_of(own->required_modules().begin(), own->required_modules().end(), covers))
      continue;
    wire::RequireModuleRequest request;
    request.mutable_module()->set_name(module.name);
    request.mutable_module()->set_min_version(module.min_version);
    applied.Update((*admin)->Call<wire::RequireModuleReply>(request).status());
  }
  return applied;
}

}  // namespace slotmesh::admin
