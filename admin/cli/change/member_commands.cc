// slotmesh drain, remove-node, replace-node, failover, rolling-restart.
#include <sys/wait.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "admin/cli/change/rolling_restart.h"
#include "admin/cli/commands.h"
#include "admin/cli/members.h"
#include "admin/cli/module_report.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"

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

absl::Status AskMember(Members& members, const wire::Node& node, wire::ClusterStatus* status) {
  return members.With(node, [status](AdminClient& client) {
    absl::StatusOr<wire::ClusterStatus> answer = client.Status();
    if (answer.ok()) *status = *std::move(answer);
    return answer.status();
  });
}

// Returns the status from the first member of `known` that answers, skipping the id `without`.
absl::StatusOr<wire::ClusterStatus> LookFromElsewhere(Members& members,
                                                      const wire::ClusterStatus& known,
                                                      const std::string& without) {
  absl::Status last = absl::UnavailableError("there is no other member to ask");
  for (const wire::Node& node : known.nodes()) {
    if (node.id() == without) continue;
    wire::ClusterStatus status;
    last = AskMember(members, node, &status);
    if (last.ok()) return status;
  }
  return last;
}

struct MemberArguments {
  std::string member;
};

int Drain(const Invocation& cli, const MemberArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  const auto member = cli.FindMember(*status, args.member);
  if (!member.ok()) return cli.Fail(member.status());
  wire::DrainRequest request;
  request.set_node((*member)->id());
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return session->client->Change(request, on_progress);
  });
}

Subcommand DrainCommand() {
  const auto args = std::make_shared<MemberArguments>();
  return {
      .name = "drain",
      .summary = "Move a node's slots and databases to the other shards",
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The node",
                   .required = true,
                   .completes = Completes::kMember}},
      .action = WithArguments(&Drain, args),
  };
}

struct RemoveNodeArguments {
  std::string member;
  bool accept_data_loss = false;
};

int RemoveNode(const Invocation& cli, const RemoveNodeArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  const auto member = cli.FindMember(*status, args.member);
  if (!member.ok()) return cli.Fail(member.status());
  wire::RemoveNodeRequest request;
  request.set_accept_data_loss(args.accept_data_loss);
  request.set_node((*member)->id());
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return session->client->Change(request, on_progress);
  });
}

Subcommand RemoveNodeCommand() {
  const auto args = std::make_shared<RemoveNodeArguments>();
  return {
      .name = "remove-node",
      .summary = "Take a member out of the cluster, its slots moved to the others first",
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The member",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "--accept-data-loss",
                   .value = &args->accept_data_loss,
                   .help = "If it is a dead primary: discard its keys, share out its slots empty"}},
      .action = WithArguments(&RemoveNode, args),
  };
}

struct ReplaceNodeArguments {
  std::string member;
  std::string new_address;
  bool accept_data_loss = false;
};

// The new node joins the old node's shard as a replica, and takes over if the old node is the
// primary. The new node then removes the old one from the cluster.
int ReplaceNode(const Invocation& cli, const ReplaceNodeArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto before = session->client->Status();
  if (!before.ok()) return cli.Fail(before.status());
  const auto found = cli.FindMember(*before, args.member);
  if (!found.ok()) return cli.Fail(found.status());
  const wire::Node& old = **found;
  if (OwnsData(old) && HealthOf(old) == NodeHealth::kFailed) {
    const std::string name = NodeName(*before, old.id());
    return cli.Fail(absl::FailedPreconditionError(absl::StrCat(
        name, " is down: a replica has to take over first (slotmesh failover --force). If none is ",
        "left, add the new node (slotmesh add-node), then run: slotmesh remove-node ", name,
        " --accept-data-loss")));
  }
  const wire::Node* const primary = PrimaryOf(*before, old.shard());
  if (primary != nullptr) {
    const absl::Status able = CheckCanReplicate(*session, args.new_address, *primary, cli.connect);
    if (!able.ok()) return cli.Fail(able);
  }
  if (auto ready = PrepareJoiner(args.new_address, cli.connect, *before, args.accept_data_loss);
      !ready.ok()) {
    return cli.Fail(ready);
  }
  std::string new_id;  // The new node may have the address of the old one.
  auto address = LocateForJoin(args.new_address, cli.connect, &new_id);
  if (!address.ok()) return cli.Fail(address.status());
  Members members(*session->auth);
  const auto work = [&](const AdminClient::OnProgress& on_progress) -> absl::Status {
    wire::AddNodeRequest add;
    *add.mutable_node() = *address;
    add.set_accept_data_loss(args.accept_data_loss);
    if (primary != nullptr) add.set_replica_of(primary->id());
    if (auto done = session->client->Change(add, on_progress); !done.ok()) return done;
    const auto now = session->client->Status();
    if (!now.ok()) return now.status();
    const auto joined = FindMember(*now, new_id);
    if (!joined.ok()) return joined.status();
    const wire::Node* const leaving = FindById(*now, old.id());
    if (leaving != nullptr && IsPrimary(*leaving) && primary != nullptr) {
      auto done = members.With(**joined, [&](AdminClient& client) {
        return client.Change(wire::FailoverRequest(), on_progress);
      });
      if (!done.ok()) return done;
    }
    wire::RemoveNodeRequest remove;
    remove.set_node(old.id());
    return members.With(**joined,
                        [&](AdminClient& client) { return client.Change(remove, on_progress); });
  };
  const int code = cli.ShowProgress(work);
  WarnIfOpen(args.new_address, cli.connect, cli.environment);  // The join may change its users.
  return code;
}

