#include "node/commands/sentinel/sentinel.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "node/commands/common/help.h"
#include "node/commands/connection/client_line.h"
#include "node/commands/server/server.h"
#include "node/engine/command_context.h"
#include "node/engine/reply_from_all.h"
#include "node/engine/single_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kOverTls = "tls";

// `ip` and `port` are the real ones.
SentinelAddress WithDirectives(const Config& config, std::string_view ip, std::string_view port) {
  for (const std::string* announced : {&config.cluster_announce_ip, &config.sentinel_announce_ip}) {
    if (!announced->empty()) ip = *announced;
  }
  const int64_t announced_port = config.sentinel_announce_port;
  return {std::string(ip), announced_port == 0 ? std::string(port) : StrCat(announced_port)};
}

// A node as SENTINEL describes it.
struct Instance {
  SentinelAddress address;
  std::string run_id;
  int64_t timeout_ms = 0;
};

Instance OwnInstance(CommandContext& ctx) {
  const Config& config = ctx.engine().config;
  return {AnnouncedAddress(config, ctx.client()), ctx.family<ServerFamily>().identity.run_id,
          config.cluster_node_timeout};
}

// A Sentinel keeps its id across restarts, unlike a server's run id.
std::string SentinelId(const Engine& engine) { return engine.all_nodes->self().ToHex(); }

using Fields = std::initializer_list<std::pair<std::string_view, std::string_view>>;

// `role` is "master", "slave" or "sentinel". `more` has the fields that only this role has.
void WriteInstance(Reply& reply, const Instance& instance, std::string_view name,
                   std::string_view role, Fields more) {
  const std::string timeout = StrCat(instance.timeout_ms);
  const Fields common = {{"name", name},
                         {"ip", instance.address.ip},
                         {"port", instance.address.port},
                         {"runid", instance.run_id},
                         {"flags", role},
                         {"link-pending-commands", "0"},
                         {"link-refcount", "1"},
                         {"last-ping-sent", "0"},
                         {"last-ok-ping-reply", "0"},
                         {"last-ping-reply", "0"},
                         {"down-after-milliseconds", timeout}};
  reply.Map(common.size() + more.size());
  for (const Fields& fields : {common, more}) {
    for (const auto& [field, value] : fields) {
      reply.Bulk(field);
      reply.Bulk(value);
    }
  }
}

void WritePrimary(CommandContext& ctx, std::string_view name) {
  // redis-py rejects a primary with fewer other Sentinels than its min_other_sentinels. The floor
  // lets a client that is configured for the usual three Sentinels use a smaller cluster.
  constexpr size_t kOtherSentinelsMin = 2;
  const size_t others = std::max(ctx.engine().single_port->OtherMembers(), kOtherSentinelsMin);
  WriteInstance(ctx.reply(), OwnInstance(ctx), name, "master",
                {{"role-reported", "master"},
                 {"config-epoch", "0"},
                 {"num-slaves", "1"},
                 {"num-other-sentinels", StrCat(others)},
                 {"quorum", "1"}});
}

void GetPrimaryAddress(CommandContext& ctx, Args args) {
  ctx.engine().single_port->NoteService(args[2]);
  const SentinelAddress address = OwnInstance(ctx).address;
  ctx.reply().BulkStrings({address.ip, address.port});
}

void Primary(CommandContext& ctx, Args args) { WritePrimary(ctx, args[2]); }

void Primaries(CommandContext& ctx, Args) {
  const std::vector<std::string>& names = ctx.engine().config.sentinel_master_names;
  ctx.reply().Array(names.size());
  for (const std::string& name : names) WritePrimary(ctx, name);
}

void Replicas(CommandContext& ctx, Args) {
  const Instance own = OwnInstance(ctx);
  const SentinelAddress& address = own.address;
  ctx.reply().Array(1);
  WriteInstance(ctx.reply(), own, StrCat(address.ip, ":", address.port), "slave",
                {{"role-reported", "slave"},
                 {"master-link-down-time", "0"},
                 {"master-link-status", "ok"},
                 {"master-host", address.ip},
                 {"master-port", address.port},
                 {"slave-priority", "100"},
                 {"slave-repl-offset", "0"}});
}

// The request is kOverTls or an empty word. The answer is the IP and the port of that single port,
// and the SentinelId(). It is empty if the node has no such port.
AllNodes::Answer AnswerSentinels(const Engine& engine, Args request) {
  const Config& config = engine.config;
  if (request.size() != 1) return {};
  const int64_t port = request[0] == kOverTls ? config.single_tls_port : config.single_port;
  if (port == 0) return {};
  const SentinelAddress address = WithDirectives(config, engine.single_port->OwnIp(), StrCat(port));
  return {address.ip, address.port, SentinelId(engine)};
}

