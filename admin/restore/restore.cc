#include "admin/restore/restore.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/import/destination_room.h"
#include "admin/import/index_copy.h"
#include "admin/import/side_checks.h"
#include "admin/resp/cause.h"
#include "admin/restore/memory_settings.h"
#include "admin/restore/module_requirements.h"
#include "admin/restore/opaque_modules.h"
#include "admin/restore/restore_config.h"
#include "admin/restore/restore_modules.h"
#include "admin/session/advice.h"
#include "node/persist/rdb_file_reader.h"
#include "slots/base/strings.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

class Restorer {
 public:
  // Borrows all.
  Restorer(SavedKeys& keys, const backup::ClusterRecord& record, const RestoreOptions& options,
           RestoreTarget& target)
      : keys_(keys), record_(record), options_(options), target_(target) {}

  absl::Status Check(KeyBatches::GoOn go_on);
  absl::Status Write(KeyBatches::GoOn go_on);
  // Write() calls it. In a dry run, it only reports.
  void CreateIndexes();

  const RestoreReport& report() const { return report_; }

 private:
  using Part = node::ModuleValues::Part;

  struct Place {
    ClusterWriter& writer;
    int database = 0;
  };

  // True if this saved database, null for an ordinary one, keeps its number on the target's port.
  bool IsOnPort(const slots::WholeDatabase* whole) const;
  // Absent if the target's port lacks that kind of database.
  std::optional<Place> PlaceOf(const SavedKeys::Key& key);
  // Asks once for each database.
  absl::StatusOr<bool> MayExist(const SavedKeys::Key& key, const Place& place);
  // As DestinationRoom::ArrivalAt(). Also null if the restore needs no forecast.
  Arrival* ArrivalOf(const SavedKeys::Key& key);
  Arrival* ArrivalOfDatabase(slots::WholeDatabase saved, const Layout& layout);
  absl::Status CheckEvictions();
  absl::Status ChooseKind();
  absl::Status CheckValue(const SavedKeys::Key& key, const Place& place);
  absl::Status CheckKeys(KeyBatches::GoOn go_on);
  absl::Status PlanTheRest();
  absl::Status WriteKeys(KeyBatches::GoOn go_on);
  void WarnOfEvictions(const std::map<std::string, uint64_t>& before);
  void WarnOfReplicas(const std::set<int>& databases);

  SavedKeys& keys_;
  const backup::ClusterRecord& record_;
  const RestoreOptions& options_;
  RestoreTarget& target_;
  bool serves_one_user_ = false;  // Whole databases become the target's numbered ones.

  // For the target's databases that get keys. A whole one has its saved slot as its index.
  std::map<int, bool> has_keys_;
  DestinationRoom room_{target_.cluster()};
  std::map<const slots::WholeDatabase*, Arrival*> whole_arrivals_;
  std::set<std::string> module_types_;
  std::vector<ModuleDelivery> module_records_;
  std::vector<slots::WholeDatabase> databases_;
  std::vector<slots::UserNamespace> namespaces_;
  LibraryTexts libraries_;
  ConfigPlan config_;
  uint64_t evicted_ = 0;
  RestoreReport report_;
};

bool Restorer::IsOnPort(const slots::WholeDatabase* whole) const {
  if (!serves_one_user_) return whole == nullptr;
  return whole != nullptr && whole->name.user == options_.choice.user;
}

std::optional<Restorer::Place> Restorer::PlaceOf(const SavedKeys::Key& key) {
  if (key.whole != nullptr && target_.takes_whole_databases())
    return Place{target_.WriterOf(key.whole->name), 0};
  return IsOnPort(key.whole) ? std::optional(Place{target_.writer(), key.database}) : std::nullopt;
}

absl::StatusOr<bool> Restorer::MayExist(const SavedKeys::Key& key, const Place& place) {
  const auto [known, is_new] =
      has_keys_.try_emplace(key.whole != nullptr ? key.whole->slot : key.database, false);
  const bool to_be_created = key.whole != nullptr && target_.clustered() && is_new &&
                             !target_.HasDatabase(key.whole->name);
  if (!is_new || to_be_created) return known->second;
  const absl::StatusOr<bool> empty = place.writer.IsEmpty(place.database);
  if (!empty.ok()) return empty.status();
  return known->second = !*empty;
}

