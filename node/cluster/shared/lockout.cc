#include "node/cluster/shared/lockout.h"

#include <algorithm>
#include <initializer_list>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

bool MayRun(const Engine& engine, const AclUser& user,
            std::initializer_list<std::string_view> request) {
  const Args args(request.begin(), request.size());
  const Command* const command = engine.registry.ResolveOriginal(args);
  return command != nullptr && AccessControl::Check(user, *command, args).allowed();
}

// An administrator can log in, can change users, and may run what the tool needs to reach the bus.
bool IsAdministrator(const Engine& engine, const AclUser* user) {
  if (user == nullptr || !user->enabled()) return false;
  const bool by_certificate = engine.config.tls_auth_clients_user != TlsUser::kOff;
  return (user->needs_no_password() || !user->password_hashes().empty() || by_certificate) &&
         MayRun(engine, *user, {"acl", "setuser", "name"}) &&
         MayRun(engine, *user, {"config", "get", "name"}) &&
         MayRun(engine, *user, {"cluster", "nodes"});
}

bool LosesLastAdministrator(const Engine& engine, const ConfigDraft& before,
                            const ConfigDraft& after) {
  const auto has_one_in = [&engine](const ConfigDraft& draft, const auto& users) {
    return std::ranges::any_of(
        users, [&](const auto& entry) { return IsAdministrator(engine, draft.User(entry.first)); });
  };
  return has_one_in(before, after.touched_users()) && !has_one_in(after, after.touched_users()) &&
         !has_one_in(after, engine.access.users().all());
}

// A replica without a password sends no AUTH.
std::string ReplicationUser(const ConfigDraft& draft) {
  const std::string name = draft.Setting(kPrimaryuser);
  return name.empty() || draft.Setting(kPrimaryauth).empty() ? std::string(kDefaultUserName) : name;
}

bool ReplicasCanLogIn(const Engine& engine, const ConfigDraft& draft) {
  const AclUser* const user = draft.User(ReplicationUser(draft));
  if (user == nullptr || !user->enabled()) return false;
  const std::string password = draft.Setting(kPrimaryauth);
  // AUTH without a name fails if the default user has no password.
  const bool logs_in = user->needs_no_password()
                           ? password.empty() || !draft.Setting(kPrimaryuser).empty()
                           : !password.empty() && user->Accepts(password);
  return logs_in && MayRun(engine, *user, {"psync", "?", "-1"}) &&
         MayRun(engine, *user, {"replconf", "ack", "0"});
}

bool HasPortForReplicas(const Config& config, const ConfigDraft& draft) {
  return (draft.Setting("tls-replication") == "yes" ? config.tls_port : config.port) != 0;
}

}  // namespace

bool HasOnlySharedPassword(const AccessControl& access) {
  const AclUser& own = *access.FindOwn(kDefaultUserName);
  return access.default_needs_login() && own.enabled() && own.needs_no_password();
}

absl::Status CheckLockout(const Engine& engine, const ConfigDraft& before, const ConfigDraft& after,
                          bool has_replicas) {
  if (LosesLastAdministrator(engine, before, after)) {
    return absl::FailedPreconditionError(
        "This would lock out the last administrator. First add another user who may run ACL "
        "SETUSER, CONFIG GET and CLUSTER NODES");
  }
  if (has_replicas && HasPortForReplicas(engine.config, before) &&
      !HasPortForReplicas(engine.config, after)) {
    return absl::FailedPreconditionError(
        "This would lock out the replicas, because this node has no port for that tls-replication");
  }
  const bool replicates = has_replicas || !after.Setting(kPrimaryauth).empty();
  if (!replicates || !ReplicasCanLogIn(engine, before) || ReplicasCanLogIn(engine, after))
    return absl::OkStatus();
  const std::string user = ReplicationUser(after);
  return absl::FailedPreconditionError(
      StrCat("This would lock out the replicas. They log in as the user '", user,
             "' with masterauth, and need PSYNC and REPLCONF. Add a password before you set "
             "masterauth to it, and remove the old one last",
             user == kDefaultUserName ? ". To change both at once, set requirepass" : ""));
}

}  // namespace slotmesh::node
