// slotmesh drain, remove-node, replace-node, failover, rolling-restart.
#include <sys/wait.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "admin/cli/change/data_move.h"
#include "admin/cli/change/joiner.h"
#include "admin/cli/change/rolling_restart.h"
#include "admin/cli/change/zone_command.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/module_report.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/session/cluster_client.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Runs the user's command for one node. With `json`, its output goes to standard error.
absl::Status RunCommand(const std::string& command, const wire::Node& node, bool json) {
  const std::string line = absl::StrReplaceAll(
      command,
      {{"{host}", node.host()}, {"{port}", absl::StrCat(ClientPort(node))}, {"{id}", node.id()}});
  const int ended = std::system(absl::StrCat(json ? "exec >&2\n" : "", line).c_str());
  if (ended == 0) return absl::OkStatus();
  const std::string how =
      WIFEXITED(ended) ? absl::StrCat("exit code ", WEXITSTATUS(ended)) : "a signal ended it";
  return absl::AbortedError(absl::StrCat("the command failed (", how, "): ", line));
}

wire::FailoverRequest HandOverRequest(const Invocation& cli) {
  wire::FailoverRequest request;
  SetConsent(cli.accepted, &request);
  return request;
}

struct MemberArguments {
  std::string member;
  std::string role;  // Empty: any.
  bool yes = false;
};

// Completes and runs a request that moves all data off a member. `verb` begins the question.
template <typename Request>
int EmptyMember(const Invocation& cli, const MemberArguments& args, Request request,
                const char* verb) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto member = cli.FindMember(cluster->status(), args.member);
  if (!member.ok()) return cli.Fail(member.status());
  // A member of an older release would ignore the role in the request.
  const absl::Status expected =
      CheckRole(AddressText(**member), RoleOf(**member).value_or(NodeRole::kNone), args.role);
  if (!expected.ok()) return cli.Fail(expected);
  request.set_node((*member)->id());
  SetConsent(cli.accepted, &request);
  return RunDataMove(cli, *cluster,
                     {.request = request,
                      .asks = !args.yes && IsInteractive(cli),
                      .question = absl::StrCat(verb, " ", AddressText(**member), "?")});
}

int Drain(const Invocation& cli, const MemberArguments& args) {
  return EmptyMember(cli, args, wire::DrainRequest(), "Drain");
}

Subcommand DrainCommand() {
  const auto args = std::make_shared<MemberArguments>();
  return {
      .name = "drain",
      .summary = "Move a node's slots and databases to the other shards",
      .examples = {{"Empty a node, and keep it as a member", "drain db4:7000"}},
      .options = {MemberOption(&args->member, "The node"),
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&Drain, args),
  };
}

int RemoveNode(const Invocation& cli, const MemberArguments& args) {
  wire::RemoveNodeRequest request;
  request.set_expected_role(args.role);
  return EmptyMember(cli, args, request, "Remove");
}

Subcommand RemoveNodeCommand() {
  const auto args = std::make_shared<MemberArguments>();
  return {
      .name = "remove-node",
      .summary = "Drain a member, and take it out of the cluster",
      .examples = {{"Shrink the cluster", "remove-node db4:7000"}},
      .options = {MemberOption(&args->member, "The member"),
                  {.name = "--role",
                   .value = &args->role,
                   .help = "Refuse if it has another role, as after a failover",
                   .choices = {"primary", "replica", "arbiter"}},
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&RemoveNode, args),
  };
}

struct ReplaceNodeArguments {
  std::string member;
  std::string new_address;
};

