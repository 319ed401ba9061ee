// slotmesh create, add-node, reshard, rebalance: form a cluster, grow it, distribute its slots.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "admin/cli/change/locked_joiner.h"
#include "admin/cli/commands.h"
#include "admin/cli/render.h"
#include "admin/session/newcomer.h"

namespace slotmesh::admin {
namespace {

struct CreateArguments {
  std::vector<std::string> nodes;
  int replicas = 0;
};

int Create(const Invocation& cli, const CreateArguments& args) {
  const ConnectOptions connect = ForNewcomer(cli.connect);
  std::vector<HostPort> founders;
  for (const std::string& node : args.nodes) {
    const auto address = ParseHostPort(node);
    if (!address.ok()) return cli.Fail(address.status());
    founders.push_back(*address);
  }
  const auto session = ConnectTo(founders[0], connect, cli.environment);
  if (!session.ok()) return cli.Fail(session.status());
  const auto open = ClientPorts(connect);
  if (!open.ok()) return cli.Fail(open.status());
  if (auto fit = CheckFounders(founders, *open, cli.environment.sleep); !fit.ok()) {
    return cli.Fail(fit);
  }
  for (const std::string& node : args.nodes) WarnIfOpen(node, cli.connect, cli.environment);
  wire::FormRequest request;
  request.set_replicas(static_cast<uint32_t>(args.replicas));
  for (size_t i = 1; i < args.nodes.size(); ++i) {
    auto address = LocateForJoin(args.nodes[i], cli.connect);
    if (!address.ok()) return cli.Fail(address.status());
    *request.add_others() = *std::move(address);
  }
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return session->client->Change(request, on_progress);
  });
}

Subcommand CreateCommand() {
  const auto args = std::make_shared<CreateArguments>();
  return {
      .name = "create",
      .summary = "Form a cluster of fresh nodes, of which one may have data",
      .examples = {{"Form three shards", "create db1:7000 db2:7000 db3:7000"},
                   {"Give each shard a replica",
                    "create a:7000 b:7000 c:7000 d:7000 e:7000 f:7000 --replicas 1"}},
      .options = {{.name = "nodes",
                   .value = &args->nodes,
                   .help = "HOST:PORT of each node",
                   .required = true,
                   .completes = Completes::kAddress},
                  {.name = "--replicas",
                   .value = &args->replicas,
                   .help = "Replicas for each primary",
                   .shows_default = true}},
      .action = WithArguments(&Create, args),
  };
}

struct AddNodeArguments {
  std::string node;
  std::string replica_of;
  bool accept_data_loss = false;
};

int AddNode(const Invocation& cli, const AddNodeArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  wire::AddNodeRequest request;
  request.set_accept_data_loss(args.accept_data_loss);
  if (!args.replica_of.empty()) {
    const auto member = cli.FindMember(cluster->status(), args.replica_of);
    if (!member.ok()) return cli.Fail(member.status());
    const absl::Status able = CheckCanReplicate(cluster->entry(), args.node, **member, cli.connect);
    if (!able.ok()) return cli.Fail(able);
    request.set_replica_of((*member)->id());
  }
  const absl::Status ready =
      PrepareJoiner(args.node, cli.connect, cluster->status(), args.accept_data_loss);
  auto address = ready.ok() ? LocateForJoin(args.node, cli.connect) : ready;
  if (absl::IsUnauthenticated(ready)) {
    address = LocateLockedJoiner(cli, cluster->status(), args.node, ready);
  }
  if (!address.ok()) return cli.Fail(address.status());
  *request.mutable_node() = *std::move(address);
  const int code = cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return cluster->entry().Change(request, on_progress);
  });
  WarnIfOpen(args.node, cli.connect, cli.environment);  // The join may change its users.
  return code;
}

