#include "admin/cli/change/owner_option.h"

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/cli/invocation.h"
#include "admin/session/advice.h"
#include "admin/session/connect.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

// An empty `user` is the default user, who then must really have a password.
bool HasPassword(const Invocation& cli, const std::string& user) {
  ConnectOptions options = cli.connect;
  options.login.user = user;
  const auto node = ChooseNode(options, cli.environment);
  options.login = {};
  const auto open = ClientPorts(options);
  if (!node.ok() || !open.ok()) return false;
  absl::StatusOr<RespClient> client = (*open)(*node);
  if (!client.ok()) return false;
  const std::string& password = cli.connect.login.password;
  const auto reply =
      user.empty() ? client->Ask({"AUTH", password}) : client->Ask({"AUTH", user, password});
  return reply.ok() && !reply->is_error();
}

// The login is tried first, so that a correct command causes no failed AUTH.
absl::Status CheckUserMeansOwner(const Invocation& cli, const std::string& user) {
  const ClientLogin& login = cli.connect.login;
  if (login.password.empty()) return absl::OkStatus();
  const std::string name = PrintableText(user);
  if (!HasPassword(cli, login.user) && HasPassword(cli, user)) {
    return WithAdvice(
        absl::InvalidArgumentError(absl::StrCat("nothing was changed: the password is that of '",
                                                name,
                                                "', but --user after 'database' names the owner")),
        absl::StrCat("To log in, put --user ", name,
                     " before 'database'. For that user's own database, give --owner ", name, "."));
  }
  if (login.user.empty() || login.user == user) {
    cli.environment.err(absl::StrCat("slotmesh: note: --user ", name,
                                     " counts as --owner here. A login goes before 'database'.\n"));
  }
  return absl::OkStatus();
}

}  // namespace

Subcommand WithOwner(Subcommand command, std::string* owner) {
  const auto user = std::make_shared<std::string>();
  command.options.push_back({.name = "--owner",
                             .value = owner,
                             .help = "The ACL user whose database it is",
                             .non_empty = true,
                             .completes = Completes::kUser});
  command.options.push_back(
      {.name = "--user",
       .value = user.get(),
       .help = "With --owner, the login. Alone, the older spelling of --owner",
       .completes = Completes::kUser});
  command.action = [owner, user, action = std::move(command.action)](const Invocation& cli) {
    if (user->empty()) return action(cli);
    if (owner->empty()) {
      *owner = *user;
      const absl::Status meant = CheckUserMeansOwner(cli, *user);
      return meant.ok() ? action(cli) : cli.Fail(meant);
    }
    ConnectOptions connect = cli.connect;
    connect.login.user = *user;
    return action({connect, cli.environment, cli.json, cli.dry_run, cli.accepted});
  };
  return command;
}

}  // namespace slotmesh::admin
