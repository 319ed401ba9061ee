// slotmesh database: the whole databases that clients of the single port use.
#include <algorithm>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/change/owner_option.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_names.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"
#include "admin/view/ownership_text.h"
#include "node/resp/numbers.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

// The value of --maxmemory-policy that stands for the policy of the database's node.
constexpr char kNodePolicy[] = "node";

// Each subcommand uses some of these.
struct DatabaseArguments {
  int number = 0;
  std::string user;
  std::string member;
  std::string maxmemory;
  std::string policy;
  bool isolated = false;
  bool yes = false;

  slots::DatabaseName name() const { return {user, static_cast<uint32_t>(number)}; }
};

std::vector<Option> NameOptions(DatabaseArguments* args) {
  return {{.name = "number",
           .value = &args->number,
           .help = "The number that clients SELECT",
           .required = true,
           .range = Option::Range{0, std::numeric_limits<int>::max()}}};
}

void AddLimitOptions(DatabaseArguments* args, std::vector<Option>* options) {
  options->push_back({.name = "--maxmemory",
                      .value = &args->maxmemory,
                      .help = "Its memory limit, such as 2gb; 0 for none",
                      .value_name = "SIZE"});
  options->push_back({.name = "--maxmemory-policy",
                      .value = &args->policy,
                      .help = "Such as noeviction or allkeys-lru; 'node' for the node's policy",
                      .value_name = "POLICY"});
  options->push_back({.name = "--isolated",
                      .value = &args->isolated,
                      .help = "Give the user its own channels, scripts, libraries and tracking"});
}

// Copies the limit options that were given into a CreateDatabaseRequest or LimitDatabaseRequest.
template <typename Request>
absl::Status ReadLimit(const DatabaseArguments& args, Request* request) {
  request->set_isolated(args.isolated);
  if (!args.policy.empty()) request->set_policy(args.policy == kNodePolicy ? "" : args.policy);
  if (args.maxmemory.empty()) return absl::OkStatus();
  const std::optional<uint64_t> bytes = node::ParseMemory(args.maxmemory);
  if (!bytes.has_value()) {
    return absl::InvalidArgumentError(
        absl::StrCat("not a size: ", args.maxmemory, " (for example 512mb or 2gb)"));
  }
  request->set_maxmemory(*bytes);
  return absl::OkStatus();
}

// All databases by user and number, with the sizes that their primaries report.
std::vector<DatabaseRow> MeasureDatabases(const ClusterClient& cluster) {
  const auto asked = [](const wire::Node& node) {
    return node.database_count() > 0 && IsOnline(node);
  };
  const auto answers = cluster.CallEach<wire::SizesReply>(wire::SizesRequest(), asked);
  std::vector<DatabaseRow> rows;
  for (const wire::Database& database : cluster.status().databases()) {
    DatabaseRow& row = rows.emplace_back(DatabaseRow{.database = database});
    for (const auto& answer : answers) {
      if (answer.node->id() != database.node() || !answer.reply.ok()) continue;
      const auto& sizes = answer.reply->databases();
      const auto size = std::find_if(sizes.begin(), sizes.end(), [&](const auto& each) {
        return each.slot() == database.slot();
      });
      row.size = size == sizes.end() ? wire::DatabaseSize() : *size;
    }
  }
  std::ranges::sort(rows, {}, [](const DatabaseRow& row) {
    return std::pair(row.database.name().user(), row.database.name().number());
  });
  return rows;
}

int ShowDatabase(const Invocation& cli, const wire::Database& database,
                 const wire::ClusterStatus& status) {
  cli.environment.out(cli.json ? DatabaseJson(database, status)
                               : DatabaseSentence(database, status));
  return kExitOk;
}

// An older node ignores the request's field.
absl::Status CheckIsolated(const DatabaseArguments& args, const wire::Database& database) {
  if (!args.isolated || database.isolated()) return absl::OkStatus();
  return absl::UnimplementedError(
      "the user is not isolated, because the node runs an older release; upgrade all nodes, then "
      "run slotmesh database set with --isolated");
}

// Returns warnings about a new database's user. `before` is the status without that database.
std::vector<std::string> OwnerWarnings(const wire::CreateDatabaseReply& reply,
                                       const wire::ClusterStatus& before) {
  const std::string& user = reply.database().name().user();
  const auto count_of = [&before](const std::string& owner) {
    return std::count_if(before.databases().begin(), before.databases().end(),
                         [&](const wire::Database& old) { return old.name().user() == owner; });
  };
  std::vector<std::string> warnings;
  if (reply.unknown_user())
    warnings.push_back(absl::StrCat("warning: the node has no ACL user '", user, "' yet"));
  if (count_of(user) == 0 && count_of("") > 0) {
    warnings.push_back(absl::StrCat("warning: user '", user, "' does not see the ",
                                    Counted(count_of(""), "shared database"), " from now on"));
  }
  return warnings;
}