Subcommand AddNodeCommand() {
  const auto args = std::make_shared<AddNodeArguments>();
  return {
      .name = "add-node",
      .summary = "Join a fresh node to the cluster",
      .examples = {{"Add a primary, which gets its slots from a rebalance", "add-node db4:7000"},
                   {"Add a replica", "add-node db5:7000 --replica-of db4:7000"}},
      .options = {{.name = "new",
                   .value = &args->node,
                   .help = "HOST:PORT of the new node",
                   .required = true,
                   .completes = Completes::kAddress},
                  {.name = "--replica-of",
                   .value = &args->replica_of,
                   .help = "A member of the shard that it becomes a replica of (else: a primary)",
                   .completes = Completes::kMember},
                  {.name = "--accept-data-loss",
                   .value = &args->accept_data_loss,
                   .help = "Remove the keys that the new node holds"}},
      .action = WithArguments(&AddNode, args),
  };
}

struct ReshardArguments {
  std::string to;
  int slots = 0;
  std::vector<std::string> from;
  bool yes = false;
  bool dry_run = false;
};

int Reshard(const Invocation& cli, const ReshardArguments& args) {
  const bool ask = !args.yes && !args.dry_run;
  const absl::Status can_ask = cli.CheckCanAsk("to move the slots, or --dry-run to see the plan");
  if (ask && !can_ask.ok()) return cli.Fail(can_ask);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const wire::ClusterStatus& names = cluster->status();
  wire::ReshardRequest request;
  request.set_to(args.to);
  if (auto named = cli.ToId(names, request.mutable_to()); !named.ok()) return cli.Fail(named);
  request.set_slots(static_cast<uint32_t>(args.slots));
  for (std::string from : args.from) {
    if (auto named = cli.ToId(names, &from); !named.ok()) return cli.Fail(named);
    request.add_from(from);
  }
  request.set_dry_run(true);
  wire::Progress plan;
  const absl::Status planned =
      cluster->entry().Change(request, [&](const wire::Progress& progress) {
        if (progress.phase() == "plan") plan = progress;
      });
  if (!planned.ok()) return cli.Fail(planned);
  if (args.dry_run && cli.json) cli.environment.out(PlanJson(plan));
  if (!cli.json) cli.environment.out(PlanText(plan, names, cli.terminal_width()));
  if (args.dry_run) return kExitOk;
  if (ask && !cli.Confirm(absl::StrCat("Move ", plan.slots_total(), " slots?"))) {
    return cli.Fail(absl::CancelledError("nothing was moved"));
  }
  request.set_dry_run(false);
  return cli.ShowProgress([&](const AdminClient::OnProgress& on_progress) {
    return cluster->entry().Change(request, on_progress);
  });
}

Subcommand ReshardCommand() {
  const auto args = std::make_shared<ReshardArguments>();
  return {
      .name = "reshard",
      .summary = "Move slots to a node while it serves clients",
      .examples = {{"Move 1000 slots between two nodes",
                    "reshard --from db1:7000 --to db4:7000 --slots 1000"}},
      .options = {{.name = "--to",
                   .value = &args->to,
                   .help = "The node that gets them",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "--slots",
                   .value = &args->slots,
                   .help = "How many",
                   .required = true,
                   .range = Option::Range{1, 16384}},
                  {.name = "--from",
                   .value = &args->from,
                   .help = "The nodes that give them (all others, if not named)",
                   .comma_separated = true,
                   .completes = Completes::kMember},
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"},
                  {.name = "--dry-run", .value = &args->dry_run, .help = "Show the plan only"}},
      .action = WithArguments(&Reshard, args),
  };
}

struct RebalanceArguments {
  std::string by = "slots";
  std::vector<std::string> weights;  // Each is "NODE=WEIGHT".
  double threshold_percent = -1;     // Negative if it is not given.
  bool dry_run = false;
};

