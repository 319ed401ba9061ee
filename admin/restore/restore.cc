#include "admin/restore/restore.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/import/destination_capacity.h"
#include "admin/import/index_copy.h"
#include "admin/resp/cause.h"
#include "admin/restore/index_estimate.h"
#include "admin/restore/opaque_modules.h"
#include "admin/restore/restore_config.h"
#include "admin/restore/restore_modules.h"
#include "admin/session/advice.h"
#include "node/persist/rdb_file_reader.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

absl::Status RefuseRestore(const std::string& why, const std::string& advice) {
  return WithAdvice(absl::FailedPreconditionError("nothing was restored, because " + why), advice);
}

class Restorer {
 public:
  // Borrows all.
  Restorer(SavedKeys& keys, const backup::ClusterRecord& record, const RestoreOptions& options,
           RestoreTarget& target)
      : keys_(keys), record_(record), options_(options), target_(target) {}

  // The first pass. It changes nothing on the target.
  absl::Status Check(KeyBatches::OnProgress go_on);
  // REQUIRES: Check() has succeeded.
  absl::Status Write(KeyBatches::OnProgress go_on);
  // Takes the place of Write(), and only completes the report.
  void FinishDryRun();

  const RestoreReport& report() const { return report_; }

 private:
  using Part = node::ModuleValues::Part;

  // Where a key goes.
  struct Place {
    KeySink& sink;
    int database = 0;
  };

  // True if this saved database, null for an ordinary one, keeps its number on the target's port.
  bool IsOnPort(const slots::WholeDatabase* whole) const;
  // Absent if the target's port lacks that kind of database.
  std::optional<Place> PlaceOf(const SavedKeys::Key& key);
  // False if the key's database is empty on the target. Asks once for each database.
  absl::StatusOr<bool> MayExist(const SavedKeys::Key& key, const Place& place);
  // As DestinationCapacity::ArrivalAt(). Also null if the restore needs no forecast.
  Arrival* ArrivalOf(const SavedKeys::Key& key);
  Arrival* ArrivalOfDatabase(slots::WholeDatabase saved, const Layout& layout);
  // Covers the target's own indexes and the restored ones. Asks once for each database.
  IndexedBytes MeasureInIndexes(const SavedKeys::Key& key);

  // True if a single port shows the login other databases than the chosen ones.
  bool ChangesOwner() const;
  // True if a database that gets keys has some already. REQUIRES: the first pass has seen all keys.
  bool IsInUse() const;

  absl::Status ChooseKindOfDatabase();
  absl::Status CheckOwner();
  absl::Status CheckValue(const SavedKeys::Key& key, const Place& place);
  absl::Status CheckKeys(KeyBatches::OnProgress go_on);
  absl::Status CheckEvictions();
  void PlanDatabases();
  absl::Status PlanLibraries();
  absl::Status PlanUsersAndSettings();

  void CreateIndexes();  // In a dry run, it only reports.
  absl::Status WriteKeys(KeyBatches::OnProgress go_on);
  absl::Status WriteUsersAndSettings();
  void WarnOfEvictions(const std::map<std::string, uint64_t>& before);
  void AddWarnings(std::vector<std::string> warnings) {
    std::ranges::move(warnings, std::back_inserter(report_.warnings));
  }

  SavedKeys& keys_;
  const backup::ClusterRecord& record_;
  const RestoreOptions& options_;
  RestoreTarget& target_;
  bool serves_one_user_ = false;  // Whole databases become the target's numbered ones.

  // For the target's databases that get keys. A whole one has its saved slot as its index.
  std::map<int, bool> has_keys_;
  DestinationCapacity capacity_ = target_.ReadCapacity();
  std::map<const slots::WholeDatabase*, Arrival*> whole_arrivals_;
  const std::vector<SavedKeys::Index> indexes_ = keys_.ChosenIndexes();
  IndexEstimate index_estimate_{options_.replace};  // It numbers the databases as has_keys_ does.
  std::set<std::string> module_types_;