Arrival* Restorer::ArrivalOf(const SavedKeys::Key& key) {
  if (options_.accept_data_loss && !options_.dry_run) return nullptr;
  const std::optional<Layout>& layout = target_.layout();
  if (key.whole == nullptr || !layout.has_value() || !layout->clustered)
    return room_.ArrivalAt(key.database, key.hash_slot.value_or(0));
  const auto [known, is_new] = whole_arrivals_.try_emplace(key.whole);
  if (is_new) known->second = ArrivalOfDatabase(*key.whole, *layout);
  return known->second;
}

// The owner of a new database is known only if there is one shard.
Arrival* Restorer::ArrivalOfDatabase(slots::WholeDatabase saved, const Layout& layout) {
  const auto present = std::ranges::find(layout.databases, saved.name, &slots::WholeDatabase::name);
  const bool exists = present != layout.databases.end();
  if (exists) saved.limit = present->limit;
  for (const backup::ShardLayout& shard : layout.shards) {
    if (exists ? shard.slots.Contains(present->slot) : layout.shards.size() == 1)
      return room_.ArrivalAt(saved, shard.primary);
  }
  return room_.ArrivalAt(saved, std::nullopt);
}

absl::Status Restorer::CheckEvictions() {
  const std::string evicted = room_.Forecast();
  if (!options_.accept_data_loss) return RefuseEvictions(evicted);
  if (!evicted.empty()) report_.warnings.push_back(absl::StrCat("Warning: ", evicted, "."));
  return absl::OkStatus();
}

// A target without hash slots has only one set of numbered databases.
absl::Status Restorer::ChooseKind() {
  if (target_.clustered() || !keys_.HasChosenDatabase()) return absl::OkStatus();
  bool has_ordinary = false;
  absl::Status read = keys_.ForEach([&](const SavedKeys::Key& key) {
    has_ordinary = has_ordinary || key.whole == nullptr;
    serves_one_user_ =
        serves_one_user_ || (key.whole != nullptr && key.whole->name.user == options_.choice.user);
    return absl::OkStatus();
  });
  const bool standalone = target_.layout().has_value();
  if (!read.ok() || !standalone || !has_ordinary || !serves_one_user_) return read;
  return WithAdvice(absl::FailedPreconditionError(
                        "nothing was restored, because the data has ordinary and whole databases, "
                        "and a standalone node takes only one kind"),
                    "Add --only ordinary or --only whole.");
}

absl::Status Restorer::CheckValue(const SavedKeys::Key& key, const Place& place) {
  if (const std::string_view body = OpaqueBodyOf(key.entry); !body.empty()) {
    module_types_.insert(TypeAtStartOf(body));
  }
  // A whole database may not exist yet, so the owner of a hash slot answers for it.
  const absl::Status fits = CheckValueSize(target_.writer(), place.database, key.entry);
  if (fits.ok()) return absl::OkStatus();
  return CausedBy(fits,
                  {fits.code(), absl::StrCat("nothing was restored, because ", fits.message())});
}

absl::Status Restorer::CheckKeys(KeyBatches::GoOn go_on) {
  KeyBatches lookups(target_.writer(), WriteAction::kLookUp, 0, go_on);
  bool has_ordinary = false;
  bool has_whole = false;
  absl::Status status = keys_.ForEach([&](const SavedKeys::Key& key) {
    const std::optional<Place> place = PlaceOf(key);
    ++(place.has_value() ? report_.restored : report_.other_databases);
    if (!place.has_value()) return absl::OkStatus();
    (key.whole == nullptr ? has_ordinary : has_whole) = true;
    if (absl::Status checked = CheckValue(key, *place); !checked.ok()) return checked;
    absl::Status added = lookups.SwitchTo(place->writer);
    const absl::StatusOr<bool> may_exist = added.ok() ? MayExist(key, *place) : added;
    if (!may_exist.ok()) return may_exist.status();
    Arrival* const arrival = ArrivalOf(key);
    if (arrival != nullptr) arrival->Add(PoolOfEntry(key.entry));
    if (*may_exist && (!options_.replace || options_.dry_run || arrival != nullptr))
      return lookups.LookUp(place->database, key.entry, key.hash_slot, arrival);
    return report_.restored % KeyBatches::kKeysMax == 0 ? lookups.Flush() : absl::OkStatus();
  });
  if (status.ok()) status = lookups.Flush();
  report_.expired = keys_.expired();
  report_.existing = lookups.existing();
  if (!status.ok() || options_.replace || report_.existing == 0) return status;
  const char* const advice =
      options_.choice.database.has_value() && has_ordinary && has_whole
          ? "--database selects both a whole database and the keys of all hash slots. Add --only "
            "whole or --only ordinary. With --replace alone, both are overwritten."
          : "Add --replace to overwrite them, or choose other keys with --match.";
  return WithAdvice(absl::FailedPreconditionError(absl::StrCat(
                        "nothing was restored, because ", target_.cluster().name, " has ",
                        report_.existing, " of the ", Counted(report_.restored, "key"),
                        " already, such as ", node::ShownKey(lookups.first_existing()))),
                    advice);
}

