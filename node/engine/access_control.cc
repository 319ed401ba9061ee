#include "node/engine/access_control.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/acl/users_text.h"
#include "node/engine/engine.h"
#include "node/engine/rights.h"
#include "node/engine/server_observer.h"
#include "node/resp/errors.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kServerItself = "(superuser)";

bool UsesSelectedDatabase(const Command& command, Args args) {
  const CommandSpec& row = command.spec();
  if (Has(row.flags, Flag::kRunsTransaction)) return HasConditions(command, args);
  const auto is_key = [](const slots::KeySpec& spec) {
    return !Has(spec.flags, slots::KeyFlag::kNotKey);
  };
  if (row.get_keys != nullptr || std::any_of(row.keys.begin(), row.keys.end(), is_key)) return true;
  // A module's command has no categories unless the module sets them, so the flags count as well.
  return row.databases.first == 0 &&
         (Has(command.acl(), Acl::kKeyspace | Acl::kRead | Acl::kWrite) ||
          Has(row.flags, Flag::kReadOnly | Flag::kWrite));
}

AclRequest RequestOf(const Command& command, Args args, int database) {
  const CommandSpec& row = command.spec();
  return {{.id = command.id(),
           .is_for_anybody = Has(row.flags, Flag::kNoAuth),
           .specs = row.keys,
           .get_keys = row.get_keys,
           .get_channels = row.get_channels,
           .databases = row.databases,
           .uses_selected_database = UsesSelectedDatabase(command, args)},
          args,
          database};
}

void SetPassword(std::string_view password, AclUser& user) {
  CHECK(user.Apply("resetpass").ok());
  CHECK(user.Apply(password.empty() ? std::string("nopass") : StrCat(">", password)).ok());
}

// `lines` are the words of `user` directives.
absl::Status Declare(absl::Span<const std::vector<std::string>> lines, AclUsers& users) {
  for (const std::vector<std::string>& words : lines) {
    const std::string& name = words[0];
    if (!IsUserName(name)) {
      return absl::InvalidArgumentError("Spaces not allowed in ACL usernames");
    }
    std::vector<std::string_view> rules(words.begin() + 1, words.end());
    rules.insert(rules.begin(), "reset");
    const absl::StatusOr<AclUser> user = users.WithRules(name, rules);
    if (!user.ok()) {
      return absl::InvalidArgumentError(
          StrCat("Error in user declaration '", name, "': ", ToStd(user.status().message())));
    }
    users.Put(*user);
  }
  return absl::OkStatus();
}

std::vector<std::string> LinesOf(const AclUsers& users) {
  std::vector<std::string> lines;
  for (const auto& [name, user] : users.all()) lines.push_back(StrCat(name, " ", user->Describe()));
  return lines;
}

std::vector<std::string> LinesOf(const AclRoles& roles) {
  std::vector<std::string> lines;
  for (const auto& [name, role] : roles) lines.push_back(StrCat(name, " ", role.Describe()));
  return lines;
}

}  // namespace

AccessControl::AccessControl(Engine& engine, const ClientTable& clients)
    : engine_(engine), clients_(clients), commands_(engine.registry) {}

void AccessControl::FollowSettings(ConfigStore& store) {
  environment_.databases = engine_.keyspace.database_count();
  const auto follow = [this](const Config& config) {
    environment_.all_channels = config.acl_pubsub_default == PubsubDefault::kAllChannels;
    log_.set_max_entries(static_cast<size_t>(config.acllog_max_len));
    return absl::OkStatus();
  };
  (void)follow(store.config());
  store.OnChange({"acl-pubsub-default", "acllog-max-len"}, follow);
  store.OnChange({kUserLimitsDirective}, [this](const Config& /*config*/) {
    accounts_.FollowLimits();
    return absl::OkStatus();
  });
  const auto follow_password = [this](const Config& config) {
    if (IsShared(kDefaultUserName)) return CheckOwn(kDefaultUserName);
    SetPassword(config.requirepass, users_.default_user());
    return absl::OkStatus();
  };
  if (!store.config().requirepass.empty()) (void)follow_password(store.config());
  store.OnChange({"requirepass"}, follow_password);
  const auto implied = [this, &store](const std::vector<std::vector<std::string>>& declared) {
    AclUsers users(environment_);
    users.set_roles(own_roles_);
    SetPassword(store.OwnValue("requirepass"), users.default_user());
    return Declare(declared, users).ok() ? LinesOf(users) : std::vector<std::string>();
  };
  const auto wanted = [this] {
    return engine_.config.aclfile.empty() ? LinesOf(OwnUsers()) : std::vector<std::string>();
  };
  store.set_lines("user", {.wanted = wanted, .implied = implied});
  const auto implied_roles = [this](const std::vector<std::vector<std::string>>& declared) {
    return LinesOf(DeclareRoles(declared, environment_).value_or(AclRoles()));
  };
  const auto wanted_roles = [this] {
    return engine_.config.aclfile.empty() ? LinesOf(own_roles_) : std::vector<std::string>();
  };
  store.set_lines("role", {.wanted = wanted_roles, .implied = implied_roles});
}

