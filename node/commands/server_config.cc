// CONFIG.
#include <algorithm>

#include "node/command/reply_from_all.h"
#include "node/commands/help.h"
#include "node/commands/info_single_port.h"
#include "node/commands/local_client.h"
#include "node/commands/server.h"
#include "node/commands/server_handlers.h"
#include "node/config/directives.h"
#include "node/resp/errors.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

// The one directive that CONFIG SET on the single port changes on all nodes. Applications set it
// themselves, and any node may become the primary of their database.
constexpr std::string_view kEventsDirective = "notify-keyspace-events";

// Replaces the node's value by that of the server which a client of the single port sees.
void ShowOnSinglePort(const slots::DatabaseLimit& limit, ConfigStore::NameValue& setting) {
  auto& [name, value] = setting;
  if (name == "cluster-enabled") value = "no";
  if (name == "maxmemory" && limit.maxmemory != 0) value = StrCat(limit.maxmemory);
  if (name == "maxmemory-policy" && !limit.policy.empty()) value = limit.policy;
}

}  // namespace

void ServeServerToNodes(Engine& engine, ServerFamily& family) {
  engine.all_nodes->Serve(Topic::kInfo, [&engine, &family](const AllNodes::Asker&, Args question) {
    return AnswerInfo(engine, family.clients, question);
  });
  // The question is the directive's new value. The answer is empty.
  engine.all_nodes->Serve(Topic::kNotifyClasses, [&family](const AllNodes::Asker&, Args question) {
    if (question.size() != 1) return AllNodes::Answer();
    const absl::Status status = family.settings.Set({kEventsDirective, question[0]});
    if (!status.ok()) {
      family.log.Warning(StrCat("Ignoring a setting from another node: ", ToStd(status.message())));
    }
    return AllNodes::Answer();
  });
}

void ConfigGet(CommandContext& ctx, Args args) {
  auto found = ctx.family<ServerFamily>().settings.Get(args.subspan(2));
  std::sort(found.begin(), found.end());
  if (ctx.client().single_port) {
    for (ConfigStore::NameValue& setting : found) ShowOnSinglePort(ctx.db().limit(), setting);
  }
  ctx.reply().Map(found.size());
  for (const auto& [name, value] : found) {
    ctx.reply().Bulk(name);
    ctx.reply().Bulk(value);
  }
}

void ConfigSet(CommandContext& ctx, Args args) {
  const LoadProgress& loading = ctx.engine().loading;
  bool waits = false;
  // The value as it was typed, because the directive's text form omits some classes beside "A".
  std::optional<std::string_view> events;
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const Directive* directive = FindDirective(args[i]);
    if (directive == nullptr) continue;
    if (EqualsIgnoreCase(args[i], kEventsDirective)) events = args[i + 1];
    if (directive->Has(kSensitive)) ctx.Redact(i + 1);
    waits = waits || (loading.any() && directive->Has(kNotWhileLoading)) ||
            (loading.beside && directive->Has(kNotWhileBeside));
  }
  if (waits) return ctx.reply().Error(errors::kLoading);
  ConfigStore& settings = ctx.family<ServerFamily>().settings;
  const absl::Status status = settings.Set(args.subspan(2), IsLocalClient(ctx.client()));
  if (!status.ok()) return ctx.reply().Error(status);
  if (!events.has_value() || !ctx.client().single_port) return ctx.reply().Ok();
  ReplyOkWhenAnswered(ctx, TellAllNodes(ctx, Topic::kNotifyClasses, {*events}));
}

void ConfigRewrite(CommandContext& ctx, Args) {
  ServerFamily& family = ctx.family<ServerFamily>();
  const absl::Status status = family.settings.Rewrite();
  if (!status.ok()) return ctx.reply().Error(status);
  family.log.Notice("CONFIG REWRITE executed with success.");
  ctx.reply().Ok();
}

void ConfigResetStat(CommandContext& ctx, Args) {
  ctx.engine().stats.Reset();
  ctx.keyspace().ResetStats();
  if (ctx.engine().slot_stats != nullptr) ctx.engine().slot_stats->ResetAll();
  ctx.engine().registry.ResetStats();
  ctx.family<ServerFamily>().control.ResetLazyfreed();
  ctx.family<ServerFamily>().memory_limit.ResetStats();
  ctx.family<ServerFamily>().client_limit.ResetStats();
  if (ScriptUsageSource* scripts = ctx.family<ServerFamily>().scripts) scripts->ResetStats();
  ctx.reply().Ok();
}

void ConfigHelp(CommandContext& ctx, Args) {
  constexpr std::string_view kLines[] = {
      "GET <pattern> [<pattern> ...]",
      "    The settings whose names match a glob-style pattern, with their values.",
      "RESETSTAT",
      "    Sets the counters of INFO to zero.",
      "REWRITE",
      "    Writes the settings back to the configuration file.",
      "SET <directive> <value> [<directive> <value> ...]",
      "    Changes settings: all of them or none.",
  };
  ReplyHelp(ctx.reply(), "CONFIG", kLines);
}

}  // namespace slotmesh::node
