// Who may do what: the users, the check of requests against their rules, logging in, the log of
// what was refused, and what becomes of clients when users change.
//
// Engine thread only. Borrows the engine (which it is part of) and the table of clients. A client
// without a user is the server itself: nothing is refused to it. Cost for a user that may do
// everything: none of this is called (request_checks.cc).
#ifndef SLOTMESH_NODE_ENGINE_ACCESS_CONTROL_H_
#define SLOTMESH_NODE_ENGINE_ACCESS_CONTROL_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/acl/log.h"
#include "node/acl/request.h"
#include "node/acl/users.h"
#include "node/clients/client.h"
#include "node/clients/client_table.h"
#include "node/config/config_store.h"
#include "node/engine/command_context.h"
#include "node/engine/user_accounts.h"
#include "node/registry/acl_commands.h"

namespace slotmesh::node {

// Others' ways to log in, which are asked before passwords are looked at: modules'.
class Authenticator {
 public:
  enum class Outcome : uint8_t {
    kNotMine = 0,   // The password decides.
    kDone = 1,      // The client is somebody's now.
    kRefused = 2,   // With *error if that is not empty.
    kAnswered = 3,  // There is a reply, or the client waits and its request runs again then.
  };

  virtual ~Authenticator() = default;
  // By the request `args`.
  virtual Outcome LogIn(CommandContext& ctx, Args args, std::string_view user,
                        std::string_view password, std::string* error) = 0;
};

class AccessControl {
 public:
  // One line on a client, for the log.
  using DescribeClient = std::function<std::string(Client& client)>;
  // `bytes` that nobody can guess.
  using SecretBytes = std::function<void(absl::Span<unsigned char> bytes)>;

  AccessControl(Engine& engine, const ClientTable& clients);
  AccessControl(const AccessControl&) = delete;
  AccessControl& operator=(const AccessControl&) = delete;

  AclUsers& users() { return users_; }
  const AclUsers& users() const { return users_; }
  UserAccounts& accounts() { return accounts_; }
  const UserAccounts& accounts() const { return accounts_; }
  AclLog& log() { return log_; }
  const AclEnvironment& environment() const { return environment_; }

  // Applies requirepass, user-limits, acllog-max-len and acl-pubsub-default, now and whenever they
  // change. Also gives the store the `user` and `role` lines for CONFIG REWRITE.
  void FollowSettings(ConfigStore& store);
  // For a check of the configuration that loads no module: rules may name any command or category.
  void AssumeModuleCommands() { commands_.AssumeModuleCommands(); }
  void set_describe_client(DescribeClient describe) { describe_client_ = std::move(describe); }
  void set_authenticator(Authenticator* authenticator) { authenticator_ = authenticator; }
  void set_secret_bytes(SecretBytes source) { secret_bytes_ = std::move(source); }

  // --- Clients and their users.

  // The default user's, as a new connection is: logged in if that takes no password.
  void Welcome(Client& client);
  // Whoever has not logged in may do nothing.
  bool default_needs_login() const;
  // It is the user's from now on, logged in.
  void Become(Client& client, std::shared_ptr<AclUser> user);
  // It is nobody's, and is closed.
  void Dismiss(Client& client);
  // By the request `args`. kDone, kRefused (*error is the reply) or kAnswered.
  Authenticator::Outcome LogIn(CommandContext& ctx, Args args, std::string_view user,
                               std::string_view password, std::string* error);
  // The error for a client beyond the limit on its user's connections.
  static std::string TooManyConnections(const UserAccount& account);
  // "(superuser)" for one without a user.
  static std::string_view NameOf(const Client& client);

  // --- The check.

  // `database` is the one that is selected when the command runs.
  static AclVerdict Check(const AclUser& user, const Command& command, Args args,
                          int database = AclRequest::kNoDatabase);
  // Checks a request of the client. REQUIRES: the client has a user.
  static AclVerdict Check(const Client& client, const Command& command, Args args,
                          RequestOrigin origin);
  // The command may run, and any key may be read by it (SORT BY, GET).
  static bool AllowsReadingAnyKey(const Client& client, const Command& command, Args args);
  // True if one selector allows the request, and that access to all keys with the prefix.
  static bool AllowsPrefix(const Client& client, const Command& command, Args args,
                           std::string_view prefix, AclAccess access);
  // The selectors of the client's user that allow the request. REQUIRES: the client has a user.
  static std::vector<AclSelector> SelectorsFor(const Client& client, const Command& command,
                                               Args args);
  // "User alice has no permissions to run the 'get' command"; with `detail`, which key it is.
  static std::string Explain(const AclVerdict& verdict, const AclUser& user, const Command& command,
                             Args args, bool detail);
  // Into the log and the counters of INFO.
  void Report(Client& client, const AclVerdict& verdict, const Command& command, Args args,
              AclLog::Context context);
  // `client` may be null.
  void Report(Client* client, AclLog::Event event);