  // The plan, which Check() makes for Write().
  std::vector<ModuleDelivery> module_records_;
  std::vector<SavedDatabase> databases_;
  std::vector<slots::UserNamespace> namespaces_;
  LibraryTexts libraries_;
  ConfigPlan config_;

  uint64_t evicted_ = 0;
  RestoreReport report_;
};

// --- Where the keys go. ---

bool Restorer::IsOnPort(const slots::WholeDatabase* whole) const {
  if (!serves_one_user_) return whole == nullptr;
  return whole != nullptr && whole->name.user == options_.choice.user;
}

bool Restorer::ChangesOwner() const {
  const std::optional<std::string>& login = target_.login();
  if (!login.has_value()) return false;
  if (!options_.choice.user.empty()) return options_.choice.user != *login;
  return std::ranges::contains(keys_.namespaces(), *login, &slots::UserNamespace::user);
}

bool Restorer::IsInUse() const {
  return std::ranges::any_of(has_keys_, [](const auto& one) { return one.second; });
}

std::optional<Restorer::Place> Restorer::PlaceOf(const SavedKeys::Key& key) {
  if (key.whole != nullptr && target_.takes_whole_databases())
    return Place{target_.SinkOf(key.whole->name), 0};
  if (!IsOnPort(key.whole)) return std::nullopt;
  return Place{target_.port(), key.database};
}

absl::StatusOr<bool> Restorer::MayExist(const SavedKeys::Key& key, const Place& place) {
  const auto [known, is_new] =
      has_keys_.try_emplace(key.whole != nullptr ? key.whole->slot : key.database, false);
  if (!is_new) return known->second;
  // Only Write() creates a missing database, so nobody could answer for it yet.
  if (key.whole != nullptr && target_.clustered() && !target_.HasDatabase(key.whole->name))
    return false;
  ASSIGN_OR_RETURN(const bool empty, place.sink.IsEmpty(place.database));
  known->second = !empty;
  return known->second;
}

Arrival* Restorer::ArrivalOf(const SavedKeys::Key& key) {
  // A dry run forecasts even evictions that the user accepts, to show them.
  if (options_.accept_data_loss && !options_.dry_run) return nullptr;
  if (key.whole == nullptr || !target_.takes_whole_databases())
    return capacity_.ArrivalAt(key.database, key.hash_slot.value_or(0));
  const auto [known, is_new] = whole_arrivals_.try_emplace(key.whole);
  if (is_new) known->second = ArrivalOfDatabase(*key.whole, *target_.layout());
  return known->second;
}

Arrival* Restorer::ArrivalOfDatabase(slots::WholeDatabase saved, const Layout& layout) {
  const auto present = std::ranges::find(layout.databases, saved.name, &slots::WholeDatabase::name);
  std::optional<HostPort> owner;
  if (present != layout.databases.end()) {
    saved.limit = present->limit;  // A database that exists keeps its own limit.
    for (const backup::ShardLayout& shard : layout.shards) {
      if (shard.slots.Contains(present->slot)) owner = shard.primary;
    }
  } else if (layout.shards.size() == 1) {
    // The cluster chooses the owner of a new database, so it is known only if there is no choice.
    owner = layout.shards.front().primary;
  }
  return capacity_.ArrivalAt(saved, owner);
}

IndexedBytes Restorer::MeasureInIndexes(const SavedKeys::Key& key) {
  const int database = key.whole != nullptr ? key.whole->slot : key.database;
  if (!index_estimate_.HasDatabase(database)) {
    std::vector<node::IndexRecord> restored;
    for (const auto& [index, whole] : indexes_) {
      if ((whole != nullptr ? whole->slot : index.database) == database)
        restored.push_back(index.record);
    }
    std::vector<node::IndexRecord> existing;
    if (key.whole == nullptr || !target_.takes_whole_databases()) {
      existing = target_.IndexesOf(key.database, nullptr);
    } else if (target_.HasDatabase(key.whole->name)) {
      existing = target_.IndexesOf(0, &key.whole->name);
    }
    index_estimate_.AddDatabase(database, existing, restored);
  }
  return index_estimate_.Measure(database, key.entry);
}

