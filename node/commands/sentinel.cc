#include "node/commands/sentinel.h"

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "node/command/command_context.h"
#include "node/commands/client_line.h"
#include "node/commands/help.h"
#include "node/commands/server.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

struct PrimaryAddress {
  std::string_view ip;
  std::string_view port;
};

// The address at which the client has reached this node, unless the node announces another IP.
PrimaryAddress OwnAddress(CommandContext& ctx) {
  const std::string_view local = ctx.client().local_address;
  const std::string_view announced = ctx.engine().config.cluster_announce_ip;
  return {.ip = announced.empty() ? IpOf(local) : announced,
          .port = local.substr(local.rfind(':') + 1)};
}

using Fields = std::initializer_list<std::pair<std::string_view, std::string_view>>;

// `role` is "master", "slave" or "sentinel". `more` has the fields that only this role has.
void WriteInstance(CommandContext& ctx, std::string_view name, std::string_view role, Fields more) {
  const PrimaryAddress address = OwnAddress(ctx);
  const std::string timeout = StrCat(ctx.engine().config.cluster_node_timeout);
  const Fields common = {{"name", name},
                         {"ip", address.ip},
                         {"port", address.port},
                         {"runid", ctx.family<ServerFamily>().identity.run_id},
                         {"flags", role},
                         {"link-pending-commands", "0"},
                         {"link-refcount", "1"},
                         {"last-ping-sent", "0"},
                         {"last-ok-ping-reply", "0"},
                         {"last-ping-reply", "0"},
                         {"down-after-milliseconds", timeout}};
  ctx.reply().Map(common.size() + more.size());
  for (const Fields& fields : {common, more}) {
    for (const auto& [field, value] : fields) {
      ctx.reply().Bulk(field);
      ctx.reply().Bulk(value);
    }
  }
}

void WritePrimary(CommandContext& ctx, std::string_view name) {
  // redis-py rejects a primary with fewer other Sentinels than its min_other_sentinels.
  constexpr std::string_view kOtherSentinels = "2";
  WriteInstance(ctx, name, "master",
                {{"role-reported", "master"},
                 {"config-epoch", "0"},
                 {"num-slaves", "1"},
                 {"num-other-sentinels", kOtherSentinels},
                 {"quorum", "1"}});
}

void GetPrimaryAddress(CommandContext& ctx, Args) {
  const PrimaryAddress address = OwnAddress(ctx);
  ctx.reply().BulkStrings({address.ip, address.port});
}

void Primary(CommandContext& ctx, Args args) { WritePrimary(ctx, args[2]); }

void Primaries(CommandContext& ctx, Args) {
  const std::vector<std::string>& names = ctx.engine().config.sentinel_master_names;
  ctx.reply().Array(names.size());
  for (const std::string& name : names) WritePrimary(ctx, name);
}

void Replicas(CommandContext& ctx, Args) {
  const PrimaryAddress address = OwnAddress(ctx);
  ctx.reply().Array(1);
  WriteInstance(ctx, StrCat(address.ip, ":", address.port), "slave",
                {{"role-reported", "slave"},
                 {"master-link-down-time", "0"},
                 {"master-link-status", "ok"},
                 {"master-host", address.ip},
                 {"master-port", address.port},
                 {"slave-priority", "100"},
                 {"slave-repl-offset", "0"}});
}

void Sentinels(CommandContext& ctx, Args) {
  ctx.reply().Array(1);
  WriteInstance(ctx, ctx.family<ServerFamily>().identity.run_id, "sentinel",
                {{"last-hello-message", "0"}});
}

void SentinelHelp(CommandContext& ctx, Args) {
  constexpr std::string_view kLines[] = {
      "GET-MASTER-ADDR-BY-NAME <name>",
      "    The IP and the port of this node, for any name. Also GET-PRIMARY-ADDR-BY-NAME.",
      "MASTER <name>",
      "    Describes this node as the primary of that name. Also PRIMARY.",
      "MASTERS",
      "    The same for each name in sentinel-master-names. Also PRIMARIES.",
      "REPLICAS <name>",
      "    Describes this node as the only replica. Also SLAVES.",
      "SENTINELS <name>",
      "    Describes this node as the only other Sentinel.",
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
    Row("get-master-addr-by-name", &GetPrimaryAddress, true, "2.8.4", kAddress),
    Row("get-primary-addr-by-name", &GetPrimaryAddress, true, "8.0.0", kAddress),
    Row("help", &SentinelHelp, false, "6.2.0", "Lists the subcommands."),
    Row("master", &Primary, true, "2.8.4", kPrimary),
    Row("masters", &Primaries, false, "2.8.4", kPrimaries),
    Row("primaries", &Primaries, false, "8.0.0", kPrimaries),
    Row("primary", &Primary, true, "8.0.0", kPrimary),
    Row("replicas", &Replicas, true, "5.0.0", kReplicas),
    Row("sentinels", &Sentinels, true, "2.8.4", "Describes this node as a Sentinel of a service."),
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

}  // namespace slotmesh::node