// Prints the loads and the plan as text. With JSON, it adds the loads to the plan and the result.
absl::Status RunRebalance(const Invocation& cli, const RebalanceArguments& args,
                          const wire::RebalanceRequest& request, AdminClient& client,
                          const wire::ClusterStatus& names, const AdminClient::OnProgress& next) {
  wire::RebalanceByLoadRequest by_load;
  by_load.set_by(args.by == "cpu" ? by_load.CPU : by_load.MEMORY);
  *by_load.mutable_options() = request;
  const size_t width = args.by == "slots" ? cli.terminal_width() : cli.environment.width;
  wire::Progress balance;
  const auto show = [&](wire::Progress progress) {
    if (progress.phase() == "balance") {
      balance = progress;
      if (!cli.json) cli.environment.out(BalanceText(balance, names, args.by == "cpu", width));
    }
    if (!cli.json && !progress.plan().empty())
      cli.environment.out(PlanText(progress, names, width));
    if (progress.phase() == "plan" || progress.finished()) {
      *progress.mutable_balances() = balance.balances();
      *progress.mutable_obstacles() = balance.obstacles();
    }
    next(progress);
  };
  if (args.by == "slots") return client.Change(request, show);
  absl::Status status = client.Change(by_load, show);
  if (!absl::IsUnimplemented(status)) return status;
  return absl::FailedPreconditionError("the member runs an older release, which knows no --by");
}

int Rebalance(const Invocation& cli, const RebalanceArguments& args) {
  // Measured loads vary more than numbers of slots do.
  const double usual_threshold = args.by == "slots" ? 2 : 5;
  wire::RebalanceRequest request;
  request.set_threshold_percent(args.threshold_percent < 0 ? usual_threshold
                                                           : args.threshold_percent);
  request.set_dry_run(args.dry_run);
  for (const std::string& text : args.weights) {
    wire::Weight* const weight = request.add_weights();
    const size_t equals = text.rfind('=');
    double value = 0;
    if (equals == std::string::npos || !absl::SimpleAtod(text.substr(equals + 1), &value)) {
      return cli.Fail(
          absl::InvalidArgumentError(absl::StrCat("not a weight: ", text, " (NODE=NUMBER)")));
    }
    weight->set_node(text.substr(0, equals));
    weight->set_weight(value);
  }
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  for (wire::Weight& weight : *request.mutable_weights()) {
    if (auto named = cli.ToId(cluster->status(), weight.mutable_node()); !named.ok())
      return cli.Fail(named);
  }
  const auto rebalance = [&](const AdminClient::OnProgress& on_progress) {
    return RunRebalance(cli, args, request, cluster->entry(), cluster->status(), on_progress);
  };
  if (!cli.json || !args.dry_run) return cli.ShowProgress(rebalance);
  wire::Progress plan;
  const absl::Status status = rebalance([&](const wire::Progress& progress) {
    if (progress.phase() == "plan") plan = progress;
  });
  if (!status.ok()) return cli.Fail(status);
  cli.environment.out(PlanJson(plan));
  return kExitOk;
}

Subcommand RebalanceCommand() {
  const auto args = std::make_shared<RebalanceArguments>();
  return {
      .name = "rebalance",
      .summary = "Even out the shards' slots, memory or CPU time",
      .examples = {{"Show the plan that evens out the memory", "rebalance --by memory --dry-run"},
                   {"Give one node a double share of the slots", "rebalance --weight db4:7000=2"}},
      .options = {{.name = "--by",
                   .value = &args->by,
                   .help = "What to even out. With whole databases, slots also weighs their bytes",
                   .shows_default = true,
                   .choices = {"slots", "memory", "cpu"}},
                  {.name = "--weight",
                   .value = &args->weights,
                   .help = "A node's share, which is 1 by default. 0 empties it",
                   .value_name = "MEMBER=WEIGHT",
                   .comma_separated = true,
                   .completes = Completes::kMember},
                  {.name = "--threshold",
                   .value = &args->threshold_percent,
                   .help = "Do nothing if no node is off by more percent (default: 2, and 5 for "
                           "memory and cpu)",
                   .value_name = "PERCENT",
                   .range = Option::Range{0, 100}},
                  {.name = "--dry-run", .value = &args->dry_run, .help = "Show the plan only"}},
      .action = WithArguments(&Rebalance, args),
  };
}

}  // namespace

std::vector<Subcommand> LayoutCommands() {
  return {
      CreateCommand(),
      AddNodeCommand(),
      ReshardCommand(),
      RebalanceCommand(),
  };
}

}  // namespace slotmesh::admin