// --- The first pass. ---

absl::Status Restorer::Check(KeyBatches::OnProgress go_on) {
  RETURN_IF_ERROR(ChooseKindOfDatabase());
  // All later steps use what this pass over the keys has found.
  RETURN_IF_ERROR(CheckKeys(go_on));
  for (const SavedKeys::File& file : keys_.files()) AddWarnings(file.notes.warnings);
  RETURN_IF_ERROR(CheckModuleTypes(module_types_, target_));
  RETURN_IF_ERROR(CheckEvictions());
  if (target_.takes_whole_databases()) PlanDatabases();
  RETURN_IF_ERROR(PlanLibraries());
  // A user who asks for some keys does not expect a change of the whole cluster.
  if (options_.choice.is_partial()) return absl::OkStatus();
  if (!options_.without_module_data) {
    ASSIGN_OR_RETURN(module_records_, PlanModuleRecords(keys_, target_, &report_.warnings));
  }
  RETURN_IF_ERROR(PlanUsersAndSettings());
  // The tool cannot ask whether a module has data of its own. It assumes so if there are keys.
  if (module_records_.empty() || options_.replace || !IsInUse()) return absl::OkStatus();
  return RefuseRestore(
      target_.name() + " is in use, and a module's saved data would overwrite its own",
      "Add --replace or --without-module-data.");
}

// A target without hash slots has only one set of numbered databases. It would mix the ordinary
// database 0 with the whole database 0.
absl::Status Restorer::ChooseKindOfDatabase() {
  if (target_.clustered() || !keys_.HasChosenDatabase()) return absl::OkStatus();
  bool has_ordinary = false;
  RETURN_IF_ERROR(keys_.ForEach([&](const SavedKeys::Key& key) {
    if (key.whole == nullptr) {
      has_ordinary = true;
    } else if (key.whole->name.user == options_.choice.user) {
      serves_one_user_ = true;
    }
    return absl::OkStatus();
  }));
  // A single port serves whole databases, so only a standalone node leaves a choice.
  const bool standalone = target_.layout().ok();
  if (!standalone || !has_ordinary || !serves_one_user_) return absl::OkStatus();
  return RefuseRestore(
      "the data has ordinary and whole databases, and a standalone node takes only one kind",
      "Add --only ordinary or --only whole.");
}

// Empty databases may take another user's keys, which is how one copies an application's data.
absl::Status Restorer::CheckOwner() {
  if (!ChangesOwner()) return absl::OkStatus();
  const std::string& owner = options_.choice.user;
  const std::string change = absl::StrCat(
      "the single port puts ",
      owner.empty() ? "the shared keys" : absl::StrCat("the keys of user '", owner, "'"),
      " into the databases that user '", target_.login().value_or(""), "' sees");
  const std::string advice =
      owner.empty() ? "Select that user's own keys with --database-user."
                    : "To restore that user's own databases, name an ordinary port, or log in as "
                      "that user.";
  if (IsInUse()) return RefuseRestore(change + ", and those are in use", advice);
  report_.warnings.push_back(absl::StrCat("Warning: ", change, ". ", advice));
  return absl::OkStatus();
}

absl::Status Restorer::CheckValue(const SavedKeys::Key& key, const Place& place) {
  if (const std::string_view body = OpaqueBodyOf(key.entry); !body.empty()) {
    module_types_.insert(TypeAtStartOf(body));
  }
  // A whole database may not exist yet, so the owner of a hash slot answers for it.
  const absl::Status fits = target_.port().CheckValueSize(place.database, key.entry);
  if (fits.ok()) return absl::OkStatus();
  return CausedBy(fits,
                  {fits.code(), absl::StrCat("nothing was restored, because ", fits.message())});
}