void ExplainUser(const Invocation& cli, const wire::CreateDatabaseReply& reply,
                 const wire::ClusterStatus& before) {
  for (const std::string& warning : OwnerWarnings(reply, before))
    cli.environment.err(PrintableText(warning) + "\n");
  if (cli.json || reply.database().name().user().empty()) return;
  cli.environment.out(
      reply.database().isolated()
          ? "the user has its own channels, scripts, function libraries and tracking\n"
          : "the user shares channels, scripts, function libraries and tracking with the others; "
            "--isolated keeps them apart\n");
}

int CreateDatabase(const Invocation& cli, const DatabaseArguments& args) {
  wire::CreateDatabaseRequest request;
  *request.mutable_name() = ToWire(args.name());
  if (auto read = ReadLimit(args, &request); !read.ok()) return cli.Fail(read);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const wire::ClusterStatus& status = cluster->status();
  request.set_on(args.member);
  if (!args.member.empty()) {
    if (auto named = cli.ToId(status, request.mutable_on()); !named.ok()) return cli.Fail(named);
  }
  if (cli.dry_run) {
    DryRun run;
    const absl::Status rehearsed = run.Rehearse(cluster->entry(), request);
    run.notes = OwnerWarnings(run.ReplyAs<wire::CreateDatabaseReply>(), status);
    return run.Show(cli, rehearsed);
  }
  const auto reply = cluster->entry().Call<wire::CreateDatabaseReply>(request);
  if (!reply.ok()) return cli.Fail(reply.status());
  if (auto done = CheckIsolated(args, reply->database()); !done.ok()) return cli.Fail(done);
  ShowDatabase(cli, reply->database(), status);
  ExplainUser(cli, *reply, status);
  return kExitOk;
}

Subcommand CreateDatabaseCommand() {
  const auto args = std::make_shared<DatabaseArguments>();
  std::vector<Option> options = NameOptions(args.get());
  options.push_back({.name = "--on",
                     .value = &args->member,
                     .help = "A member of the shard that gets it (else: the least loaded shard)",
                     .completes = Completes::kMember});
  AddLimitOptions(args.get(), &options);
  return WithOwner(
      {.name = "create",
       .summary = "Create an empty database",
       .examples = {{"Create a cache with its own limit",
                     "database create 1 --maxmemory 2gb --maxmemory-policy allkeys-lru"}},
       .options = std::move(options),
       .action = WithArguments(&CreateDatabase, args)},
      &args->user);
}

int ShowDatabases(const Invocation& cli) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const wire::ClusterStatus& status = cluster->status();
  if (status.remembered()) return cli.Fail(DatabasesUnknown());
  const std::vector<DatabaseRow> rows = MeasureDatabases(*cluster);
  cli.environment.out(cli.json ? DatabasesJson(rows, status) : DatabasesText(rows, status));
  return kExitOk;
}

int MoveDatabase(const Invocation& cli, const DatabaseArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  wire::MoveDatabaseRequest request;
  *request.mutable_name() = ToWire(args.name());
  request.set_to(args.member);
  if (auto named = cli.ToId(cluster->status(), request.mutable_to()); !named.ok())
    return cli.Fail(named);
  SetConsent(cli.accepted, &request);
  return RunOrRehearse(cli, cluster->entry(), request);
}

Subcommand MoveDatabaseCommand() {
  const auto args = std::make_shared<DatabaseArguments>();
  std::vector<Option> options = NameOptions(args.get());
  options.push_back({.name = "--to",
                     .value = &args->member,
                     .help = "A member of the shard that gets it",
                     .required = true,
                     .completes = Completes::kMember});
  return WithOwner(
      {.name = "move",
       .summary = "Move a database to another shard while clients use it",
       .examples = {{"Move database 1 to the shard of db2", "database move 1 --to db2:7000"}},
       .options = std::move(options),
       .action = WithArguments(&MoveDatabase, args)},
      &args->user);
}

int LimitDatabase(const Invocation& cli, const DatabaseArguments& args) {
  if (args.maxmemory.empty() && args.policy.empty() && !args.isolated) {
    return cli.Fail(
        absl::InvalidArgumentError("add --maxmemory, --maxmemory-policy or --isolated"));
  }
  wire::LimitDatabaseRequest request;
  *request.mutable_name() = ToWire(args.name());
  if (auto read = ReadLimit(args, &request); !read.ok()) return cli.Fail(read);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  SetConsent(cli.accepted, &request);
  if (cli.dry_run) {
    DryRun run;
    const absl::Status rehearsed = run.Rehearse(cluster->entry(), request);
    const auto reply = run.ReplyAs<wire::LimitDatabaseReply>();
    run.notes.assign(reply.warnings().begin(), reply.warnings().end());
    return run.Show(cli, rehearsed);
  }
  const auto reply = cluster->entry().Call<wire::LimitDatabaseReply>(request);
  if (!reply.ok()) return cli.Fail(reply.status());
  if (auto done = CheckIsolated(args, reply->database()); !done.ok()) return cli.Fail(done);
  for (const std::string& warning : reply->warnings())
    cli.environment.err(PrintableText(warning) + "\n");
  return ShowDatabase(cli, reply->database(), cluster->status());
}