// The new node joins the old node's shard as a replica, and takes over if the old node is the
// primary. The new node then removes the old one from the cluster.
int ReplaceNode(const Invocation& cli, const ReplaceNodeArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const wire::ClusterStatus& before = cluster->status();
  const auto found = cli.FindMember(before, args.member);
  if (!found.ok()) return cli.Fail(found.status());
  const wire::Node& old = **found;
  if (OwnsData(old) && HealthOf(old) == NodeHealth::kFailed) {
    const std::string name = NodeName(before, old.id());
    return cli.Fail(absl::FailedPreconditionError(absl::StrCat(
        name, " is down. Start it again if you can. Otherwise a replica has to take over first ",
        "(slotmesh failover --force). If none is left, add the new node (slotmesh add-node), then "
        "run: slotmesh remove-node ",
        name, " ", ConsentTo(Loss::kDeadShard))));
  }
  const wire::Node* const primary = PrimaryOf(before, old.shard());
  auto joiner = ReadyJoiner(cli, *cluster, args.new_address, primary, old.id());
  if (!joiner.ok()) return cli.Fail(joiner.status());
  if (joiner->request.node().id() == old.id()) {
    return cli.Fail(absl::FailedPreconditionError(absl::StrCat(
        "the node at ", args.new_address, " is that member, and cannot replace itself")));
  }
  if (cli.dry_run) {
    std::vector<std::string>& steps = joiner->rehearsed.steps;
    const std::string removal = absl::StrCat("remove ", AddressText(old), " from the cluster");
    // A member of an older release rehearses only the join.
    if (std::ranges::count(steps, removal) == 0) {
      if (IsPrimary(old))
        steps.push_back(
            absl::StrCat("promote ", args.new_address, " in place of ", AddressText(old)));
      steps.push_back(removal);
    }
    return joiner->rehearsed.Show(cli);
  }
  const auto work = [&](const AdminClient::OnProgress& on_progress) -> absl::Status {
    RETURN_IF_ERROR(cluster->entry().Change(joiner->request, on_progress));
    const auto now = cluster->entry().Status();
    if (!now.ok()) return now.status();
    // The new node may have the old one's address.
    const auto joined = FindMember(*now, joiner->request.node().id());
    if (!joined.ok()) return joined.status();
    const wire::Node* const leaving = FindById(*now, old.id());
    if (leaving != nullptr && IsPrimary(*leaving) && primary != nullptr) {
      RETURN_IF_ERROR(cluster->Change(**joined, HandOverRequest(cli), on_progress));
    }
    wire::RemoveNodeRequest remove;
    remove.set_node(old.id());
    return cluster->Change(**joined, remove, on_progress);
  };
  const int code = cli.ShowProgress(work);
  WarnIfOpen(args.new_address, cli.connect, cli.environment);  // The join may change its users.
  return code;
}

Subcommand ReplaceNodeCommand() {
  const auto args = std::make_shared<ReplaceNodeArguments>();
  return {
      .name = "replace-node",
      .summary = "Give a member's role and data to a fresh node",
      .examples = {{"Move from db2 to db5", "replace-node db2:7000 db5:7000"}},
      .options = {MemberOption(&args->member, "The member that goes"),
                  {.name = "new",
                   .value = &args->new_address,
                   .help = "HOST:PORT of the new node",
                   .required = true,
                   .completes = Completes::kAddress}},
      .action = WithArguments(&ReplaceNode, args),
  };
}

struct FailoverArguments {
  std::string member;  // A replica, or a primary whose best replica takes over.
  bool force = false;
  bool promote = false;    // Does nothing if the member is the primary.
  bool step_down = false;  // Does nothing if the member is a replica.
  std::vector<std::string> zones;
  bool yes = false;
};

// One line for each module in which the shard's members differ.
std::string ModuleWarnings(const ClusterClient& cluster, const std::string& shard) {
  const auto asked = [&](const wire::Node& node) {
    return node.shard() == shard && IsOnline(node);
  };
  auto answers = cluster.CallEach<wire::ModulesReply>(wire::ModulesRequest(), asked);
  std::erase_if(answers, [](const auto& one) { return !one.reply.ok(); });
  std::string text;
  for (const std::string& warning : ReportOf(answers).warnings) text += warning + "\n";
  return text;
}

