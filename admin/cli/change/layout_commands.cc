// slotmesh create, add-node, reshard, rebalance: form a cluster, grow it, distribute its slots.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/cli/change/data_move.h"
#include "admin/cli/change/inventory_nodes.h"
#include "admin/cli/change/joiner.h"
#include "admin/cli/commands.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/slot_list.h"
#include "admin/resp/fan_out.h"
#include "admin/resp/layout.h"
#include "admin/session/newcomer.h"
#include "slots/cluster_size.h"

namespace slotmesh::admin {
namespace {

struct CreateArguments {
  std::vector<std::string> nodes;
  int replicas = 0;
};

// Waits until each founder admits the user and knows the owners of all slots. Warns of those that
// do not within the timeout.
void AwaitFounders(const Invocation& cli, const std::vector<HostPort>& founders,
                   const OpenConnection& open) {
  constexpr absl::Duration kPause = absl::Milliseconds(100);
  const absl::Time end = cli.environment.now() + cli.connect.timeout();
  const auto await = [&](const HostPort& founder) -> std::string {
    for (; cli.environment.now() < end; cli.environment.sleep(kPause)) {
      const auto layout = LayoutFinder(founder, open, LayoutRights::kOperator).Ask();
      if (layout.ok() && !std::ranges::contains(Routes(*layout).owner, Routes::kNobody)) return "";
    }
    return absl::StrCat("slotmesh: warning: ", ToText(founder), " has not confirmed the slots.\n");
  };
  cli.environment.err(absl::StrJoin(FanOut(founders, await), ""));
}

int FormCluster(const Invocation& cli, const CreateArguments& args) {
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
  SetConsent(cli.accepted, &request);
  const int code = RunOrRehearse(cli, *session->client, request);
  // In a smaller cluster, the member has waited for the others.
  if (code == kExitOk && !cli.dry_run && slots::IsLargeCluster(founders.size()))
    AwaitFounders(cli, founders, *open);
  return code;
}

int Create(const Invocation& cli, const CreateArguments& args) {
  if (!args.nodes.empty()) return FormCluster(cli, args);
  const auto nodes = NodesOfProfile(cli);
  if (!nodes.ok()) return cli.Fail(nodes.status());
  if (args.replicas == 0)
    cli.environment.err(
        "slotmesh: warning: without --replicas, no shard survives the loss of its host.\n");
  const int code = FormCluster(cli, {.nodes = *nodes, .replicas = args.replicas});
  if (code != kExitOk || cli.dry_run) return code;
  const absl::Status concluded = ConcludeForming(cli, args.replicas);
  if (!concluded.ok())
    cli.environment.err(
        absl::StrCat("slotmesh: warning: the cluster is formed, but ", concluded.message(), "\n"));
  return kExitOk;
}

Subcommand CreateCommand() {
  const auto args = std::make_shared<CreateArguments>();
  return {
      .name = "create",
      .summary = "Form a cluster of fresh nodes, of which one may have data",
      .examples = {{"Form three shards", "create db1:7000 db2:7000 db3:7000"},
                   {"Give each shard a replica",
                    "create a:7000 b:7000 c:7000 d:7000 e:7000 f:7000 --replicas 1"},
                   {"Form the cluster that init has prepared",
                    "create --profile prod --replicas 1"}},
      .options = {{.name = "nodes",
                   .value = &args->nodes,
                   .help = "HOST:PORT of each node (default: those of the profile)",
                   .completes = Completes::kAddress},
                  {.name = "--replicas",
                   .value = &args->replicas,
                   .help = "Replicas for each primary",
                   .shows_default = true}},
      .action = WithArguments(&Create, args),
  };
}

struct AddNodeArguments {
  std::vector<std::string> nodes;
  int replicas = -1;  // Negative if it is not given.
  std::string replica_of;
};

int AddNodes(const Invocation& cli, const ClusterClient& cluster, const AddNodeArguments& args) {
  if (!args.replica_of.empty())
    return cli.Fail(absl::InvalidArgumentError("--replica-of takes one new node"));
  wire::AddNodesRequest request;
  if (args.replicas >= 0) request.set_replicas(static_cast<uint32_t>(args.replicas));
  SetConsent(cli.accepted, &request);
  DryRun run;
  const absl::Status ready = ReadyJoiners(cli, cluster, args.nodes, &request, &run);
  if (!ready.ok() || cli.dry_run) return run.Show(cli, ready);
  const int code = RunOrRehearse(cli, cluster.entry(), request);
  for (const std::string& node : args.nodes) WarnIfOpen(node, cli.connect, cli.environment);
  return code;
}

int AddNode(const Invocation& cli, const AddNodeArguments& args) {
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  if (args.nodes.size() > 1 || args.replicas >= 0) return AddNodes(cli, *cluster, args);
  absl::StatusOr<const wire::Node*> member = nullptr;
  if (!args.replica_of.empty()) member = cli.FindMember(cluster->status(), args.replica_of);
  if (!member.ok()) return cli.Fail(member.status());
  const auto joiner = ReadyJoiner(cli, *cluster, args.nodes[0], *member);
  if (!joiner.ok()) return cli.Fail(joiner.status());
  if (cli.dry_run) return joiner->rehearsed.Show(cli);
  const int code = RunOrRehearse(cli, cluster->entry(), joiner->request);
  WarnIfOpen(args.nodes[0], cli.connect, cli.environment);  // The join may change its users.
  return code;
}

Subcommand AddNodeCommand() {
  const auto args = std::make_shared<AddNodeArguments>();
  return {
      .name = "add-node",
      .summary = "Join fresh nodes to the cluster",
      .examples = {{"Add a primary, which gets its slots from a rebalance", "add-node db4:7000"},
                   {"Add a replica", "add-node db5:7000 --replica-of db4:7000"},
                   {"Add the nodes of a machine", "add-node db4:7000 db4:7001 --replicas 1"}},
      .options = {{.name = "new",
                   .value = &args->nodes,
                   .help = "HOST:PORT of each new node",
                   .required = true,
                   .completes = Completes::kAddress},
                  {.name = "--replicas",
                   .value = &args->replicas,
                   .help =
                       "Give each shard so many replicas on other machines, and build new shards",
                   .non_negative = true},
                  {.name = "--replica-of",
                   .value = &args->replica_of,
                   .help = "A member of the shard that it becomes a replica of (else: a primary)",
                   .excludes = "--replicas",
                   .completes = Completes::kMember}},
      .action = WithArguments(&AddNode, args),
  };
}

struct ReshardArguments {
  std::string to;
  int slots = 0;
  std::string slot_range;
  std::vector<std::string> from;
  bool yes = false;
};

int Reshard(const Invocation& cli, const ReshardArguments& args) {
  if (args.slots == 0 && args.slot_range.empty())
    return cli.Fail(absl::InvalidArgumentError("--slots or --slot-range is required"));
  if (const auto named = ParseSlotList(args.slot_range); args.slots == 0 && !named.ok())
    return cli.Fail(named.status());
  const bool asks = !args.yes && !cli.dry_run;
  const absl::Status can_ask = cli.CheckCanAsk("to move the slots, or --dry-run to see the plan");
  if (asks && !can_ask.ok()) return cli.Fail(can_ask);
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  const auto target = cli.FindMember(cluster->status(), args.to);
  if (!target.ok()) return cli.Fail(target.status());
  if (args.slots == 0) {
    wire::MoveSlotsRequest request;
    request.set_to((*target)->id());
    request.set_slots(args.slot_range);
    SetConsent(cli.accepted, &request);
    return RunDataMove(cli, *cluster,
                       {.request = request, .asks = asks, .newer_option = "--slot-range"});
  }
  wire::ReshardRequest request;
  request.set_to((*target)->id());
  request.set_slots(static_cast<uint32_t>(args.slots));
  SetConsent(cli.accepted, &request);
  for (std::string from : args.from) {
    if (auto named = cli.ToId(cluster->status(), &from); !named.ok()) return cli.Fail(named);
    request.add_from(from);
  }
  wire::ReshardRequest plan = request;
  plan.set_dry_run(true);
  return RunDataMove(cli, *cluster, {.request = request, .plan_request = &plan, .asks = asks});
}

Subcommand ReshardCommand() {
  const auto args = std::make_shared<ReshardArguments>();
  return {
      .name = "reshard",
      .summary = "Move slots to a node while it serves clients",
      .examples = {{"Move 1000 slots between two nodes",
                    "reshard --from db1:7000 --to db4:7000 --slots 1000"},
                   {"Move one hot slot", "reshard --to 7001 --slot-range 866"}},
      .options = {{.name = "--to",
                   .value = &args->to,
                   .help = "The node that gets them",
                   .required = true,
                   .completes = Completes::kMember},
                  {.name = "--slots",
                   .value = &args->slots,
                   .help = "How many",
                   .range = Option::Range{1, 16384}},
                  {.name = "--slot-range",
                   .value = &args->slot_range,
                   .help = "Move exactly these slots, such as 866 or 0-99,866",
                   .value_name = "SLOTS",
                   .comma_separated = true,
                   .excludes = "--slots"},
                  {.name = "--from",
                   .value = &args->from,
                   .help = "The nodes that give them (all others, if not named)",
                   .comma_separated = true,
                   .excludes = "--slot-range",
                   .completes = Completes::kMember},
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&Reshard, args),
  };
}

struct RebalanceArguments {
  std::string by = "slots";
  std::vector<std::string> weights;  // Each is "NODE=WEIGHT".
  double threshold_percent = -1;     // Negative if it is not given.
  bool roles = false;
  bool allow_fewer_copies = false;
  bool yes = false;
};

int RebalanceRoles(const Invocation& cli, const RebalanceArguments& args) {
  if (args.by != "slots" || !args.weights.empty() || args.threshold_percent >= 0)
    return cli.Fail(absl::InvalidArgumentError(
        "--roles moves no slots, and takes no --by, --weight or --threshold"));
  const auto cluster = cli.OpenCluster();
  if (!cluster.ok()) return cli.Fail(cluster.status());
  wire::RebalanceRolesRequest request;
  request.set_allow_fewer_copies(args.allow_fewer_copies);
  SetConsent(cli.accepted, &request);
  return RunDataMove(cli, *cluster,
                     {.request = request,
                      .asks = !args.yes && IsInteractive(cli),
                      .question = "Change these roles?",
                      .newer_option = "--roles"});
}

int Rebalance(const Invocation& cli, const RebalanceArguments& args) {
  if (args.roles) return RebalanceRoles(cli, args);
  // Measured loads vary more than numbers of slots do.
  const double usual_threshold = args.by == "slots" ? 2 : 5;
  wire::RebalanceRequest request;
  request.set_threshold_percent(args.threshold_percent < 0 ? usual_threshold
                                                           : args.threshold_percent);
  SetConsent(cli.accepted, &request);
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
  const bool asks = !args.yes && IsInteractive(cli);
  if (args.by == "slots") {
    wire::RebalanceRequest plan = request;
    plan.set_dry_run(true);
    return RunDataMove(cli, *cluster, {.request = request, .plan_request = &plan, .asks = asks});
  }
  wire::RebalanceByLoadRequest by_load;
  by_load.set_by(args.by == "cpu" ? by_load.CPU : by_load.MEMORY);
  *by_load.mutable_options() = request;
  wire::RebalanceByLoadRequest plan = by_load;
  plan.mutable_options()->set_dry_run(true);
  return RunDataMove(cli, *cluster,
                     {.request = by_load,
                      .plan_request = &plan,
                      .asks = asks,
                      .by_cpu = args.by == "cpu",
                      .newer_option = "--by"});
}

Subcommand RebalanceCommand() {
  const auto args = std::make_shared<RebalanceArguments>();
  return {
      .name = "rebalance",
      .summary = "Even out the shards' slots, memory, CPU time or roles",
      .examples = {{"Show the plan that evens out the memory", "rebalance --by memory --dry-run"},
                   {"Give one node a double share of the slots", "rebalance --weight db4:7000=2"},
                   {"Spread copies and primaries over the machines", "rebalance --roles"}},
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
                  {.name = "--roles",
                   .value = &args->roles,
                   .help = "Separate each shard's copies, and even out the machines' primaries"},
                  {.name = "--allow-fewer-copies",
                   .value = &args->allow_fewer_copies,
                   .help = "Also if a shard lacks one copy while replicas change places",
                   .needs = "--roles"},
                  {.name = "--yes", .value = &args->yes, .help = "Do not ask"}},
      .action = WithArguments(&Rebalance, args),
  };
}

}  // namespace

std::vector<Subcommand> LayoutCommands() {
  return {
      WithDryRun(MayLose(kLossesOfMoves, CreateCommand())),
      WithDryRun(MayLose({Loss::kNodeKeys, Loss::kLastCopy, Loss::kEvictions}, AddNodeCommand())),
      WithDryRun(MayLose(kLossesOfMoves, ReshardCommand())),
      WithDryRun(MayLose(kLossesOfMoves, RebalanceCommand())),
  };
}

}  // namespace slotmesh::admin