Subcommand LimitDatabaseCommand() {
  const auto args = std::make_shared<DatabaseArguments>();
  std::vector<Option> options = NameOptions(args.get());
  AddLimitOptions(args.get(), &options);
  return WithOwner({.name = "set",
                    .summary = "Change a database's limit or policy, or isolate its user",
                    .examples = {{"Raise a limit", "database set 1 --maxmemory 4gb"}},
                    .options = std::move(options),
                    .action = WithArguments(&LimitDatabase, args)},
                   &args->user);
}

// Returns OK if the user agrees to lose the database's keys.
absl::Status ConfirmDeletion(const Invocation& cli, const ClusterClient& cluster,
                             const slots::DatabaseName& name) {
  if (cluster.status().remembered()) return DatabasesUnknown();
  for (const DatabaseRow& row : MeasureDatabases(cluster)) {
    if (FromWire(row.database.name()) != name) continue;
    const std::string keys = row.size.has_value() ? Counted(row.size->keys(), "key") : "keys";
    const bool agreed =
        cli.Confirm(absl::StrCat("Delete ", slots::Describe(name), " and its ", keys, "?"));
    return agreed ? absl::OkStatus() : absl::CancelledError("nothing was deleted");
  }
  return NoSuchDatabase(name);
}

int DeleteDatabase(const Invocation& cli, const DatabaseArguments& args) {
  const absl::Status can_ask = cli.CheckCanAsk("to delete the database and its keys");
  if (!args.yes && !cli.dry_run && !can_ask.ok()) return cli.Fail(can_ask);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  if (!args.yes && !cli.dry_run) {
    if (auto agreed = ConfirmDeletion(cli, *cluster, args.name()); !agreed.ok()) {
      return cli.Fail(agreed);
    }
  }
  wire::DeleteDatabaseRequest request;
  *request.mutable_name() = ToWire(args.name());
  if (cli.dry_run) return ShowDryRun(cli, cluster->entry(), request);
  const absl::Status deleted = cluster->entry().Call<wire::DeleteDatabaseReply>(request).status();
  if (!deleted.ok()) return cli.Fail(deleted);
  cli.environment.out(cli.json
                          ? FieldsJson({{"deleted", int64_t{args.number}}, {"user", args.user}})
                          : absl::StrCat(slots::Describe(args.name()), " is deleted\n"));
  if (!cli.json && !args.user.empty()) {
    cli.environment.out(
        "the user still sees only its own databases; after its last one, slotmesh database share "
        "shows it the shared ones\n");
  }
  return kExitOk;
}

Subcommand DeleteDatabaseCommand() {
  const auto args = std::make_shared<DatabaseArguments>();
  std::vector<Option> options = NameOptions(args.get());
  options.push_back({.name = "--yes", .value = &args->yes, .help = "Do not ask"});
  return WithOwner({.name = "delete",
                    .summary = "Delete a database and its keys",
                    .examples = {{"Delete database 1 after a confirmation", "database delete 1"}},
                    .options = std::move(options),
                    .action = WithArguments(&DeleteDatabase, args)},
                   &args->user);
}

int ShareDatabases(const Invocation& cli, const DatabaseArguments& args) {
  if (args.user.empty()) return cli.Fail(absl::InvalidArgumentError("--owner is required"));
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  wire::ShareDatabasesRequest request;
  request.set_user(args.user);
  if (cli.dry_run) return ShowDryRun(cli, *session->client, request);
  const absl::Status shared = session->client->Call<wire::ShareDatabasesReply>(request).status();
  if (!shared.ok()) return cli.Fail(shared);
  cli.environment.out(cli.json ? FieldsJson({{"shared", args.user}})
                               : absl::StrCat("user '", args.user,
                                              "' is not isolated, and sees the shared databases "
                                              "unless it has one of its own\n"));
  return kExitOk;
}

Subcommand ShareDatabasesCommand() {
  const auto args = std::make_shared<DatabaseArguments>();
  return WithOwner(
      {.name = "share",
       .summary = "End a user's isolation, and show it the shared databases if it has none",
       .examples = {{"End the isolation of the user app", "database share --owner app"}},
       .action = WithArguments(&ShareDatabases, args)},
      &args->user);
}

}  // namespace

std::vector<Subcommand> DatabaseCommands() {
  return {{
      .name = "database",
      .summary = "Manage the whole databases of the single port",
      .subcommands = {WithDryRun(CreateDatabaseCommand()),
                      {.name = "list",
                       .summary = "List the databases with their nodes, sizes and limits",
                       .examples = {{"See where each database is", "database list"}},
                       .action = &ShowDatabases,
                       .read_only = true},
                      WithDryRun(MayEvict(MoveDatabaseCommand())),
                      WithDryRun(MayEvict(LimitDatabaseCommand())),
                      WithDryRun(DeleteDatabaseCommand()),
                      WithDryRun(ShareDatabasesCommand())},
  }};
}

}  // namespace slotmesh::admin
