#include "admin/restore/restore_modules.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "admin/resp/fan_out.h"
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

}  // namespace

absl::Status CheckModuleTypes(const std::set<std::string>& types, const RestoreTarget& target) {
  if (types.empty() || !target.layout().has_value()) return absl::OkStatus();
  const std::vector<HostPort> primaries = target.layout()->PrimariesWithSlots();
  for (const std::string& type : types) {
    for (const auto& [primary, status, has] :
         AskServers(primaries, target.cluster().open, {"SERVERBACKUP", "HASTYPE", type})) {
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
                                                              const RestoreTarget& target,
                                                              std::vector<std::string>* warnings) {
  std::vector<const SavedKeys::File*> files;
  std::set<std::string> types;
  for (const SavedKeys::File& file : keys.files()) {
    if (!file.is_overlay()) files.push_back(&file);
    for (const ModuleRecord& record : file.notes.module_records) types.insert(record.type());
  }
  std::erase_if(types, [&](const std::string& type) {
    const bool skipped = node::IsSearchModuleType(type) &&
                         (!target.layout().has_value() ||
                          absl::IsFailedPrecondition(CheckModuleTypes({type}, target)));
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
  if (!target.layout().has_value())
    return RefuseModuleRecords(saved + ", which this port does not take");
  if (absl::Status checked = CheckModuleTypes(types, target); !checked.ok()) {
    return WithAdvice(checked, "Load that module on all nodes, or add --without-module-data.");
  }
  const bool alike = std::ranges::all_of(files, [&](const SavedKeys::File* file) {
    return records_of(file) == records_of(files.front());
  });
  for (const backup::ShardLayout& shard : target.layout()->shards) {
    if (shard.slots.empty()) continue;
    const auto twin = std::ranges::find_if(files, [&](const SavedKeys::File* file) {
      return alike || (file->origin.has_value() &&
                       file->origin->slots.HashSlots() == shard.slots.HashSlots());
    });
    if (twin == files.end()) {
      return RefuseModuleRecords(
          saved + ". It differs between the shards, and the destination's shards have other slots");
    }
    deliveries.push_back({shard.primary, records_of(*twin)});
  }
  return deliveries;
}

absl::Status DeliverModuleRecords(const std::vector<ModuleDelivery>& deliveries,
                                  node::ModuleValues::Part part, const RestoreTarget& target) {
  for (const auto& [primary, records] : deliveries) {
    absl::StatusOr<RespClient> client = target.cluster().open(primary);
    if (!client.ok()) return client.status();
    for (const ModuleRecord& record : records) {
      if (record.part != part) continue;
      absl::Status loaded =
          StatusOfReply(primary, client->Ask({"SERVERBACKUP", "MODULEDATA", record.bytes}));
      if (!loaded.ok()) return loaded;
    }
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