absl::Status Restorer::CheckKeys(KeyBatches::OnProgress go_on) {
  KeyBatches lookups(target_.port(), WriteAction::kLookUp, 0, go_on);
  bool has_ordinary = false;
  bool has_whole = false;
  RETURN_IF_ERROR(keys_.ForEach([&](const SavedKeys::Key& key) -> absl::Status {
    const std::optional<Place> place = PlaceOf(key);
    if (!place.has_value()) {
      ++report_.other_databases;
      return absl::OkStatus();
    }
    ++report_.restored;
    has_ordinary |= key.whole == nullptr;
    has_whole |= key.whole != nullptr;
    RETURN_IF_ERROR(CheckValue(key, *place));
    RETURN_IF_ERROR(lookups.SwitchTo(place->sink));
    ASSIGN_OR_RETURN(const bool may_exist, MayExist(key, *place));
    Arrival* const arrival = ArrivalOf(key);
    const IndexedBytes indexed = arrival != nullptr ? MeasureInIndexes(key) : IndexedBytes();
    if (arrival != nullptr) arrival->Add(PoolOfEntry(key.entry, indexed.all));
    // A look-up costs a request. Only the refusal below, a dry run's count and the forecast use it.
    const bool needs_answer = !options_.replace || options_.dry_run || arrival != nullptr;
    if (may_exist && needs_answer)
      return lookups.LookUp(place->database, key.entry, key.hash_slot, arrival,
                            indexed.in_existing);
    // Without look-ups no batch fills, so this flush is what notices an interruption.
    return report_.restored % KeyBatches::kKeysMax == 0 ? lookups.Flush() : absl::OkStatus();
  }));
  RETURN_IF_ERROR(lookups.Flush());
  RETURN_IF_ERROR(CheckOwner());
  report_.expired = keys_.expired();
  report_.existing = lookups.existing();
  // A user who means one database must not be advised to overwrite both of that number.
  const bool is_ambiguous = options_.choice.database.has_value() && has_ordinary && has_whole;
  if (is_ambiguous && options_.replace) {
    report_.warnings.emplace_back(
        "Warning: --database selects both a whole database and the keys of all hash slots. "
        "--only whole or --only ordinary selects one kind.");
  }
  if (options_.replace || options_.keep_existing || report_.existing == 0) return absl::OkStatus();
  return RefuseRestore(
      absl::StrCat(target_.name(), " has ", report_.existing, " of the ",
                   Counted(report_.restored, "key"), " already, such as ",
                   node::ShownKey(lookups.first_existing())),
      is_ambiguous
          ? "--database selects both a whole database and the keys of all hash slots. Add --only "
            "whole or --only ordinary. With --replace alone, both are overwritten."
          : "Add --replace to overwrite them, or --keep-existing to restore only the others.");
}

absl::Status Restorer::CheckEvictions() {
  const std::string evicted = capacity_.Forecast();
  if (!options_.accept_data_loss) return RefuseEvictions(evicted);
  if (!evicted.empty()) report_.warnings.push_back(absl::StrCat("Warning: ", evicted, "."));
  return absl::OkStatus();
}

void Restorer::PlanDatabases() {
  databases_ = keys_.ChosenDatabases();
  std::set<std::string> owners;  // On the target. The shared databases have an empty one.
  for (const slots::WholeDatabase& one : target_.layout()->databases) owners.insert(one.name.user);
  const bool has_shared = owners.contains("");
  for (const slots::WholeDatabase& database : databases_) {
    if (!target_.HasDatabase(database.name)) ++report_.new_databases;
    if (!owners.insert(database.name.user).second || !has_shared) continue;
    report_.warnings.push_back(absl::StrCat("Warning: with a database of its own, user '",
                                            database.name.user,
                                            "' does not see the shared databases."));
  }
  // Even a partial restore needs the namespace of a database's user, which says if it is isolated.
  for (const slots::UserNamespace& one : record_.namespaces) {
    const auto is_theirs = [&](const slots::WholeDatabase& database) {
      return database.name.user == one.user;
    };
    if (!options_.choice.is_partial() || std::ranges::any_of(databases_, is_theirs))
      namespaces_.push_back(one);
  }
}