Subcommand ReplaceNodeCommand() {
  const auto args = std::make_shared<ReplaceNodeArguments>();
  return {
      .name = "replace-node",
      .summary = "Put a fresh node in a member's place, with its data and its slots",
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The member that goes",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "new",
                   .value = &args->new_address,
                   .help = "HOST:PORT of the new node",
                   .required = true},
                  {.name = "--accept-data-loss",
                   .value = &args->accept_data_loss,
                   .help = "Remove the keys that the new node holds"}},
      .action = WithArguments(&ReplaceNode, args),
  };
}

struct FailoverArguments {
  std::string member;  // A replica, or a primary whose best replica takes over.
  bool force = false;
  bool accept_data_loss = false;
  bool promote = false;    // Does nothing if the member is the primary.
  bool step_down = false;  // Does nothing if the member is a replica.
};

// One line for each module in which the shard's members differ.
std::string ModuleWarnings(wire::ClusterStatus status, const std::string& shard, Members& members) {
  auto& nodes = *status.mutable_nodes();
  const auto is_outside = [&](const wire::Node& node) { return node.shard() != shard; };
  nodes.erase(std::remove_if(nodes.begin(), nodes.end(), is_outside), nodes.end());
  auto answers = members.AskAll<wire::ModulesReply>(status, wire::ModulesRequest());
  std::erase_if(answers, [](const Members::MemberModules& one) { return !one.reply.ok(); });
  std::string text;
  for (const std::string& warning : ReportOf(answers).warnings) text += warning + "\n";
  return text;
}

int Failover(const Invocation& cli, const FailoverArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  const auto status = session->client->Status();
  if (!status.ok()) return cli.Fail(status.status());
  const auto named = cli.FindMember(*status, args.member);
  if (!named.ok()) return cli.Fail(named.status());
  const wire::Node* next = *named;
  const bool is_primary = IsPrimary(*next);
  const std::string name = NodeName(*status, next->id());
  if (is_primary ? args.promote : args.step_down) {
    return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
      wire::Progress done;
      done.set_phase("done");
      done.set_text(absl::StrCat(name, is_primary ? " is the primary" : " is not a primary"));
      done.set_finished(true);
      on_progress(done);
      return absl::OkStatus();
    });
  }
  if (is_primary) next = BestReplica(*status, next->shard());
  if (next == nullptr || !IsReplica(*next)) {
    return cli.Fail(
        absl::FailedPreconditionError(absl::StrCat(name, " has no replica that could take over")));
  }
  if (!args.promote && !args.step_down) {
    cli.ForText().out(absl::StrCat(name, is_primary ? " steps down" : " is promoted", ". Without ",
                                   is_primary ? "--step-down" : "--promote",
                                   ", repeating this command reverses that.\n"));
  }
  Members members(*session->auth);
  cli.ForText().out(ModuleWarnings(*status, next->shard(), members));
  wire::FailoverRequest request;
  request.set_force(args.force);
  request.set_accept_data_loss(args.accept_data_loss);
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return members.With(*next,
                        [&](AdminClient& client) { return client.Change(request, on_progress); });
  });
}

Subcommand FailoverCommand() {
  const auto args = std::make_shared<FailoverArguments>();
  return {
      .name = "failover",
      .summary = "Make a replica its shard's primary, without losing a write",
      .options = {{.name = "member",
                   .value = &args->member,
                   .help = "The replica, or the primary that makes way",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "--force",
                   .value = &args->force,
                   .help = "Do not ask the primary; what it wrote last may be lost"},
                  {.name = "--accept-data-loss",
                   .value = &args->accept_data_loss,
                   .help = "Also where writes that were acknowledged as synced are lost",
                   .needs = "--force"},
                  {.name = "--promote",
                   .value = &args->promote,
                   .help = "Do nothing if the member is the primary already"},
                  {.name = "--step-down",
                   .value = &args->step_down,
                   .help = "Do nothing if the member is a replica already",
                   .excludes = "--promote"}},
      .action = WithArguments(&Failover, args),
  };
}

