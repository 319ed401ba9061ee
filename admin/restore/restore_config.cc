#include "admin/restore/restore_config.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/resp/backup_calls.h"
#include "admin/rpc/config_edits.h"
#include "admin/rpc/wire_names.h"
#include "admin/session/advice.h"
#include "admin/view/info_fields.h"
#include "node/cluster/link/library_digest.h"
#include "node/config/config.h"
#include "node/config/directives.h"
#include "node/resp/numbers.h"
#include "slots/base/status_macros.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

using Values = std::map<std::string, std::string>;

// The rules of the server's users, by name. A default user without a password counts as absent,
// because each new server has one. Adds the server's roles to *roles.
absl::StatusOr<Values> AskOwnUsers(const HostPort& member, const RestoreTarget::Connection& ask,
                                   Values* roles) {
  const absl::StatusOr<node::ReplyValue> lines = ask({"ACL", "LIST"});
  RETURN_IF_ERROR(StatusOfReply(member, lines));
  Values users;
  for (const node::ReplyValue& line : lines->elements) {
    // A line is "user NAME RULES" or "role NAME RULES".
    const std::vector<std::string> words = absl::StrSplit(line.text, absl::MaxSplits(' ', 2));
    if (words.size() < 3 || (words[1] == "default" && absl::StrContains(words[2], " nopass ")))
      continue;
    (words[0] == "role" ? *roles : users)[words[1]] = words[2];
  }
  return users;
}

// The server's settings that differ from their defaults.
absl::StatusOr<Values> AskOwnSettings(const HostPort& member,
                                      const RestoreTarget::Connection& ask) {
  const absl::StatusOr<node::ReplyValue> pairs = ask({"CONFIG", "GET", "*"});
  RETURN_IF_ERROR(StatusOfReply(member, pairs));
  const node::Config defaults;
  Values settings;
  for (const auto& [name, value] : ConfigPairs(*pairs)) {
    const node::Directive* const directive = node::FindDirective(name);
    if (directive == nullptr || directive->Get(defaults) != value) settings[name] = value;
  }
  return settings;
}

// Removes the names of `own` from *wanted, and adds those with another value to *kept.
void KeepOwn(const Values& own, const std::string& kind, Values* wanted,
             std::vector<std::string>* kept) {
  for (const auto& [name, value] : own) {
    const auto saved = wanted->extract(name);
    if (!saved.empty() && saved.mapped() != value) kept->push_back(absl::StrCat(kind, " ", name));
  }
}

// Without "reset", a user that exists would keep its own passwords and rights too.
std::vector<std::string> RulesFromScratch(const std::string& rules) {
  return absl::StrSplit("reset " + rules, ' ', absl::SkipEmpty());
}

// A role has no rule "reset". Saved rules always reset the commands.
std::vector<std::string> RoleRulesFromScratch(const std::string& rules) {
  return absl::StrSplit("clearselectors resetkeys resetchannels alldbs " + rules, ' ',
                        absl::SkipEmpty());
}

// One request carries all edits, because any of them may end the tool's login.
absl::Status ApplyToCluster(const backup::ClusterRecord& changes, AdminClient& admin,
                            std::vector<std::string>* warnings) {
  wire::ChangeConfigRequest request;
  for (const auto& [name, value] : changes.settings)
    AddEdit(ConfigEdit::SET_SETTING, name, &request).set_value(value);
  for (const std::string& name : changes.deleted_users)
    AddEdit(ConfigEdit::DELETE_USER, name, &request).set_lenient(true);
  for (const auto& [name, rules] : changes.roles) {
    ConfigEdit& edit = AddEdit(ConfigEdit::SET_ROLE, name, &request);
    for (const std::string& rule : RoleRulesFromScratch(rules)) edit.add_words(rule);
  }
  for (const auto& [name, rules] : changes.users) {
    ConfigEdit& edit = AddEdit(ConfigEdit::SET_USER, name, &request);
    for (const std::string& rule : RulesFromScratch(rules)) edit.add_words(rule);
  }
  for (const std::string& name : changes.deleted_roles)
    AddEdit(ConfigEdit::DELETE_ROLE, name, &request).set_lenient(true);
  ASSIGN_OR_RETURN(const auto reply, admin.Call<wire::ChangeConfigReply>(request));
  std::ranges::move(Shortfalls(reply), std::back_inserter(*warnings));
  // The member warns, for example, of a setting that stops writes for lack of replicas.
  for (const std::string& warning : reply.warnings())
    warnings->emplace_back(absl::StripPrefix(warning, "warning: "));
  return absl::OkStatus();
}