int Failover(const Invocation& cli, const FailoverArguments& args) {
  if (args.member.empty() == args.zones.empty())
    return cli.Fail(absl::InvalidArgumentError("give either a member or --to-zone"));
  if (args.member.empty() && (args.promote || args.step_down))
    return cli.Fail(absl::InvalidArgumentError("--promote and --step-down need a member"));
  wire::FailoverRequest request = HandOverRequest(cli);
  request.set_force(args.force);
  if (!args.zones.empty()) return FailOverToZones(cli, args.zones, request, args.yes);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const wire::ClusterStatus& status = cluster->status();
  const auto named = cli.FindMember(status, args.member);
  if (!named.ok()) return cli.Fail(named.status());
  const wire::Node* next = *named;
  const bool is_primary = IsPrimary(*next);
  const std::string name = NodeName(status, next->id());
  if (is_primary ? args.promote : args.step_down) {
    if (cli.dry_run) return DryRun().Show(cli);
    return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
      wire::Progress done;
      SetPhase(Phase::kDone, &done);
      done.set_text(absl::StrCat(name, is_primary ? " is the primary" : " is not a primary"));
      done.set_finished(true);
      on_progress(done);
      return absl::OkStatus();
    });
  }
  if (is_primary) next = BestReplica(status, next->shard(), args.force ? AnyMember : FollowsStream);
  if (next == nullptr || !IsReplica(*next)) {
    return cli.Fail(
        absl::FailedPreconditionError(absl::StrCat(name, " has no replica that could take over")));
  }
  if (!args.promote && !args.step_down && !cli.dry_run) {
    cli.ForText().out(absl::StrCat(name, is_primary ? " is to step down" : " is to be promoted",
                                   ". Without ", is_primary ? "--step-down" : "--promote",
                                   ", repeating this command reverses that.\n"));
  }
  cli.ForText().out(ModuleWarnings(*cluster, next->shard()));
  const absl::StatusOr<AdminClient*> replica = cluster->AdminOf(*next);
  return replica.ok() ? RunOrRehearse(cli, **replica, request) : cli.Fail(replica.status());
}

Subcommand FailoverCommand() {
  const auto args = std::make_shared<FailoverArguments>();
  return {
      .name = "failover",
      .summary = "Make a replica the primary, without losing a write",
      .examples = {{"Make sure that db1 is a replica before its maintenance",
                    "failover db1:7000 --step-down"},
                   {"Move all primaries to the second site", "failover --to-zone b1,b2,b3"}},
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The replica, or the primary that steps down",
                   .completes = Completes::kMember},
                  {.name = "--to-zone",
                   .value = &args->zones,
                   .help = "Move all primaries to these zones, and keep them there",
                   .value_name = "ZONE",
                   .comma_separated = true,
                   .one_value_each = true},
                  {.name = "--force",
                   .value = &args->force,
                   .help = "Do not ask the primary; what it wrote last may be lost"},
                  {.name = "--promote",
                   .value = &args->promote,
                   .help = "Do nothing if the member is the primary already"},
                  {.name = "--step-down",
                   .value = &args->step_down,
                   .help = "Do nothing if the member is a replica already",
                   .excludes = "--promote"},
                  {.name = "--yes",
                   .value = &args->yes,
                   .help = "Do not ask before a forced --to-zone"}},
      .action = WithArguments(&Failover, args),
  };
}

// Returns 0 for a member of an older release, which cannot say whether its files keep its keys.
absl::StatusOr<uint64_t> KeysLostOnRestart(const ClusterClient& cluster, const wire::Node& node) {
  const auto reply = cluster.Call<wire::HoldingsReply>(node, wire::HoldingsRequest());
  if (!reply.ok() && !absl::IsUnimplemented(reply.status())) return reply.status();
  return reply.ok() && reply->lost_on_restart() ? reply->keys() : 0;
}

// A member starts its program twice for the check, and gives up on each after 20 s.
constexpr absl::Duration kRestartCheckTimeout = absl::Seconds(45);

// A member of an older release cannot check itself, and passes.
absl::Status CheckRestart(const ClusterClient& cluster, const wire::Node& node) {
  const auto able = cluster.Call<wire::CheckRestartReply>(node, wire::CheckRestartRequest(),
                                                          kRestartCheckTimeout);
  return absl::IsUnimplemented(able.status()) ? absl::OkStatus() : able.status();
}

absl::Status AskToRestart(const ClusterClient& cluster, const wire::Node& node) {
  return cluster.Call<wire::RestartReply>(node, wire::RestartRequest(), kRestartCheckTimeout)
      .status();
}

struct RollingRestartArguments {
  std::string command;  // Empty: each node restarts itself.
  bool allow_gaps = false;
  absl::Duration node_timeout = absl::Minutes(10);
};