  // --- Changes of users. Errors change nothing; their messages are replies behind "ERR ".

  absl::Status SetUser(std::string_view name, absl::Span<const std::string_view> rules);
  // How many there were. REQUIRES: `default` is not among them.
  int64_t DeleteUsers(absl::Span<const std::string_view> names);
  // These rules are the user's, whose subscribers may lose channels by it. For users that modules
  // keep for themselves, too.
  void Change(AclUser& user, const AclUser& rules);
  // Grows with each Change().
  uint64_t changes() const { return changes_; }
  // The user is no more: its clients are closed.
  void Abandon(const AclUser& user);
  // Users from lines of the configuration file, at start. Loads that file's roles first.
  absl::Status LoadConfigured(absl::Span<const std::vector<std::string>> users);
  // The users of the file and no others; their clients keep their connections.
  absl::Status LoadFile(const std::string& path);
  absl::Status SaveFile(const std::string& path) const;

  // --- Users that the cluster has set (access_shared.cc). Such a user hides the node's own user
  // of that name. Files are read into the node's own users, and written from them.

  // `user` is null if the cluster has deleted it. Closes the connections of a user who is deleted
  // or disabled. REQUIRES: `default` is not deleted.
  void Share(const std::string& name, const AclUser* user);
  // Returns to the node's own user of that name, or to none.
  void Unshare(const std::string& name);
  bool IsShared(std::string_view name) const { return hidden_.contains(name); }
  // Fails if the cluster decides about that name.
  absl::Status CheckOwn(std::string_view name) const;
  // Null if the node has no user of that name besides the cluster's.
  const AclUser* FindOwn(std::string_view name) const;
  AclUsers OwnUsers() const;
  // Keeps a blocked client open until EndClusterChange(), so that it gets the reply to a change
  // that revokes its own user. That returns true if the caller must now close it.
  void BeginClusterChange(uint64_t client_id) { changing_[client_id] = false; }
  bool EndClusterChange(uint64_t client_id);

  // --- Roles (access_roles.cc). A change applies to the role's users at once. As with users, the
  // cluster's role hides the node's own of that name. The node's own users have only its own roles,
  // so that its files load without the cluster.

  absl::Status SetRole(std::string_view name, absl::Span<const std::string_view> rules);
  // How many there were. Fails if a user has one of them.
  absl::StatusOr<int64_t> DeleteRoles(absl::Span<const std::string_view> names);
  // `role` is null if the cluster has deleted it.
  void ShareRole(const std::string& name, const AclUser* role);
  void UnshareRole(const std::string& name);
  bool IsSharedRole(std::string_view name) const { return shared_roles_.contains(name); }
  const AclRoles& own_roles() const { return own_roles_; }

  // ACL GENPASS.
  std::string MakePassword(size_t hex_digits) const;

 private:
  void Replace(const std::vector<AclUser>& users);
  // Leaves the users as they are. The caller replaces them next.
  void ReplaceOwnRoles(AclRoles roles);
  void InstallRole(const std::string& name, const AclUser* role);
  absl::Status CheckOwnRole(std::string_view name) const;
  void Install(const std::string& name, const AclUser* user);
  void CloseSoon(Client& client);
  bool LimitRefusesLogin(const Client& client, const AclUser& user);
  // A script's or a module's commands are those of whoever runs it.
  Client* ConnectionOf(Client* client) const;
  // A client that has more channels than the rules allow.
  static bool HasForeignChannels(const Client& client, const std::vector<std::string>& allowed);

  Engine& engine_;
  const ClientTable& clients_;
  RegistryAclCommands commands_;
  AclEnvironment environment_{commands_};
  AclUsers users_{environment_};
  UserAccounts accounts_{engine_, users_};
  // For each name that the cluster decides about, the node's own user if it has one.
  std::map<std::string, std::optional<AclUser>, std::less<>> hidden_;
  AclRoles own_roles_;
  std::set<std::string, std::less<>> shared_roles_;  // The names that the cluster decides about.
  std::map<uint64_t, bool> changing_;  // By client id: true if the client is to be closed.
  AclLog log_;
  DescribeClient describe_client_;
  SecretBytes secret_bytes_;
  Authenticator* authenticator_ = nullptr;
  uint64_t changes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_ACCESS_CONTROL_H_