absl::Status Restorer::PlanTheRest() {
  const KeyChoice& choice = options_.choice;
  libraries_ = keys_.ChosenLibraries();
  if (target_.takes_whole_databases()) {
    databases_ = keys_.ChosenDatabases();
    for (const slots::WholeDatabase& database : databases_) {
      if (!target_.HasDatabase(database.name)) ++report_.new_databases;
    }
    for (const slots::UserNamespace& one : record_.namespaces) {
      const auto is_theirs = [&](const slots::WholeDatabase& database) {
        return database.name.user == one.user;
      };
      if (!choice.is_partial() || std::ranges::any_of(databases_, is_theirs))
        namespaces_.push_back(one);
    }
  } else {
    std::erase_if(libraries_,
                  [](const auto& one) { return !slots::LibraryPrefixOf(one.first).empty(); });
  }
  report_.libraries = libraries_.size();
  if (choice.is_partial()) return absl::OkStatus();
  if (!options_.without_module_data) {
    absl::StatusOr<std::vector<ModuleDelivery>> deliveries =
        PlanModuleRecords(keys_, target_, &report_.warnings);
    if (!deliveries.ok()) return deliveries.status();
    module_records_ = *std::move(deliveries);
  }
  if (options_.without_config || record_ == backup::ClusterRecord{.indexes = record_.indexes})
    return absl::OkStatus();
  if (!target_.layout().has_value()) {
    report_.warnings.push_back(
        absl::StrCat("Users and settings are left out. ", target_.why_no_layout().message()));
    return absl::OkStatus();
  }
  absl::StatusOr<ConfigPlan> config = PlanConfig(record_, options_.replace, target_);
  if (!config.ok()) return config.status();
  config_ = *std::move(config);
  report_.users = config_.changes.users.size();
  for (const auto& [name, value] : config_.changes.settings) report_.settings.push_back(name);
  report_.required_modules = PlanRequirements(record_.required_modules, target_, &report_.warnings);
  report_.kept = config_.kept;
  return absl::OkStatus();
}

absl::Status Restorer::Check(KeyBatches::GoOn go_on) {
  absl::Status status = ChooseKind();
  if (status.ok()) status = CheckKeys(go_on);
  if (status.ok()) status = CheckModuleTypes(module_types_, target_);
  if (status.ok()) status = CheckEvictions();
  if (status.ok()) status = PlanTheRest();
  const bool in_use = std::ranges::any_of(has_keys_, [](const auto& one) { return one.second; });
  if (!status.ok() || module_records_.empty() || options_.replace || !in_use) return status;
  return WithAdvice(absl::FailedPreconditionError(absl::StrCat(
                        "nothing was restored, because ", target_.cluster().name,
                        " is in use, and a module's saved data would overwrite its own")),
                    "Add --replace or --without-module-data.");
}

void Restorer::WarnOfEvictions(const std::map<std::string, uint64_t>& before) {
  for (const auto& [primary, now] : target_.CountEvictions()) {
    const auto then = before.find(primary);
    if (then == before.end() || now <= then->second) continue;
    evicted_ += now - then->second;
    report_.warnings.push_back(absl::StrCat(primary, " has reached its memory limit, and evicted ",
                                            Counted(now - then->second, "key"),
                                            " meanwhile. Restored keys may be among them."));
  }
}

void Restorer::WarnOfReplicas(const std::set<int>& databases) {
  const ClusterWriter::Environment& cluster = target_.cluster();
  // The member that the user has named may have failed meanwhile.
  for (const HostPort& primary : target_.writer().Primaries().value_or(std::vector<HostPort>())) {
    const absl::StatusOr<CopySide> destination = CopySide::Open(primary, cluster.open);
    if (!destination.ok()) continue;
    std::ranges::move(AwaitReplicas(*destination, databases, {cluster.now, cluster.sleep}),
                      std::back_inserter(report_.warnings));
    return;
  }
}

