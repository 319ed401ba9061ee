// slotmesh users.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/acl_listing.h"
#include "admin/cli/commands.h"
#include "admin/cli/config_change.h"
#include "admin/cli/config_report.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/syntax/typos.h"
#include "admin/session/cluster_client.h"
#include "node/cluster/link/shared_config.h"
#include "node/config/user_limits.h"
#include "slots/base/status_macros.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin {
namespace {

struct UserArguments {
  std::string name;
  std::vector<std::string> rules;
  HiddenValue password;
  bool role = false;
};

Option RoleOption(UserArguments* args) {
  return {
      .name = "--role", .value = &args->role, .help = "The name is that of a role, not of a user"};
}

// `done` completes "The role 'NAME' is".
int ChangeRole(const Invocation& cli, const UserArguments& args, ConfigEdit::Kind kind,
               const std::string& done) {
  if (args.password.given()) return cli.Fail(absl::InvalidArgumentError("a role has no password"));
  EditRequest change{.done = absl::StrCat("The role '", args.name, "' is ", done)};
  ConfigEdit& edit = change.Add(kind, args.name);
  for (const std::string& rule : args.rules) edit.add_words(rule);
  return SendChange(cli, change);
}

Option UserNameOption(UserArguments* args) {
  return {.name = "name",
          .value = &args->name,
          .help = "The user",
          .required = true,
          .completes = Completes::kUser};
}

// A question that names the users whose names resemble `name`. Empty if there is none.
std::string SuggestUsers(const std::string& name, AdminClient& member) {
  const auto without_digits = [](std::string text) {
    std::erase_if(text, absl::ascii_isdigit);
    return text;
  };
  wire::ConfigRequest request;
  request.set_with_users(true);
  const auto config = member.Call<wire::ConfigReply>(request).value_or(wire::ConfigReply());
  std::vector<std::string> others;
  for (const wire::ConfigReply::User& user : config.users()) {
    // Names such as app1 and app2 differ on purpose.
    if (without_digits(user.name()) != without_digits(name)) others.push_back(user.name());
  }
  if (std::string question = DidYouMean(name, others); !question.empty()) return question;
  // DidYouMean() allows no edit in a short word, so it finds app for ap only in reverse.
  for (const std::string& other : others) {
    if (other.size() == name.size() + 1 && !DidYouMean(other, {name}).empty())
      return absl::StrCat("Did you mean ", other, "?");
  }
  return "";
}

void WarnOfMistakes(const UserArguments& args, AdminClient& member,
                    wire::ChangeConfigReply* reply) {
  const bool meant_off = std::ranges::any_of(
      args.rules, [](const std::string& rule) { return absl::EqualsIgnoreCase(rule, "off"); });
  if (reply->user_rules().starts_with("off") && !meant_off)
    reply->add_warnings("warning: the user is disabled, and cannot log in without the rule 'on'");
  if (!reply->created_user()) return;
  if (const std::string question = SuggestUsers(args.name, member); !question.empty())
    reply->add_warnings(absl::StrCat("warning: '", args.name, "' is a new user. ", question));
}

int SetUser(const Invocation& cli, const UserArguments& args) {
  if (args.role) return ChangeRole(cli, args, ConfigEdit::SET_ROLE, "set");
  EditRequest change{.done = absl::StrCat("The user '", args.name, "' is set")};
  ConfigEdit& edit = change.Add(ConfigEdit::SET_USER, args.name);
  for (const std::string& rule : args.rules) edit.add_words(rule);
  if (args.password.given()) {
    const absl::StatusOr<std::string> password = args.password.Read(cli, "password");
    if (!password.ok()) return cli.Fail(password.status());
    edit.add_words(">" + *password);
  }
  change.carries_password = std::ranges::any_of(edit.words(), [](const std::string& rule) {
    return rule.starts_with('>') || rule.starts_with('#');
  });
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  auto reply = change.Send(cli, *session->client);
  // A member of an older release does not return the user.
  change.sets_user = reply.ok() && !reply->user_rules().empty();
  if (change.sets_user) {
    change.done = absl::StrCat("The user '", args.name, "' is ",
                               reply->created_user() ? "created" : "changed");
    WarnOfMistakes(args, *session->client, &*reply);
  }
  return ShowOutcome(cli, change, reply);
}

Subcommand SetUserCommand() {
  const auto args = std::make_shared<UserArguments>();
  return {
      .name = "set",
      .summary = "Create or change a user on every node",
      .examples = {{"Create a user for an application",
                    "users set app on '~app:*' +@all -@dangerous --ask-password"},
                   {"Disable it", "users set app off"},
                   {"Create a role, which a user gets with the rule role=reader",
                    "users set --role reader '~app:*' +@read"}},
      .options = {UserNameOption(args.get()),
                  RoleOption(args.get()),
                  {.name = "--new-password-file",
                   .value = &args->password.file,
                   .help = "Add the password in this file's first line, after the rules",
                   .completes = Completes::kFile},
                  {.name = "--ask-password",
                   .value = &args->password.ask,
                   .help = "Add a password from a prompt or from standard input",
                   .excludes = "--new-password-file"},
                  {.name = "rules",
                   .value = &args->rules,
                   .help = "Rules of ACL SETUSER, such as on '~app:*' +@all -@dangerous",
                   .verbatim = true}},
      .action = WithArguments(&SetUser, args),
  };
}

int ListUsers(const Invocation& cli) {
  const auto reply = AskForConfig(cli, /*with_users=*/true);
  if (!reply.ok()) return cli.Fail(reply.status());
  cli.environment.out(cli.json ? UsersJson(*reply) : UsersText(*reply));
  return kExitOk;
}

bool AnyMemberHasOwnUser(const ClusterClient& cluster, const std::string& name) {
  const auto members = cluster.CallEach<wire::SettingsReply>(wire::SettingsRequest());
  return std::ranges::any_of(members, [&name](const auto& member) {
    return member.reply.ok() &&
           std::ranges::contains(member.reply->users(), name, &wire::SettingsReply::User::name);
  });
}

int DeleteUser(const Invocation& cli, const UserArguments& args) {
  if (args.role) return ChangeRole(cli, args, ConfigEdit::DELETE_ROLE, "deleted");
  EditRequest change{.done = absl::StrCat("The user '", args.name, "' is deleted")};
  ConfigEdit& edit = change.Add(ConfigEdit::DELETE_USER, args.name);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  auto reply = change.Send(cli, cluster->entry());
  if (absl::IsNotFound(reply.status()) && AnyMemberHasOwnUser(*cluster, args.name)) {
    edit.set_lenient(true);
    reply = change.Send(cli, cluster->entry());
  }
  return ShowOutcome(cli, change, reply);
}

int ResetUser(const Invocation& cli, const UserArguments& args) {
  if (args.role) return ChangeRole(cli, args, ConfigEdit::RESET_ROLE, "reset");
  EditRequest change{.done = absl::StrCat("The user '", args.name, "' is reset")};
  change.Add(ConfigEdit::RESET_USER, args.name);
  return SendChange(cli, change);
}

Subcommand CommandOnUser(std::string name, std::string summary, Example example,
                         int (*run)(const Invocation&, const UserArguments&)) {
  const auto args = std::make_shared<UserArguments>();
  return WithDryRun({.name = std::move(name),
                     .summary = std::move(summary),
                     .examples = {std::move(example)},
                     .options = {UserNameOption(args.get()), RoleOption(args.get())},
                     .action = WithArguments(run, args)});
}

struct LimitUserArguments {
  UserArguments user;
  // Each is empty if that limit stays as it is.
  std::string cpu;
  std::string requests;
  std::string connections;
  bool none = false;
};

// The change as the directive user-limits has it.
absl::StatusOr<std::string> ChangedLimits(const LimitUserArguments& args) {
  std::vector<std::string> limits;
  if (!args.cpu.empty()) limits.push_back("cpu=" + args.cpu);
  if (!args.requests.empty()) limits.push_back("requests=" + args.requests);
  if (!args.connections.empty()) limits.push_back("connections=" + args.connections);
  if (args.none != limits.empty()) {
    return absl::InvalidArgumentError(
        "give either --none, or at least one of --cpu, --requests and --connections");
  }
  for (const std::string& limit : limits) {
    if (absl::StrContains(limit, ','))
      return absl::InvalidArgumentError(absl::StrCat("write the number without a comma: ", limit));
  }
  std::string text = args.none ? std::string(node::kNoLimits) : absl::StrJoin(limits, ",");
  RETURN_IF_ERROR(node::ValueWithLimits("", args.user.name, text).status());
  return text;
}

// A standalone node has no Admin service, so the tool edits the directive itself. Returns the
// notes.
absl::StatusOr<std::vector<std::string>> LimitStandaloneUser(const ClusterClient& cluster,
                                                             const ConfigEdit& edit, bool dry_run) {
  const wire::Node& server = cluster.status().nodes(0);
  const std::string directive(node::kUserLimitsDirective);
  ASSIGN_OR_RETURN(const node::ReplyValue user,
                   cluster.Ask(server, {"ACL", "GETUSER", edit.name()}));
  if (user.elements.empty() && edit.value() != node::kNoLimits)
    return absl::NotFoundError(absl::StrCat("there is no user '", edit.name(), "'"));
  ASSIGN_OR_RETURN(const node::ReplyValue old, cluster.Ask(server, {"CONFIG", "GET", directive}));
  if (old.elements.size() != 2)
    return absl::FailedPreconditionError(
        "the node runs an older release, which cannot limit users");
  ASSIGN_OR_RETURN(const node::LimitsByUser all,
                   node::ValueWithLimits(old.elements[1].text, edit.name(), edit.value()));
  if (!dry_run)
    RETURN_IF_ERROR(
        cluster.Ask(server, {"CONFIG", "SET", directive, node::LimitsValue(all)}).status());
  return std::vector<std::string>{
      node::DescribeLimits(all, edit.name()),
      "A standalone node keeps them over a restart after CONFIG REWRITE."};
}

int LimitUser(const Invocation& cli, const LimitUserArguments& args) {
  const absl::StatusOr<std::string> limits = ChangedLimits(args);
  if (!limits.ok()) return cli.Fail(limits.status());
  EditRequest change{.done = absl::StrCat("The limits of the user '", args.user.name, "' are set")};
  ConfigEdit& edit = change.Add(ConfigEdit::LIMIT_USER, args.user.name);
  edit.set_value(*limits);
  const auto cluster = ClusterClient::OpenAnyNode(cli.connect, cli.environment);
  if (!cluster.ok()) return cli.Fail(cluster.status());
  if (!cluster->status().standalone())
    return ShowOutcome(cli, change, change.Send(cli, cluster->entry()));
  const auto notes = LimitStandaloneUser(*cluster, edit, cli.dry_run);
  if (!notes.ok()) return cli.Fail(notes.status());
  wire::ChangeConfigReply reply;
  for (const std::string& note : *notes) reply.add_notes(note);
  change.standalone = true;
  change.rehearsed.steps = {absl::StrCat("change the limits of the user '", edit.name(), "'")};
  return ShowOutcome(cli, change, reply);
}

Subcommand LimitUserCommand() {
  const auto args = std::make_shared<LimitUserArguments>();
  return {
      .name = "limit",
      .summary = "Limit what a user may take of each node",
      .examples = {{"Leave most of each node to the others", "users limit reports --cpu 20%"},
                   {"Remove its limits", "users limit reports --none"}},
      .options = {UserNameOption(&args->user),
                  {.name = "--cpu",
                   .value = &args->cpu,
                   .help = "Its share of the engine thread, such as 20%. 0 removes a limit",
                   .value_name = "PERCENT",
                   .non_empty = true},
                  {.name = "--requests",
                   .value = &args->requests,
                   .help = "Its requests a second. Requests beyond a limit wait",
                   .value_name = "N",
                   .non_empty = true},
                  {.name = "--connections",
                   .value = &args->connections,
                   .help = "Its connections. Further logins fail",
                   .value_name = "N",
                   .non_empty = true},
                  {.name = "--none", .value = &args->none, .help = "Remove all its limits"}},
      .action = WithArguments(&LimitUser, args),
  };
}

struct ImportUsersArguments {
  std::string file;
};

int ImportUsers(const Invocation& cli, const ImportUsersArguments& args) {
  const auto text = ReadSmallFile(args.file, node::kSharedConfigBytesMax >> 10);
  if (!text.ok())
    return cli.Fail(absl::InvalidArgumentError(
        absl::StrCat("cannot read ", args.file, ": ", text.status().message())));
  EditRequest change{.done = absl::StrCat("The users of ", args.file, " are set"),
                     .carries_password = true};
  change.Add(ConfigEdit::IMPORT_USERS, args.file).set_value(AclFileOf(*text));
  return SendChange(cli, change);
}

Subcommand ImportUsersCommand() {
  const auto args = std::make_shared<ImportUsersArguments>();
  return {
      .name = "import",
      .summary = "Set all users of an ACL file on every node, and keep the others",
      .examples = {{"Share the users of a file", "users import users.acl"}},
      .options = {{.name = "file",
                   .value = &args->file,
                   .help = "Lines as in an aclfile, or as ACL LIST prints them",
                   .required = true,
                   .completes = Completes::kFile}},
      .action = WithArguments(&ImportUsers, args),
  };
}

}  // namespace

std::vector<Subcommand> UsersCommands() {
  return {{
      .name = "users",
      .summary = "Manage the users of the whole cluster",
      .subcommands = {WithDryRun(SetUserCommand()),
                      {.name = "list",
                       .summary = "List the users of --node, without their passwords",
                       .examples = {{"See each user's rules", "users list"}},
                       .action = &ListUsers,
                       .read_only = true},
                      WithDryRun(LimitUserCommand()),
                      CommandOnUser("delete",
                                    "Remove a user and close its connections on every node",
                                    {"Remove the user app", "users delete app"}, &DeleteUser),
                      CommandOnUser(
                          "reset", "Let each node return to its own user of that name, or to none",
                          {"Let the ACL files define app again", "users reset app"}, &ResetUser),
                      WithDryRun(ImportUsersCommand())},
  }};
}

}  // namespace slotmesh::admin