int RollingRestart(const Invocation& cli, const RollingRestartArguments& args) {
  auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  DryRun run;
  RestartEnvironment environment;
  environment.look = [&](const std::string& without) -> absl::StatusOr<wire::ClusterStatus> {
    RETURN_IF_ERROR(cluster->RefreshWithout(without));
    return cluster->status();
  };
  environment.serves = [&](const wire::Node& node) {
    const auto status = cluster->Call<wire::ClusterStatus>(node, wire::StatusRequest());
    return status.ok() && IsServing(*status);
  };
  environment.fail_over = [&](const wire::Node& node) -> absl::Status {
    const wire::FailoverRequest request = HandOverRequest(cli);
    ASSIGN_OR_RETURN(AdminClient* const replica, cluster->AdminOf(node));
    if (cli.dry_run) return run.Rehearse(*replica, request);
    return replica->Change(request, [&](const wire::Progress& progress) {
      if (IsIn(progress, Phase::kRisk)) environment.report(progress.text());
    });
  };
  environment.check_restart = [&](const wire::Node& node) {
    // A command may start another program, or use other files.
    return args.command.empty() ? CheckRestart(*cluster, node) : absl::OkStatus();
  };
  environment.copies_needed = [&](const wire::Node& node) {
    // Only a warning depends on the number, so a user who may not read it can still restart.
    return CopiesNeededForWrites(*cluster, node).value_or(1);
  };
  environment.claims = StopClaimsOn(*cluster);
  environment.restart = [&](const wire::Node& node) {
    ExcuseReplica(*cluster, node);
    absl::Status begun = args.command.empty() ? AskToRestart(*cluster, node)
                                              : RunCommand(args.command, node, cli.json);
    if (!begun.ok()) WithdrawExcuse(*cluster, node);
    return begun;
  };
  environment.keys_lost_on_restart = [&](const wire::Node& node) {
    return KeysLostOnRestart(*cluster, node);
  };
  environment.now = cli.environment.now;
  environment.sleep = cli.environment.sleep;
  environment.report = [&](const std::string& line) {
    if (cli.dry_run) return run.steps.push_back(line);
    (cli.json ? cli.environment.err : cli.environment.out)(line + "\n");
  };
  environment.warn = [&](const std::string& line) {
    if (cli.dry_run) return run.notes.push_back(line);
    cli.environment.err(absl::StrCat("slotmesh: ", line, "\n"));
  };
  const absl::Time start = cli.environment.now();
  const auto restarted =
      RestartAll(environment, {.allow_gaps = args.allow_gaps,
                               .accept_data_loss = cli.accepted.Has(Loss::kUnsavedKeys),
                               .timeout_per_node = args.node_timeout,
                               .dry_run = cli.dry_run});
  if (cli.dry_run) return run.Show(cli, restarted.status());
  if (!restarted.ok()) return cli.Fail(restarted.status());
  const double seconds = absl::ToDoubleSeconds(cli.environment.now() - start);
  cli.environment.out(cli.json
                          ? RestartedJson(*restarted, seconds)
                          : absl::StrCat("All ", restarted->size(), " nodes were restarted.\n"));
  return kExitOk;
}

Subcommand RollingRestartCommand() {
  const auto args = std::make_shared<RollingRestartArguments>();
  return {
      .name = "rolling-restart",
      .summary = "Restart all nodes, one at a time",
      .examples = {{"Let each node restart itself", "rolling-restart"},
                   {"Restart them through a script of yours",
                    "rolling-restart --command '/opt/bin/restart-node {host} {port}'"}},
      .options =
          {{.name = "--command",
            .value = &args->command,
            .help =
                "Shell command that restarts {host}:{port} ({id}); else the node does it itself",
            .value_name = "COMMAND"},
           {.name = "--allow-gaps",
            .value = &args->allow_gaps,
            .help = "Also primaries without a replica, whose slots nobody serves meanwhile"},
           {.name = "--node-timeout",
            .value = &args->node_timeout,
            .help = "How long to wait for each node's turn, and for its return",
            .range = Option::Range{1, 14 * 86'400},
            .shows_default = true}},
      .action = WithArguments(&RollingRestart, args),
  };
}

}  // namespace

std::vector<Subcommand> MemberCommands() {
  return {
      WithDryRun(MayLose(kLossesOfMoves, DrainCommand())),
      WithDryRun(MayLose(kLossesOfMoves.With({Loss::kLastCopy, Loss::kDeadShard, Loss::kBackupGap}),
                         RemoveNodeCommand())),
      WithDryRun(
          MayLose({Loss::kNodeKeys, Loss::kLastCopy, Loss::kEvictions}, ReplaceNodeCommand())),
      WithDryRun(
          MayLose({Loss::kRecentWrites, Loss::kLastCopy, Loss::kEvictions}, FailoverCommand())),
      WithDryRun(MayLose({Loss::kUnsavedKeys, Loss::kEvictions}, RollingRestartCommand())),
  };
}

}  // namespace slotmesh::admin
