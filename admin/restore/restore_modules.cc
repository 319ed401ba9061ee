#include "admin/restore/restore_modules.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/resp/backup_calls.h"
#include "admin/rpc/wire_names.h"
#include "admin/session/advice.h"
#include "node/persist/index_notes.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

absl::Status RefuseModuleRecords(const std::string& why) {
  return WithAdvice(
      absl::FailedPreconditionError(absl::StrCat("nothing was restored, because ", why)),
      "Add --without-module-data to restore the keys without that data.");
}

absl::Status CheckRequirement(const backup::RequiredModule& module, RestoreTarget& target) {
  if (!target.clustered()) return absl::FailedPreconditionError("the destination is no cluster");
  // Replicas count too, because one that lacks a required module is not promoted.
  std::vector<HostPort> members = target.layout()->PrimariesWithSlots();
  for (const backup::ShardLayout& shard : target.layout()->shards) {
    if (!shard.slots.empty())
      members.insert(members.end(), shard.replicas.begin(), shard.replicas.end());
  }
  // Each module is listed as: name NAME ver VERSION path PATH ...
  // A built-in family has no path, and meets no requirement.
  const auto suffices = [&module](const node::ReplyValue& one) {
    return one.elements.size() >= 6 && !one.elements[5].text.empty() &&
           one.elements[1].text == module.name && one.elements[3].integer >= module.min_version;
  };
  for (const auto& [member, status, loaded] : target.AskEach(members, {"MODULE", "LIST"})) {
    RETURN_IF_ERROR(status);
    if (std::ranges::none_of(loaded.elements, suffices))
      return absl::NotFoundError("the module is missing or too old on " + ToText(member));
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status CheckModuleTypes(const std::set<std::string>& types, RestoreTarget& target) {
  if (types.empty() || !target.layout().ok()) return absl::OkStatus();
  const std::vector<HostPort> primaries = target.layout()->PrimariesWithSlots();
  for (const std::string& type : types) {
    for (const auto& [primary, status, has] :
         target.AskEach(primaries, {"SERVERBACKUP", "HASTYPE", type})) {
      RETURN_IF_ERROR(status);
      if (has.integer == 1) continue;
      return WithAdvice(absl::FailedPreconditionError(
                            absl::StrCat("nothing was restored, because ", ToText(primary),
                                         " has no module with the data type ", type)),
                        "Load that module on all nodes.");
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<ModuleDelivery>> PlanModuleRecords(const SavedKeys& keys,
                                                              RestoreTarget& target,
                                                              std::vector<std::string>* warnings) {
  std::vector<const SavedKeys::File*> files;
  std::set<std::string> types;
  for (const SavedKeys::File& file : keys.files()) {
    // An overlay only adds keys to another shard's slots.
    if (!file.is_overlay()) files.push_back(&file);
    for (const ModuleRecord& record : file.notes.module_records) types.insert(record.type());
  }
  // A search module saves only indexes, so the keys are complete without its records.
  std::erase_if(types, [&](const std::string& type) {
    const bool skipped =
        node::IsSearchModuleType(type) &&
        (!target.layout().ok() || absl::IsFailedPrecondition(CheckModuleTypes({type}, target)));
    if (skipped) warnings->push_back(node::WarningOfSkippedIndexes(type));
    return skipped;
  });
  const auto records_of = [&types](const SavedKeys::File* file) {
    std::vector<ModuleRecord> records = file->notes.module_records;
    std::erase_if(records, [&](const ModuleRecord& one) { return !types.contains(one.type()); });
    return records;
  };
  std::vector<ModuleDelivery> deliveries;
  if (types.empty() || files.empty()) return deliveries;
  const std::string saved =
      absl::StrCat("the module of the data type ", *types.begin(), " has saved data besides keys");
  if (!target.layout().ok()) return RefuseModuleRecords(saved + ", which this port does not take");
  if (absl::Status checked = CheckModuleTypes(types, target); !checked.ok()) {
    return WithAdvice(checked, "Load that module on all nodes, or add --without-module-data.");
  }
  const bool alike = std::ranges::all_of(files, [&](const SavedKeys::File* file) {
    return records_of(file) == records_of(files.front());
  });
  for (const backup::ShardLayout& shard : target.layout()->shards) {
    if (shard.slots.empty()) continue;
    const auto source = std::ranges::find_if(files, [&](const SavedKeys::File* file) {
      return alike || (file->origin.has_value() &&
                       file->origin->slots.HashSlots() == shard.slots.HashSlots());
    });
    if (source == files.end()) {
      return RefuseModuleRecords(
          saved + ". It differs between the shards, and the destination's shards have other slots");
    }
    deliveries.push_back({shard.primary, records_of(*source)});
  }
  return deliveries;
}

absl::Status DeliverModuleRecords(const std::vector<ModuleDelivery>& deliveries,
                                  node::ModuleValues::Part part, RestoreTarget& target) {
  for (const auto& [primary, records] : deliveries) {
    ASSIGN_OR_RETURN(const RestoreTarget::Connection ask, target.Connect(primary));
    for (const ModuleRecord& record : records) {
      if (record.part != part) continue;
      RETURN_IF_ERROR(StatusOfReply(primary, ask({"SERVERBACKUP", "MODULEDATA", record.bytes})));
    }
  }
  return absl::OkStatus();
}

std::vector<backup::RequiredModule> PlanRequirements(
    const std::vector<backup::RequiredModule>& saved, RestoreTarget& target,
    std::vector<std::string>* warnings) {
  std::vector<backup::RequiredModule> planned;
  for (const backup::RequiredModule& module : saved) {
    if (const absl::Status met = CheckRequirement(module, target); met.ok()) {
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
                               RestoreTarget& target) {
  if (modules.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
  ASSIGN_OR_RETURN(const auto own, admin->Call<wire::ConfigReply>(wire::ConfigRequest()));
  absl::Status applied;
  for (const backup::RequiredModule& module : modules) {
    const auto covers = [&module](const wire::RequiredModule& one) {
      return one.name() == module.name && one.min_version() >= module.min_version;
    };
    if (std::any_of(own.required_modules().begin(), own.required_modules().end(), covers)) continue;
    wire::RequireModuleRequest request;
    request.mutable_module()->set_name(module.name);
    request.mutable_module()->set_min_version(module.min_version);
    applied.Update(admin->Call<wire::RequireModuleReply>(request).status());
  }
  return applied;
}

}  // namespace slotmesh::admin