absl::Status AccessControl::LoadConfigured(absl::Span<const std::vector<std::string>> users) {
  if (!engine_.config.role.empty() && !engine_.config.aclfile.empty()) {
    return absl::InvalidArgumentError(
        "With an aclfile, the roles belong into that file and not into the configuration file.");
  }
  ASSIGN_OR_RETURN(AclRoles roles, DeclareRoles(engine_.config.role, environment_));
  ReplaceOwnRoles(std::move(roles));
  return Declare(users, users_);
}

void AccessControl::Welcome(Client& client) {
  client.user = users_.default_user_pointer();
  client.authenticated = !default_needs_login();
  client.ever_authenticated |= client.authenticated;
  client.authenticated ? accounts_.Join(client, kDefaultUserName) : accounts_.Leave(client);
  client.internal = false;
  client.single.resolved_version = 0;
}

bool AccessControl::default_needs_login() const {
  const AclUser& user = users_.default_user();
  return !user.needs_no_password() || !user.enabled();
}

void AccessControl::Become(Client& client, std::shared_ptr<AclUser> user) {
  Tell(engine_, &ServerObserver::OnUserChange, client);
  client.user = std::move(user);
  client.user != nullptr ? accounts_.Join(client, client.user->name()) : accounts_.Leave(client);
  client.authenticated = client.ever_authenticated = true;
  client.internal = false;
  client.single.resolved_version = 0;
}

void AccessControl::Dismiss(Client& client) {
  Tell(engine_, &ServerObserver::OnUserChange, client);
  client.user = users_.default_user_pointer();
  client.authenticated = client.internal = false;
  accounts_.Leave(client);
  CloseSoon(client);
}

// The replicas' user and the last administrator without such a limit still log in. Their further
// connections then serve only the commands that no limit applies to, such as PSYNC and CONFIG SET.
bool AccessControl::LimitRefusesLogin(const Client& client, const AclUser& user) {
  const std::shared_ptr<UserAccount>& account = accounts_.Of(user.name());
  if (account->has_free_place() || client.account == account) return false;
  const Config& config = engine_.config;
  if (user.name() == (config.primaryuser.empty() ? kDefaultUserName : config.primaryuser))
    return false;
  if (!IsAdministrator(engine_, user)) return true;
  return std::ranges::any_of(users_.all(), [&](const auto& entry) {
    const AclUser& other = *entry.second;
    return other.enabled() && LimitsOf(config.user_limits, other.name()).connections == 0 &&
           IsAdministrator(engine_, other);
  });
}

std::string AccessControl::TooManyConnections(const UserAccount& account) {
  return StrCat("ERR max number of clients reached: the user has its limit of ",
                account.limits().connections, " connections on this node (user-limits)");
}

// Its own reply is still sent to whoever does this to itself.
void AccessControl::CloseSoon(Client& client) {
  if (client.host() == nullptr) return;
  if (const auto waiting = changing_.find(client.id()); waiting != changing_.end()) {
    waiting->second = true;
    return;
  }
  client.host()->Close(client, /*after_replies=*/engine_.running.client == &client);
}

Authenticator::Outcome AccessControl::LogIn(CommandContext& ctx, Args args, std::string_view user,
                                            std::string_view password, std::string* error) {
  using Outcome = Authenticator::Outcome;
  if (authenticator_ != nullptr) {
    const Outcome outcome = authenticator_->LogIn(ctx, args, user, password, error);
    if (outcome == Outcome::kRefused && error->empty()) *error = errors::kWrongPass;
    if (outcome != Outcome::kNotMine) return outcome;
  }
  std::shared_ptr<AclUser> found = users_.Find(user);
  if (found != nullptr && found->Accepts(password)) {
    if (LimitRefusesLogin(ctx.client(), *found)) {
      ++engine_.stats.connections_rejected;
      *error = TooManyConnections(*accounts_.Of(user));
      return Outcome::kRefused;
    }
    Become(ctx.client(), std::move(found));
    Tell(engine_, &ServerObserver::OnLogin, ctx.client(), user, true);
    return Outcome::kDone;
  }
  Tell(engine_, &ServerObserver::OnLogin, ctx.client(), user, false);
  const bool multi = ctx.origin() == RequestOrigin::kExec || ctx.client().transaction.active;
  Report(&ctx.client(), {.denial = AclDenial::kAuth,
                         .context = multi ? AclLog::Context::kMulti : AclLog::Context::kTopLevel,
                         .object = std::string(args[0]),
                         .user = std::string(user)});
  *error = errors::kWrongPass;
  return Outcome::kRefused;
}

std::string_view AccessControl::NameOf(const Client& client) {
  return client.user == nullptr ? kServerItself : std::string_view(client.user->name());
}