absl::Status Restorer::WriteKeys(KeyBatches::GoOn go_on) {
  KeyBatches batches(target_.writer(), options_.replace ? WriteAction::kReplace : WriteAction::kAdd,
                     report_.restored, go_on);
  batches.set_sends_text();
  const std::map<std::string, uint64_t> evicted = target_.CountEvictions();
  std::set<int> databases;
  absl::Status status = keys_.ForEach([&](const SavedKeys::Key& key) {
    const std::optional<Place> place = PlaceOf(key);
    if (!place.has_value()) return absl::OkStatus();
    databases.insert(place->database);
    const absl::Status switched = batches.SwitchTo(place->writer);
    return switched.ok() ? batches.Add(place->database, key.entry, key.hash_slot) : switched;
  });
  if (status.ok()) status = batches.Flush();
  report_.existing = batches.existing();
  report_.restored -= report_.existing;
  if (status.ok()) WarnOfEvictions(evicted);
  if (status.ok()) WarnOfReplicas(databases);
  return status;
}

// A restore goes on without its event, which an older member cannot record.
void AnnounceOverwriting(RestoreTarget& target) {
  wire::AnnounceRestoreRequest request;
  request.set_replace(true);
  if (const absl::StatusOr<AdminClient*> admin = target.Admin(); admin.ok())
    (*admin)->Call<wire::AnnounceRestoreReply>(request).IgnoreError();
}

void Restorer::CreateIndexes() {
  const IndexCopyOptions options{
      .replace = options_.replace, .dry_run = options_.dry_run, .may_keep = true};
  IndexReport indexes;
  for (const auto& [index, whole] : keys_.ChosenIndexes()) {
    if (whole == nullptr || !target_.takes_whole_databases()) {
      if (IsOnPort(whole)) CopyIndex(index, target_.cluster(), options, &indexes);
    } else if (options.dry_run && !target_.HasDatabase(whole->name)) {
      ++report_.indexes;
    } else {
      CopyIndex({0, index.record}, target_.EnvironmentOf(whole->name), options, &indexes);
    }
  }
  report_.indexes += indexes.created.size();
  report_.index_failures = std::move(indexes.failures);
  std::ranges::move(indexes.warnings, std::back_inserter(report_.warnings));
  for (const SavedKeys::File& file : keys_.files())
    std::ranges::copy(file.notes.index_warnings, std::back_inserter(report_.warnings));
}

absl::Status Restorer::Write(KeyBatches::GoOn go_on) {
  if (options_.replace && target_.clustered()) AnnounceOverwriting(target_);
  absl::Status status = LoadLibraries(libraries_, options_.replace, target_);
  if (status.ok()) status = CreateDatabases(databases_, namespaces_, target_);
  if (status.ok()) status = DeliverModuleRecords(module_records_, Part::kBeforeKeys, target_);
  if (status.ok()) status = WriteKeys(go_on);
  if (status.ok()) status = DeliverModuleRecords(module_records_, Part::kAfterKeys, target_);
  if (!status.ok()) return status;
  CreateIndexes();
  auto& settings = config_.changes.settings;
  std::ranges::move(DropEvictingSettings(target_, &settings), std::back_inserter(report_.warnings));
  std::erase_if(report_.settings,
                [&](const std::string& name) { return !settings.contains(name); });
  status = ApplyRequirements(report_.required_modules, target_);
  status.Update(ApplyConfig(config_.changes, target_, &report_.warnings));
  if (status.ok())
    return room_.CheckOutcome(report_.restored, options_.accept_data_loss ? 0 : evicted_);
  constexpr char kPartly[] = "the keys are restored, but not all users and settings: ";
  return CausedBy(status, absl::FailedPreconditionError(absl::StrCat(kPartly, status.message())));
}

}  // namespace

absl::StatusOr<RestoreReport> Restore(const SavedData& data, const RestoreOptions& options,
                                      const RestoreTarget::Environment& environment,
                                      KeyBatches::GoOn go_on) {
  absl::StatusOr<SavedKeys> keys =
      SavedKeys::Open(data, options.choice, absl::ToUnixMillis(environment.cluster.now()));
  if (!keys.ok()) return keys.status();
  RestoreTarget target(environment);
  if (absl::Status inspected = target.Inspect(); !inspected.ok()) return inspected;
  Restorer restorer(*keys, data.record, options, target);
  absl::Status status = restorer.Check(go_on);
  if (status.ok() && !options.dry_run) status = restorer.Write(go_on);
  if (!status.ok()) return status;
  if (options.dry_run) restorer.CreateIndexes();
  return restorer.report();
}

}  // namespace slotmesh::admin
