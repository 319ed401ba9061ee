// CONFIG.
#include <algorithm>

#include "node/commands/common/help.h"
#include "node/commands/common/local_client.h"
#include "node/commands/server/info_single_port.h"
#include "node/commands/server/server.h"
#include "node/commands/server/server_handlers.h"
#include "node/config/directives.h"
#include "node/dispatch/every_node.h"
#include "node/engine/access_control.h"
#include "node/engine/reply_from_all.h"
#include "node/engine/rights.h"
#include "node/engine/shared_changes.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Replaces the node's value by that of the server which a client of the single port sees.
void ShowOnSinglePort(const slots::DatabaseLimit& limit, ConfigStore::NameValue& setting) {
  auto& [name, value] = setting;
  if (name == "cluster-enabled") value = "no";
  if (name == "maxmemory" && limit.maxmemory != 0) value = StrCat(limit.maxmemory);
  if (name == "maxmemory-policy" && !limit.policy.empty()) value = limit.policy;
}

// The tool takes an empty cluster-secret as the permission to use the bus, so a hidden directive
// counts even without a value.
bool IsCredential(const ConfigStore& settings, const ConfigStore::NameValue& setting) {
  const auto& [name, value] = setting;
  const Directive* const directive = FindDirective(name);
  if (directive == nullptr) return settings.StateOf(name).value_or(SettingState()).sensitive;
  return directive->Has(kSensitive) && (!value.empty() || directive->Has(kHidden));
}

// Returns why CONFIG SET of this directive would miss the server that a client of the single port
// sees, or nothing.
std::string WhyNotOnSinglePort(CommandContext& ctx, const Directive& directive) {
  if (directive.Has(kOfOneNode)) {
    return StrCat("ERR '", directive.name,
                  "' describes one node; set it through that node's ordinary port");
  }
  const slots::DatabaseLimit& limit = ctx.db().limit();
  if ((directive.name == "maxmemory" && limit.maxmemory != 0) ||
      (directive.name == "maxmemory-policy" && !limit.policy.empty())) {
    return StrCat("ERR database ", ctx.client().ShownDatabase(), " has its own ", directive.name,
                  "; change it with 'slotmesh database set'");
  }
  return {};
}

// The edits by which this CONFIG SET changes the cluster. Empty if it concerns this node alone.
std::vector<SharedEdit> ClusterEditsOf(CommandContext& ctx, Args args) {
  const ServerFamily& family = ctx.family<ServerFamily>();
  if (!IsClusterWide(ctx, family.shared) || args.size() % 2 != 0) return {};
  std::vector<SharedEdit> edits;
  bool any_shareable = false;
  for (size_t i = 2; i < args.size(); i += 2) {
    const std::optional<SettingState> state = family.settings.StateOf(args[i]);
    const Directive* const directive = FindDirective(args[i]);
    const bool immutable = directive != nullptr && directive->Has(kImmutable);
    if (!state.has_value()) return {};
    if (state->shareable && !immutable) {
      // A node that has turned this on by itself must be able to turn it off without the cluster.
      any_shareable |=
          state->name != "cluster-wide-changes" || state->origin == SettingOrigin::kCluster;
    } else if (state->value == args[i + 1]) {
      continue;  // Tools send back all that CONFIG GET has given them.
    } else if (immutable) {
      return {};
    }
    edits.push_back({.kind = SharedEdit::Kind::kSetSetting,
                     .name = std::string(args[i]),
                     .value = std::string(args[i + 1]),
                     .lenient = true});
  }
  return any_shareable ? edits : std::vector<SharedEdit>();
}

}  // namespace

void ServeServerToNodes(Engine& engine, ServerFamily& family) {
  engine.all_nodes->Serve(Topic::kInfo, [&engine, &family](const AllNodes::Caller&, Args question) {
    return AnswerInfo(engine, family, question);
  });
  family.event_classes.Serve(engine, family.settings, family.log);
}

void ConfigGet(CommandContext& ctx, Args args) {
  const ConfigStore& settings = ctx.family<ServerFamily>().settings;
  auto found = settings.Get(args.subspan(2));
  const AclUser* const user = ctx.client().user.get();
  if (user != nullptr && !IsAdministrator(ctx.engine(), *user)) {
    std::erase_if(found, [&](const auto& setting) { return IsCredential(settings, setting); });
  }
  if (ctx.client().single_port) {
    for (ConfigStore::NameValue& setting : found) ShowOnSinglePort(ctx.db().limit(), setting);
  }
  // Views are cheaper to sort than strings.
  std::vector<std::pair<std::string_view, std::string_view>> sorted(found.begin(), found.end());
  std::ranges::stable_sort(sorted, {}, [](const auto& setting) { return setting.first; });
  ctx.reply().Map(sorted.size());
  for (const auto& [name, value] : sorted) {
    // A name without wildcards comes back as the client has spelled it.
    const auto asked = std::find_if(
        args.begin() + 2, args.end(),
        [&name = name](std::string_view word) { return EqualsIgnoreCase(word, name); });
    ctx.reply().Bulk(asked == args.end() ? name : *asked);
    ctx.reply().Bulk(value);
  }
}

void ConfigSet(CommandContext& ctx, Args args) {
  const LoadProgress& loading = ctx.engine().loading;
  bool waits = false;
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const Directive* directive = FindDirective(args[i]);
    if (directive == nullptr) continue;
    if (directive->Has(kSensitive)) ctx.Redact(i + 1);
    waits = waits || (loading.any() && directive->Has(kNotWhileLoading)) ||
            (loading.beside && directive->Has(kNotWhileBeside));
  }
  if (waits) return ctx.reply().Error(errors::kLoading);
  if (std::vector<SharedEdit> edits = ClusterEditsOf(ctx, args); !edits.empty()) {
    return ChangeCluster(ctx, *ctx.family<ServerFamily>().shared, std::move(edits));
  }
  ConfigStore& settings = ctx.family<ServerFamily>().settings;
  const absl::Status status = settings.Set(args.subspan(2), IsLocalClient(ctx.client()));
  if (!status.ok()) return ctx.reply().Error(status);
  ctx.reply().Ok();
}

void ConfigSetOnEveryNode(CommandContext& ctx, Args args) {
  std::optional<std::string_view> events;
  std::string refusal;
  for (size_t i = 2; i + 1 < args.size(); i += 2) {
    const Directive* directive = FindDirective(args[i]);
    if (directive == nullptr) continue;
    if (directive->Has(kSensitive)) ctx.Redact(i + 1);
    if (directive->name == EventClasses::kDirective) events = args[i + 1];
    if (refusal.empty()) refusal = WhyNotOnSinglePort(ctx, *directive);
  }
  if (!refusal.empty()) return ctx.reply().Error(refusal);
  if (!ClusterEditsOf(ctx, args).empty()) return ConfigSet(ctx, args);
  const auto errors_before = ctx.reply().error_count();
  RunOnEveryNode(ctx, args);
  if (events.has_value() && ctx.reply().error_count() == errors_before) {
    ctx.family<ServerFamily>().event_classes.Share(ctx.engine(), *events);
  }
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
  ctx.engine().access.accounts().ResetStats();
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