// All commands use one connection, which stays logged in when they change its password.
absl::Status ApplyToServer(const backup::ClusterRecord& changes, RestoreTarget& target) {
  const HostPort& server = target.member();
  ASSIGN_OR_RETURN(const RestoreTarget::Connection ask, target.Connect(server));
  absl::Status first_error;  // One refused setting does not keep out the others, or the users.
  for (const auto& [name, value] : changes.settings)
    first_error.Update(StatusOfReply(server, ask({"CONFIG", "SET", name, value})));
  for (const auto& [name, rules] : changes.roles) {
    std::vector<std::string> words = RoleRulesFromScratch(rules);
    words.insert(words.begin(), {"ACL", "SETROLE", name});
    first_error.Update(StatusOfReply(server, ask(words)));
  }
  for (const auto& [name, rules] : changes.users) {
    std::vector<std::string> words = RulesFromScratch(rules);
    words.insert(words.begin(), {"ACL", "SETUSER", name});
    first_error.Update(StatusOfReply(server, ask(words)));
  }
  return first_error;
}

// OK if each primary holds at most `limit`, or at most its own limit if that is absent.
absl::Status CheckMemoryHeld(RestoreTarget& target, std::optional<uint64_t> limit) {
  ASSIGN_OR_RETURN(const std::vector<HostPort> primaries, target.Primaries());
  for (const auto& [primary, status, info] : target.AskEach(primaries, {"INFO", "memory"})) {
    RETURN_IF_ERROR(status);
    const InfoFields fields = ParseInfoFields(info.text);
    const uint64_t used = InfoNumber(fields, "used_memory");
    const uint64_t held = used - std::min(used, InfoNumber(fields, "mem_not_counted_for_evict"));
    const uint64_t allowed = limit.value_or(InfoNumber(fields, "maxmemory"));
    if (allowed > 0 && held > allowed)
      return absl::OutOfRangeError(absl::StrCat(ToText(primary), " holds ", held, " bytes"));
  }
  return absl::OkStatus();
}

// Returns the id of its shard's primary. `on` is such an id, or empty for any shard.
absl::StatusOr<std::string> CreateOneDatabase(const slots::DatabaseName& name,
                                              const slots::DatabaseLimit& limit, bool isolated,
                                              const std::string& on, RestoreTarget& target) {
  ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
  wire::CreateDatabaseRequest request;
  *request.mutable_name() = ToWire(name);
  request.set_maxmemory(limit.maxmemory);
  request.set_policy(limit.policy);
  request.set_isolated(isolated);
  request.set_on(on);
  ASSIGN_OR_RETURN(const auto reply, admin->Call<wire::CreateDatabaseReply>(request));
  return reply.database().node();
}

// A namespace begins with a user's first database, and outlasts it.
absl::Status CreateEmptyNamespace(const slots::UserNamespace& wanted, RestoreTarget& target) {
  const slots::DatabaseName name{wanted.user, 0};
  RETURN_IF_ERROR(CreateOneDatabase(name, wanted.limit, wanted.isolated, "", target).status());
  ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
  wire::DeleteDatabaseRequest request;
  *request.mutable_name() = ToWire(name);
  return admin->Call<wire::DeleteDatabaseReply>(request).status();
}

// Returns the shared libraries, and those of tenants.
std::pair<LibraryTexts, LibraryTexts> SplitByTenancy(const LibraryTexts& libraries) {
  LibraryTexts shared;
  LibraryTexts of_tenants;
  for (const auto& library : libraries)
    (slots::LibraryPrefixOf(library.first).empty() ? shared : of_tenants).insert(library);
  return {std::move(shared), std::move(of_tenants)};
}

