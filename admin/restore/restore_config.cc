#include "admin/restore/restore_config.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/rpc/config_edits.h"
#include "admin/rpc/wire_names.h"
#include "admin/session/advice.h"
#include "node/cluster/link/library_digest.h"
#include "node/config/config.h"
#include "node/config/directives.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

using Values = std::map<std::string, std::string>;

// The rules of the server's users, by name. A default user without a password counts as absent.
absl::StatusOr<Values> AskOwnUsers(const HostPort& member, RespClient& client) {
  const absl::StatusOr<node::ReplyValue> lines = client.Ask({"ACL", "LIST"});
  if (absl::Status asked = StatusOfReply(member, lines); !asked.ok()) return asked;
  Values users;
  for (const node::ReplyValue& line : lines->elements) {
    const std::vector<std::string> words = absl::StrSplit(line.text, absl::MaxSplits(' ', 2));
    if (words.size() < 3 || (words[1] == "default" && absl::StrContains(words[2], " nopass ")))
      continue;
    users[words[1]] = words[2];
  }
  return users;
}

// The server's settings that differ from their defaults.
absl::StatusOr<Values> AskOwnSettings(const HostPort& member, RespClient& client) {
  const absl::StatusOr<node::ReplyValue> pairs = client.Ask({"CONFIG", "GET", "*"});
  if (absl::Status asked = StatusOfReply(member, pairs); !asked.ok()) return asked;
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

std::vector<std::string> RulesFromScratch(const std::string& rules) {
  return absl::StrSplit("reset " + rules, ' ', absl::SkipEmpty());
}

absl::Status ApplyToCluster(const backup::ClusterRecord& changes, AdminClient& admin,
                            std::vector<std::string>* warnings) {
  wire::ChangeConfigRequest request;
  for (const auto& [name, value] : changes.settings)
    AddEdit(ConfigEdit::SET_SETTING, name, &request).set_value(value);
  for (const std::string& name : changes.deleted_users)
    AddEdit(ConfigEdit::DELETE_USER, name, &request).set_lenient(true);
  for (const auto& [name, rules] : changes.users) {
    ConfigEdit& edit = AddEdit(ConfigEdit::SET_USER, name, &request);
    for (const std::string& rule : RulesFromScratch(rules)) edit.add_words(rule);
  }
  const auto reply = admin.Call<wire::ChangeConfigReply>(request);
  if (!reply.ok()) return reply.status();
  std::ranges::move(Shortfalls(*reply), std::back_inserter(*warnings));
  for (const std::string& warning : reply->warnings())
    warnings->emplace_back(absl::StripPrefix(warning, "warning: "));
  return absl::OkStatus();
}

absl::Status ApplyToServer(const backup::ClusterRecord& changes,
                           const ClusterWriter::Environment& server) {
  absl::StatusOr<RespClient> client = server.open(server.member);
  if (!client.ok()) return client.status();
  absl::Status first;
  for (const auto& [name, value] : changes.settings) {
    first.Update(StatusOfReply(server.member, client->Ask({"CONFIG", "SET", name, value})));
  }
  for (const auto& [name, rules] : changes.users) {
    std::vector<std::string> words = RulesFromScratch(rules);
    words.insert(words.begin(), {"ACL", "SETUSER", name});
    first.Update(StatusOfReply(server.member, client->Ask(words)));
  }
  return first;
}

absl::Status CreateOneDatabase(const slots::DatabaseName& name, const slots::DatabaseLimit& limit,
                               bool isolated, RestoreTarget& target) {
  const absl::StatusOr<AdminClient*> admin = target.Admin();
  if (!admin.ok()) return admin.status();
  wire::CreateDatabaseRequest request;
  *request.mutable_name() = ToWire(name);
  request.set_maxmemory(limit.maxmemory);
  request.set_policy(limit.policy);
  request.set_isolated(isolated);
  return (*admin)->Call<wire::CreateDatabaseReply>(request).status();
}

// A namespace begins with a user's first database, and outlasts it.
absl::Status CreateEmptyNamespace(const slots::UserNamespace& wanted, RestoreTarget& target) {
  const slots::DatabaseName name{wanted.user, 0};
  absl::Status created = CreateOneDatabase(name, wanted.limit, wanted.isolated, target);
  if (!created.ok()) return created;
  wire::DeleteDatabaseRequest request;
  *request.mutable_name() = ToWire(name);
  return (*target.Admin())->Call<wire::DeleteDatabaseReply>(request).status();
}

// Removes from *libraries those that the cluster has already. Fails if it has another text.
absl::Status DropPresentLibraries(AdminClient& admin, const std::string& target,
                                  LibraryTexts* libraries) {
  const auto held = admin.Call<wire::LibrariesReply>(wire::LibrariesRequest());
  if (!held.ok()) return held.status();
  for (const wire::Library& library : held->libraries()) {
    const auto saved = libraries->extract(library.name());
    const std::string& digest = held->clustered() ? library.digest() : library.here();
    if (saved.empty() || digest == node::LibraryDigestOf(saved.mapped()).ToHex()) continue;
    return absl::FailedPreconditionError(
        absl::StrCat(target, " has a different function library '", library.name(),
                     "' already: with --replace it gets the saved code"));
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ConfigPlan> PlanConfig(const backup::ClusterRecord& saved, bool replace,
                                      const RestoreTarget& target) {
  ConfigPlan plan{{saved.users, saved.deleted_users, saved.settings}};
  if (!target.clustered()) {
    std::erase_if(plan.changes.settings, [](const auto& setting) {
      const node::Directive* const directive = node::FindDirective(setting.first);
      return setting.first.starts_with("cluster-") ||
             (directive != nullptr && directive->Has(node::kImmutable));
    });
  }
  if (!replace || !target.clustered()) plan.changes.deleted_users.clear();
  if (replace || plan.changes == backup::ClusterRecord()) return plan;
  const HostPort& member = target.cluster().member;
  absl::StatusOr<RespClient> client = target.cluster().open(member);
  if (!client.ok()) return client.status();
  const absl::StatusOr<Values> users = AskOwnUsers(member, *client);
  absl::StatusOr<Values> settings = users.ok() ? Values() : users;
  if (users.ok() && !plan.changes.settings.empty()) settings = AskOwnSettings(member, *client);
  if (absl::IsUnimplemented(settings.status())) {
    return WithAdvice(settings.status(),
                      "The restore reads the destination's own users and settings with it. Add "
                      "--without-config, or for a cluster --replace.");
  }
  if (!settings.ok()) return settings.status();
  // The saved passwords of clients and replicas do not fit a default user that stays.
  for (const auto& [name, value] : saved.settings) {
    const node::Directive* const directive = node::FindDirective(name);
    if (users->contains("default") && directive != nullptr && directive->Has(node::kSensitive))
      settings->emplace(name, "");
  }
  KeepOwn(*users, "user", &plan.changes.users, &plan.kept);
  KeepOwn(*settings, "setting", &plan.changes.settings, &plan.kept);
  return plan;
}

absl::Status ApplyConfig(const backup::ClusterRecord& changes, RestoreTarget& target,
                         std::vector<std::string>* warnings) {
  if (changes == backup::ClusterRecord()) return absl::OkStatus();
  if (!target.clustered()) return ApplyToServer(changes, target.cluster());
  const absl::StatusOr<AdminClient*> admin = target.Admin();
  return admin.ok() ? ApplyToCluster(changes, **admin, warnings) : admin.status();
}

absl::Status CreateDatabases(const std::vector<slots::WholeDatabase>& databases,
                             const std::vector<slots::UserNamespace>& namespaces,
                             RestoreTarget& target) {
  for (const slots::WholeDatabase& database : databases) {
    if (target.HasDatabase(database.name)) continue;
    const auto owner =
        std::ranges::find(namespaces, database.name.user, &slots::UserNamespace::user);
    absl::Status created = CreateOneDatabase(database.name, database.limit,
                                             owner != namespaces.end() && owner->isolated, target);
    if (!created.ok()) return created;
  }
  for (const slots::UserNamespace& wanted : namespaces) {
    const auto is_theirs = [&](const slots::WholeDatabase& one) {
      return one.name.user == wanted.user;
    };
    if (std::ranges::any_of(databases, is_theirs) ||
        std::ranges::any_of(target.layout()->databases, is_theirs))
      continue;
    if (absl::Status created = CreateEmptyNamespace(wanted, target); !created.ok()) return created;
  }
  return absl::OkStatus();
}

absl::Status LoadLibraries(const LibraryTexts& libraries, bool replace, RestoreTarget& target) {
  LibraryTexts shared;
  LibraryTexts of_tenants;
  for (const auto& library : libraries)
    (slots::LibraryPrefixOf(library.first).empty() ? shared : of_tenants).insert(library);
  if (of_tenants.empty()) return LibraryCopy(target.cluster(), replace).Sync(shared);
  // Only the Admin service takes the libraries of another user.
  const absl::StatusOr<AdminClient*> admin = target.Admin();
  absl::Status status = admin.status();
  if (status.ok() && !replace)
    status = DropPresentLibraries(**admin, target.cluster().name, &of_tenants);
  if (status.ok()) status = LibraryCopy(target.cluster(), replace).Sync(shared);
  for (const auto& [name, code] : of_tenants) {
    wire::LoadLibraryRequest request;
    request.set_text(code);
    request.set_replace(replace);
    if (status.ok()) status = (*admin)->Call<wire::LoadLibraryReply>(request).status();
  }
  return status;
}

}  // namespace slotmesh::admin