// Returns 0 for a member of an older release, which cannot say whether its files keep its keys.
absl::StatusOr<uint64_t> KeysLostOnRestart(Members& members, const wire::Node& node) {
  uint64_t keys = 0;
  const absl::Status asked = members.With(node, [&keys](AdminClient& client) {
    const auto reply = client.Call<wire::HoldingsReply>(wire::HoldingsRequest());
    if (reply.ok() && reply->lost_on_restart()) keys = reply->keys();
    return reply.status();
  });
  if (!asked.ok() && !absl::IsUnimplemented(asked)) return asked;
  return keys;
}

// A member starts its program twice for the check, and gives up on each after 20 s.
constexpr absl::Duration kRestartCheckTimeout = absl::Seconds(45);

// A member of an older release cannot check itself, and passes.
absl::Status CheckRestart(Members& members, const wire::Node& node) {
  const absl::Status able = members.With(node, [](AdminClient& client) {
    return client.Call<wire::CheckRestartReply>(wire::CheckRestartRequest()).status();
  });
  return absl::IsUnimplemented(able) ? absl::OkStatus() : able;
}

struct RollingRestartArguments {
  std::string command;  // Empty: each node restarts itself.
  bool allow_gaps = false;
  bool accept_data_loss = false;
  double seconds_per_node = 600;
};

int RollingRestart(const Invocation& cli, const RollingRestartArguments& args) {
  const auto session = cli.Connect();
  if (!session.ok()) return cli.Fail(session.status());
  auto known = session->client->Status();
  if (!known.ok()) return cli.Fail(known.status());
  Members members(*session->auth);
  RestartEnvironment environment;
  environment.look = [&](const std::string& without) {
    auto status = LookFromElsewhere(members, *known, without);
    if (status.ok()) known = status;
    return status;
  };
  environment.serves = [&](const wire::Node& node) {
    wire::ClusterStatus status;
    return AskMember(members, node, &status).ok() && IsServing(status);
  };
  environment.fail_over = [&](const wire::Node& node) {
    return members.With(node, [](AdminClient& client) {
      return client.Change(wire::FailoverRequest(), [](const wire::Progress&) {});
    });
  };
  Members patient(*session->auth, kRestartCheckTimeout);
  environment.check_restart = [&](const wire::Node& node) {
    // A command may start another program, or use other files.
    return args.command.empty() ? CheckRestart(patient, node) : absl::OkStatus();
  };
  environment.claims = members.ForStopClaims();
  environment.restart = [&](const wire::Node& node) {
    if (!args.command.empty()) return RunCommand(args.command, node, cli.json);
    return patient.With(node, [](AdminClient& client) {
      return client.Call<wire::RestartReply>(wire::RestartRequest()).status();
    });
  };
  environment.keys_lost_on_restart = [&](const wire::Node& node) {
    return KeysLostOnRestart(members, node);
  };
  environment.now = cli.environment.now;
  environment.sleep = cli.environment.sleep;
  environment.report = [&](const std::string& line) {
    (cli.json ? cli.environment.err : cli.environment.out)(line + "\n");
  };
  const absl::Time start = cli.environment.now();
  const auto restarted =
      RestartAll(environment, {.allow_gaps = args.allow_gaps,
                               .accept_data_loss = args.accept_data_loss,
                               .timeout_per_node = absl::Seconds(args.seconds_per_node)});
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
      .summary = "Restart all nodes, one by one, while clients go on",
      .options =
          {{.name = "--command",
            .value = &args->command,
            .help =
                "Shell command that restarts {host}:{port} ({id}); else the node does it itself"},
           {.name = "--allow-gaps",
            .value = &args->allow_gaps,
            .help = "Also primaries without a replica, whose slots nobody serves meanwhile"},
           {.name = "--accept-data-loss",
            .value = &args->accept_data_loss,
            .help = "Also such primaries without persistence, which lose their keys"},
           {.name = "--node-timeout",
            .value = &args->seconds_per_node,
            .help = "Seconds to wait for each node's turn, and for its return",
            .range = Option::Range{1, 1e6},
            .shows_default = true}},
      .action = WithArguments(&RollingRestart, args),
  };
}

}  // namespace

std::vector<Subcommand> MemberCommands() {
  return {
      DrainCommand(),    RemoveNodeCommand(),     ReplaceNodeCommand(),
      FailoverCommand(), RollingRestartCommand(),
  };
}

}  // namespace slotmesh::admin