AclVerdict AccessControl::Check(const AclUser& user, const Command& command, Args args,
                                int database) {
  AclRequest request = RequestOf(command, args, database);
  return user.Check(request);
}

AclVerdict AccessControl::Check(const Client& client, const Command& command, Args args,
                                RequestOrigin origin) {
  // The conditions of EXEC are read before a queued SELECT runs.
  const int database =
      HasConditions(command, args) ? client.ShownDatabase() : client.DatabaseOf(origin);
  AclRequest request = RequestOf(command, args, database);
  request.set_any_database_number(client.single_port);
  return client.user->Check(request);
}

bool AccessControl::AllowsReadingAnyKey(const Client& client, const Command& command, Args args) {
  if (client.user == nullptr || client.user->unrestricted()) return true;
  AclRequest request = RequestOf(command, args, client.ShownDatabase());
  return client.user->AllowsWithAnyKey(request, AclAccess::kRead);
}

bool AccessControl::AllowsPrefix(const Client& client, const Command& command, Args args,
                                 std::string_view prefix, AclAccess access) {
  if (client.user == nullptr || client.user->unrestricted()) return true;
  AclRequest request = RequestOf(command, args, client.ShownDatabase());
  const std::vector<AclSelector>& selectors = client.user->selectors();
  return std::any_of(selectors.begin(), selectors.end(), [&](const AclSelector& selector) {
    return selector.AllowsPrefix(prefix, access) && selector.Check(request).allowed();
  });
}

std::vector<AclSelector> AccessControl::SelectorsFor(const Client& client, const Command& command,
                                                     Args args) {
  AclRequest request = RequestOf(command, args, client.ShownDatabase());
  std::vector<AclSelector> allowing;
  for (const AclSelector& selector : client.user->selectors()) {
    if (selector.Check(request).allowed()) allowing.push_back(selector);
  }
  return allowing;
}

std::string AccessControl::Explain(const AclVerdict& verdict, const AclUser& user,
                                   const Command& command, Args args, bool detail) {
  const auto refused = [&](std::string_view what) {
    if (!detail) return StrCat("No permissions to access a ", what);
    return StrCat("User ", user.name(), " has no permissions to access the '", args[verdict.word],
                  "' ", what);
  };
  switch (verdict.denial) {
    case AclDenial::kNone:
    case AclDenial::kAuth:
    case AclDenial::kCertificate:
    case AclDenial::kCommand:
      return StrCat("User ", user.name(), " has no permissions to run the '", command.full_name(),
                    "' command");
    case AclDenial::kDatabase:
      if (!detail) return "No permissions to access database";
      return StrCat("User ", user.name(), " has no permissions to access database",
                    verdict.word == 0 ? "" : StrCat(" ", args[verdict.word]));
    case AclDenial::kKey:
      return refused("key");
    case AclDenial::kChannel:
      return refused("channel");
  }
  return {};
}

void AccessControl::Report(Client& client, const AclVerdict& verdict, const Command& command,
                           Args args, AclLog::Context context) {
  const bool on_command = verdict.word == 0;
  const bool request = engine_.running.client == nullptr && client.host() != nullptr;
  if (request) client.last_command = &command;
  Report(&client, {.denial = verdict.denial,
                   .context = context,
                   .object = on_command ? command.full_name() : std::string(args[verdict.word]),
                   .user = std::string(NameOf(client))});
}

Client* AccessControl::ConnectionOf(Client* client) const {
  for (const RunningCommand* at = &engine_.running; at != nullptr; at = at->outer) {
    Client* found = at->client == nullptr ? nullptr : clients_.Find(at->client->id());
    if (found == nullptr) continue;
    found->last_command = engine_.registry.Resolve(at->args);
    return found;
  }
  return client;
}

void AccessControl::Report(Client* client, AclLog::Event event) {
  ServerStats::AclDenials& denials = engine_.stats.acl_denials;
  switch (event.denial) {
    case AclDenial::kNone:
      break;
    case AclDenial::kCommand:
      ++denials.command;
      break;
    case AclDenial::kDatabase:
      ++denials.database;
      break;
    case AclDenial::kKey:
      ++denials.key;
      break;
    case AclDenial::kAuth:
      ++denials.auth;
      break;
    case AclDenial::kChannel:
      ++denials.channel;
      break;
    case AclDenial::kCertificate:
      ++denials.certificate;
      break;
  }
  client = ConnectionOf(client);
  std::string line;
  if (client != nullptr && describe_client_ != nullptr && log_.max_entries() > 0) {
    line = describe_client_(*client);
  }
  log_.Add(std::move(event), std::move(line), engine_.now_ms);
}

std::string AccessControl::MakePassword(size_t hex_digits) const {
  CHECK(secret_bytes_ != nullptr);
  std::vector<unsigned char> bytes((hex_digits + 1) / 2);
  secret_bytes_(absl::MakeSpan(bytes));
  std::string text =
      absl::BytesToHexString({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  text.resize(hex_digits);
  return text;
}

}  // namespace slotmesh::node