absl::Status Restorer::PlanLibraries() {
  libraries_ = keys_.ChosenLibraries();
  if (!target_.takes_whole_databases()) {
    // This target has one set of libraries. It gets those that belong to its keys.
    const std::string prefix = slots::LibraryPrefixFor(options_.choice.user);
    for (const auto& [name, code] : std::exchange(libraries_, {})) {
      if (slots::LibraryPrefixOf(name) == prefix)
        libraries_.emplace(name.substr(prefix.size()), slots::SplitPrefix(code).text);
    }
  }
  // A single port does not say if its login is isolated, so a tenant's code could reach all users.
  const bool may_stray = target_.login().has_value() && !options_.choice.user.empty();
  if (!libraries_.empty() && (may_stray || ChangesOwner())) {
    libraries_.clear();
    report_.warnings.emplace_back(
        "Function libraries are left out. To restore them, name an ordinary port.");
  }
  report_.libraries = libraries_.size();
  if (options_.replace) return absl::OkStatus();
  absl::Status fits = CheckLibraries(libraries_, target_);
  if (!absl::IsFailedPrecondition(fits)) return fits;
  return WithAdvice(std::move(fits), "To restore only keys, add --match '*'.");
}

absl::Status Restorer::PlanUsersAndSettings() {
  const bool has_only_indexes = record_ == backup::ClusterRecord{.indexes = record_.indexes};
  if (options_.without_config || has_only_indexes) return absl::OkStatus();
  if (!target_.layout().ok()) {
    report_.warnings.push_back(
        absl::StrCat("Users and settings are left out. ", target_.layout().status().message()));
    return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(config_, PlanConfig(record_, options_.replace, target_));
  report_.users = config_.changes.users.size();
  // A user that returns without its databases must not see the shared ones instead.
  for (const slots::UserNamespace& one : keys_.namespaces()) {
    if (target_.takes_whole_databases() && config_.changes.users.contains(one.user) &&
        !std::ranges::contains(namespaces_, one))
      namespaces_.push_back(one);
  }
  for (const auto& [name, value] : config_.changes.settings) report_.settings.push_back(name);
  report_.required_modules = PlanRequirements(record_.required_modules, target_, &report_.warnings);
  report_.kept = config_.kept;
  return absl::OkStatus();
}

// --- The second pass. ---

// Adds an event to the cluster's log. An older member cannot record it, which stops no restore.
void AnnounceOverwriting(RestoreTarget& target) {
  wire::AnnounceRestoreRequest request;
  request.set_replace(true);
  if (const absl::StatusOr<AdminClient*> admin = target.Admin(); admin.ok())
    (*admin)->Call<wire::AnnounceRestoreReply>(request).IgnoreError();
}

absl::Status Restorer::Write(KeyBatches::OnProgress go_on) {
  if (options_.replace && target_.clustered()) AnnounceOverwriting(target_);
  // Libraries come first, so that a refused one leaves the target without restored keys.
  RETURN_IF_ERROR(LoadLibraries(libraries_, options_.replace, target_));
  RETURN_IF_ERROR(CreateDatabases(databases_, namespaces_, target_));
  // The target then indexes each key as it arrives, so the evictions and the OOM errors that the
  // indexes cause happen while the restore still notices them.
  CreateIndexes();
  // A module gets its records and keys in the order in which it would read them from an RDB file.
  RETURN_IF_ERROR(DeliverModuleRecords(module_records_, Part::kBeforeKeys, target_));
  RETURN_IF_ERROR(WriteKeys(go_on));
  RETURN_IF_ERROR(DeliverModuleRecords(module_records_, Part::kAfterKeys, target_));
  // These come last, because they may end the tool's login, or make the target refuse writes.
  RETURN_IF_ERROR(WriteUsersAndSettings());
  return capacity_.CheckOutcome(report_.restored, options_.accept_data_loss ? 0 : evicted_);
}

void Restorer::FinishDryRun() {
  CreateIndexes();
  if (options_.keep_existing) report_.restored -= report_.existing;
}

absl::Status Restorer::WriteKeys(KeyBatches::OnProgress go_on) {
  // kAdd also leaves alone a key that a client has created since the first pass.
  KeyBatches batches(target_.port(), options_.replace ? WriteAction::kReplace : WriteAction::kAdd,
                     report_.restored, go_on);
  batches.set_sends_text();
  const std::map<std::string, uint64_t> evicted_before = target_.CountEvictions();
  std::set<int> databases;
  RETURN_IF_ERROR(keys_.ForEach([&](const SavedKeys::Key& key) -> absl::Status {
    const std::optional<Place> place = PlaceOf(key);
    if (!place.has_value()) return absl::OkStatus();
    databases.insert(place->database);
    RETURN_IF_ERROR(batches.SwitchTo(place->sink));
    return batches.Add(place->database, key.entry, key.hash_slot);
  }));
  RETURN_IF_ERROR(batches.Flush());
  report_.existing = batches.existing();
  report_.restored -= report_.existing;
  WarnOfEvictions(evicted_before);
  AddWarnings(target_.AwaitReplicas(databases));
  return absl::OkStatus();
}

void Restorer::WarnOfEvictions(const std::map<std::string, uint64_t>& before) {
  for (const auto& [primary, now] : target_.CountEvictions()) {
    // A primary that is new or has restarted has no count to compare with.
    const auto then = before.find(primary);
    if (then == before.end() || now <= then->second) continue;
    evicted_ += now - then->second;
    report_.warnings.push_back(absl::StrCat(primary, " has reached its memory limit, and evicted ",
                                            Counted(now - then->second, "key"),
                                            " meanwhile. Restored keys may be among them."));
  }
}

void Restorer::CreateIndexes() {
  const IndexCopyOptions options{
      .replace = options_.replace, .dry_run = options_.dry_run, .may_keep = true};
  IndexReport indexes;
  for (const auto& [index, whole] : indexes_) {
    if (whole == nullptr || !target_.takes_whole_databases()) {
      if (IsOnPort(whole)) target_.CreateIndex(index, nullptr, options, &indexes);
    } else if (options.dry_run && !target_.HasDatabase(whole->name)) {
      ++report_.indexes;  // A dry run has not created the database, so it cannot ask there.
    } else {
      target_.CreateIndex(index, &whole->name, options, &indexes);
    }
  }
  report_.indexes += indexes.created.size();
  report_.index_failures = std::move(indexes.failures);
  AddWarnings(std::move(indexes.warnings));
  for (const SavedKeys::File& file : keys_.files()) AddWarnings(file.notes.index_warnings);
}

absl::Status Restorer::WriteUsersAndSettings() {
  auto& settings = config_.changes.settings;
  AddWarnings(DropEvictingSettings(target_, &settings));
  std::erase_if(report_.settings,
                [&](const std::string& name) { return !settings.contains(name); });
  // The users do not depend on the requirements, so a failure of those does not skip them.
  absl::Status status = ApplyRequirements(report_.required_modules, target_);
  status.Update(ApplyConfig(config_.changes, target_, &report_.warnings));
  if (status.ok()) return status;
  constexpr char kPartly[] = "the keys are restored, but not all users and settings: ";
  return CausedBy(status, absl::FailedPreconditionError(absl::StrCat(kPartly, status.message())));
}

}  // namespace

absl::StatusOr<RestoreReport> Restore(const SavedData& data, const RestoreOptions& options,
                                      RestoreTarget& target, int64_t now_ms,
                                      KeyBatches::OnProgress go_on) {
  ASSIGN_OR_RETURN(SavedKeys keys, SavedKeys::Open(data, options.choice, now_ms));
  RETURN_IF_ERROR(target.Inspect());
  Restorer restorer(keys, data.record, options, target);
  RETURN_IF_ERROR(restorer.Check(go_on));
  if (options.dry_run) {
    restorer.FinishDryRun();
  } else {
    RETURN_IF_ERROR(restorer.Write(go_on));
  }
  return restorer.report();
}

}  // namespace slotmesh::admin