// Nodes behind a load balancer announce one address, which is listed once. A node without others
// lists itself, because some clients refuse an empty list.
void Sentinels(CommandContext& ctx, Args) {
  Instance own = OwnInstance(ctx);
  own.run_id = SentinelId(ctx.engine());
  ReplyWhenAnswered(ctx,
                    CallIfAwaitable(ctx, Topic::kSentinels, {ctx.client().tls ? kOverTls : ""}),
                    [own](Client& client, const AllNodes::Answers& answers) {
                      std::map<SentinelAddress, std::string> others;
                      for (const AllNodes::Answer& answer : answers) {
                        if (answer.size() == 3) others[{answer[0], answer[1]}] = answer[2];
                      }
                      if (others.empty()) others[own.address] = own.run_id;
                      client.reply().Array(others.size());
                      for (const auto& [address, run_id] : others) {
                        WriteInstance(client.reply(), {address, run_id, own.timeout_ms}, run_id,
                                      "sentinel", {{"last-hello-message", "0"}});
                      }
                    });
}

void OwnId(CommandContext& ctx, Args) { ctx.reply().Bulk(SentinelId(ctx.engine())); }

// A majority of the voters authorises a failover, as a majority of Sentinels would.
void CheckQuorum(CommandContext& ctx, Args) {
  if (!ctx.engine().single_port->HasMajority()) {
    return ctx.reply().Error("NOQUORUM This node does not reach a majority of the voters");
  }
  ctx.reply().Simple("OK Quorum and failover authorization can be reached");
}

void SentinelHelp(CommandContext& ctx, Args) {
  constexpr std::string_view kLines[] = {
      "CKQUORUM <name>",
      "    Fails unless this node reaches a majority of the voters.",
      "GET-MASTER-ADDR-BY-NAME <name>",
      "    The IP and the port of this node, for any name. Also GET-PRIMARY-ADDR-BY-NAME.",
      "MASTER <name>",
      "    Describes this node as the primary of that name. Also PRIMARY.",
      "MASTERS",
      "    The same for each name in sentinel-master-names. Also PRIMARIES.",
      "MYID",
      "    The id under which other nodes list this one.",
      "REPLICAS <name>",
      "    Describes this node as the only replica. Also SLAVES.",
      "SENTINELS <name>",
      "    Describes the single ports of the other live nodes as Sentinels.",
  };
  ReplyHelp(ctx.reply(), "SENTINEL", kLines);
}

// A subcommand takes the name of a service if `named` is true, and otherwise no argument.
constexpr CommandSpec Row(std::string_view name, Handler handler, bool named,
                          std::string_view since, std::string_view summary) {
  return {.name = name,
          .handler = handler,
          .arity = Arity::Exactly(named ? 3 : 2),
          .flags = Flag::kNoScript | Flag::kNoMulti | Flag::kLoading | Flag::kStale,
          .place = CommandPlace::kOnlyOnSinglePort,
          .acl = Acl::kConnection,
          .group = "sentinel",
          .since = since,
          .summary = summary,
          .complexity = "O(1)",
          .arguments = named ? "name" : ""};
}

constexpr std::string_view kAddress = "Returns the address of this node's single port.";
constexpr std::string_view kPrimary = "Describes this node as the primary of a service.";
constexpr std::string_view kPrimaries = "Describes this node as the primary of each service.";
constexpr std::string_view kReplicas = "Describes this node as the replica of a service.";

constexpr CommandSpec kSentinelSubcommands[] = {
    Row("ckquorum", &CheckQuorum, true, "2.8.4", "Checks that a failover is possible."),
    Row("get-master-addr-by-name", &GetPrimaryAddress, true, "2.8.4", kAddress),
    Row("get-primary-addr-by-name", &GetPrimaryAddress, true, "8.0.0", kAddress),
    Row("help", &SentinelHelp, false, "6.2.0", "Lists the subcommands."),
    Row("master", &Primary, true, "2.8.4", kPrimary),
    Row("masters", &Primaries, false, "2.8.4", kPrimaries),
    Row("myid", &OwnId, false, "6.2.0", "Returns this node's id as a Sentinel."),
    Row("primaries", &Primaries, false, "8.0.0", kPrimaries),
    Row("primary", &Primary, true, "8.0.0", kPrimary),
    Row("replicas", &Replicas, true, "5.0.0", kReplicas),
    Row("sentinels", &Sentinels, true, "2.8.4", "Describes the other live nodes as Sentinels."),
    Row("slaves", &Replicas, true, "2.8.0", kReplicas),
};

constexpr CommandSpec kSentinelRows[] = {
    {.name = "sentinel",
     .arity = Arity::AtLeast(2),
     .place = CommandPlace::kOnlyOnSinglePort,
     .group = "sentinel",
     .since = "2.8.4",
     .summary = "Directs clients that are configured for Sentinel to this node.",
     .complexity = "Depends on subcommand.",
     .subcommands = kSentinelSubcommands},
};
static_assert(AllValid(kSentinelRows));

}  // namespace

absl::Span<const CommandSpec> SentinelCommands() { return kSentinelRows; }

SentinelAddress AnnouncedAddress(const Config& config, const Client& client) {
  const std::string_view local = client.local_address;
  return WithDirectives(config, IpOf(local), local.substr(local.rfind(':') + 1));
}

void ServeSentinelToNodes(Engine& engine) {
  engine.all_nodes->Serve(Topic::kSentinels, [&engine](const AllNodes::Caller&, Args request) {
    return AnswerSentinels(engine, request);
  });
}

}  // namespace slotmesh::node