// Removes from *libraries those that the cluster has already. Fails if it has another text.
absl::Status DropPresentLibraries(AdminClient& admin, const std::string& target,
                                  LibraryTexts* libraries) {
  ASSIGN_OR_RETURN(const auto held, admin.Call<wire::LibrariesReply>(wire::LibrariesRequest()));
  for (const wire::Library& library : held.libraries()) {
    const auto saved = libraries->extract(library.name());
    // With `cluster-functions no`, only the member's own text has a digest.
    const std::string& digest = held.clustered() ? library.digest() : library.here();
    if (saved.empty() || digest == node::LibraryDigestOf(saved.mapped()).ToHex()) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(target, " has a different function library '", library.name(),
                     "' already: with --replace it gets the saved code"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ConfigPlan> PlanConfig(const backup::ClusterRecord& saved, bool replace,
                                      RestoreTarget& target) {
  ConfigPlan plan{{saved.users, saved.deleted_users, saved.settings}};
  plan.changes.roles = saved.roles;
  if (replace && target.clustered()) plan.changes.deleted_roles = saved.deleted_roles;
  if (!target.clustered()) {
    // A standalone node has no use for the first kind, and CONFIG SET refuses the second.
    std::erase_if(plan.changes.settings, [](const auto& setting) {
      const node::Directive* const directive = node::FindDirective(setting.first);
      return setting.first.starts_with("cluster-") ||
             (directive != nullptr && directive->Has(node::kImmutable));
    });
  }
  // Only a cluster records deletions, and without `replace` the target loses nothing of its own.
  if (!replace || !target.clustered()) plan.changes.deleted_users.clear();
  if (replace || plan.changes == backup::ClusterRecord()) return plan;
  ASSIGN_OR_RETURN(const RestoreTarget::Connection ask, target.Connect(target.member()));
  Values roles;
  const absl::StatusOr<Values> users = AskOwnUsers(target.member(), ask, &roles);
  // `settings` takes the error of either request.
  absl::StatusOr<Values> settings = users.ok() ? Values() : users;
  if (users.ok() && !plan.changes.settings.empty()) settings = AskOwnSettings(target.member(), ask);
  if (absl::IsUnimplemented(settings.status())) {
    return WithAdvice(settings.status(),
                      "The restore reads the destination's own users and settings with it. Add "
                      "--without-config, or for a cluster --replace.");
  }
  RETURN_IF_ERROR(settings.status());
  // The saved passwords of clients and replicas do not fit a default user that stays.
  for (const auto& [name, value] : saved.settings) {
    const node::Directive* const directive = node::FindDirective(name);
    if (users->contains("default") && directive != nullptr && directive->Has(node::kSensitive))
      settings->emplace(name, "");
  }
  KeepOwn(*users, "user", &plan.changes.users, &plan.kept);
  KeepOwn(roles, "role", &plan.changes.roles, &plan.kept);
  KeepOwn(*settings, "setting", &plan.changes.settings, &plan.kept);
  return plan;
}

std::vector<std::string> DropEvictingSettings(RestoreTarget& target,
                                              std::map<std::string, std::string>* settings) {
  std::vector<std::string> warnings;
  const auto keep_if_safe = [&](const std::string& name, std::optional<uint64_t> limit) {
    // A maxmemory of 0 is no limit.
    const absl::Status safe = limit == 0 ? absl::OkStatus() : CheckMemoryHeld(target, limit);
    if (safe.ok()) return;
    warnings.push_back(absl::StrCat("The saved setting ", name, " ", settings->at(name),
                                    " is left out, because the restored keys may not fit: ",
                                    safe.message(), ". Set a value that suits the destination."));
    settings->erase(name);
  };
  if (settings->contains("maxmemory"))
    keep_if_safe("maxmemory", node::ParseMemory(settings->at("maxmemory")));
  // If the target's own limit stays, a new policy would begin to evict what is above it.
  if (!settings->contains("maxmemory") && settings->contains("maxmemory-policy"))
    keep_if_safe("maxmemory-policy", std::nullopt);
  return warnings;
}

absl::Status ApplyConfig(const backup::ClusterRecord& changes, RestoreTarget& target,
                         std::vector<std::string>* warnings) {
  if (changes == backup::ClusterRecord()) return absl::OkStatus();
  if (!target.clustered()) return ApplyToServer(changes, target);
  ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
  return ApplyToCluster(changes, *admin, warnings);
}

absl::Status CreateDatabases(const std::vector<SavedDatabase>& databases,
                             const std::vector<slots::UserNamespace>& namespaces,
                             RestoreTarget& target) {
  std::map<std::pair<std::string, size_t>, std::string> nodes;  // By user and file.
  for (const SavedDatabase& database : databases) {
    if (target.HasDatabase(database.name)) continue;
    const auto owner =
        std::ranges::find(namespaces, database.name.user, &slots::UserNamespace::user);
    const bool isolated = owner != namespaces.end() && owner->isolated;
    std::string& on = nodes[{database.name.user, database.file}];
    ASSIGN_OR_RETURN(on, CreateOneDatabase(database.name, database.limit, isolated, on, target));
  }
  for (const slots::UserNamespace& wanted : namespaces) {
    const auto is_theirs = [&](const slots::WholeDatabase& one) {
      return one.name.user == wanted.user;
    };
    // A user with a database has its namespace. CreateEmptyNamespace() must not delete that
    // database.
    if (std::ranges::any_of(databases, is_theirs) ||
        std::ranges::any_of(target.layout()->databases, is_theirs))
      continue;
    RETURN_IF_ERROR(CreateEmptyNamespace(wanted, target));
  }
  return absl::OkStatus();
}

absl::Status CheckLibraries(const LibraryTexts& libraries, RestoreTarget& target) {
  auto [shared, of_tenants] = SplitByTenancy(libraries);
  if (!of_tenants.empty()) {
    ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
    RETURN_IF_ERROR(DropPresentLibraries(*admin, target.name(), &of_tenants));
  }
  return target.CheckSharedLibraries(shared);
}

absl::Status LoadLibraries(const LibraryTexts& libraries, bool replace, RestoreTarget& target) {
  auto [shared, of_tenants] = SplitByTenancy(libraries);
  if (of_tenants.empty()) return target.LoadSharedLibraries(shared, replace);
  // Only the Admin service takes the libraries of another user.
  ASSIGN_OR_RETURN(AdminClient* const admin, target.Admin());
  if (!replace) RETURN_IF_ERROR(DropPresentLibraries(*admin, target.name(), &of_tenants));
  RETURN_IF_ERROR(target.LoadSharedLibraries(shared, replace));
  for (const auto& [name, code] : of_tenants) {
    wire::LoadLibraryRequest request;
    request.set_text(code);
    request.set_replace(replace);
    RETURN_IF_ERROR(admin->Call<wire::LoadLibraryReply>(request).status());
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
