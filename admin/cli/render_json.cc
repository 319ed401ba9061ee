// The JSON half of render.h.
#include <cmath>
#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "admin/cli/render.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"
#include "admin/view/json_output.h"
#include "slots/slot_set.h"

namespace slotmesh::admin {
namespace {

Json NodeObject(const wire::ClusterStatus& status, const wire::Node& node) {
  return {{"id", node.id()},
          {"shard", node.shard()},
          {"host", node.host()},
          {"port", node.port()},
          {"bus_port", node.bus_port()},
          {"http_port", node.http_port()},
          {"role", node.role()},
          {"health", node.health()},
          {"voter", node.voter()},
          {"myself", node.myself()},
          {"zone", node.zone()},
          {"measured", node.measured()},
          {"version", node.version()},
          {"slots", node.slots()},
          {"slot_count", node.slot_count()},
          {"epoch", node.epoch()},
          {"keys", node.keys()},
          {"memory_bytes", node.memory_bytes()},
          {"clients", node.clients()},
          {"commands_per_second", node.commands_per_second()},
          {"heard_ms", node.heard_ms()},
          {"replication_offset", node.replication_offset()},
          {"map_sequence", node.map_sequence()},
          {"address", AddressText(node)},
          {"hostname", node.hostname()},
          {"tls_port", node.tls_port()},
          {"primary", PrimaryIdOf(status, node)},
          {"link", node.link()},
          {"lag_bytes", node.lag_bytes()},
          {"database_count", node.database_count()}};
}

Json NameObject(const wire::DatabaseName& name) {
  return {{"number", name.number()}, {"user", name.user()}};
}

Json DatabaseObject(const wire::Database& database, const wire::ClusterStatus& status) {
  Json object = NameObject(database.name());
  object.update(Json{{"node", database.node()},
                     {"address", database.node().empty() ? "" : NodeName(status, database.node())},
                     {"shard", database.shard()},
                     {"maxmemory", database.maxmemory()},
                     {"maxmemory_policy", database.policy()},
                     {"isolated", database.isolated()}});
  return object;
}

Json NodeList(const wire::ClusterStatus& status) {
  Json nodes = Json::array();
  for (const wire::Node& node : status.nodes()) nodes.push_back(NodeObject(status, node));
  return nodes;
}

Json MoveList(const wire::ClusterStatus& status) {
  Json moves = Json::array();
  for (const wire::Migration& move : status.migrations()) {
    Json databases = Json::array();
    for (const wire::DatabaseName& name : move.databases()) databases.push_back(NameObject(name));
    moves.push_back({{"id", move.id()},
                     {"source", move.source()},
                     {"target", move.target()},
                     {"slots", move.slots()},
                     {"slot_count", move.slot_count()},
                     {"state", move.state()},
                     {"keys", move.keys()},
                     {"bytes", move.bytes()},
                     {"seconds", move.seconds()},
                     {"error", move.error()},
                     {"databases", std::move(databases)}});
  }
  return moves;
}

Json FindingList(const google::protobuf::RepeatedPtrField<wire::Finding>& findings) {
  Json list = Json::array();
  for (const wire::Finding& finding : findings) {
    const char* const severity = finding.severity() == wire::Finding::ERROR     ? "error"
                                 : finding.severity() == wire::Finding::WARNING ? "warning"
                                                                                : "info";
    list.push_back(
        {{"severity", severity},
         {"state", finding.state()},
         {"since_unix_ms", finding.since_unix_ms() != 0 ? Json(finding.since_unix_ms()) : Json()},
         {"text", finding.text()},
         {"consequence", finding.consequence()},
         {"safe_step", finding.safe_step()},
         {"destructive", !finding.safe_step().empty()},
         {"advice", finding.advice()},
         {"command", finding.command()},
         {"node", finding.node()}});
  }
  return list;
}

Json PlanList(const wire::Progress& plan) {
  Json moves = Json::array();
  for (const wire::PlannedMove& move : plan.plan()) {
    moves.push_back({{"from", move.from_node()},
                     {"to", move.to_node()},
                     {"slots", move.slots()},
                     {"slot_count", move.slot_count()}});
    if (move.has_database()) moves.back()["database"] = NameObject(move.database());
    if (move.has_database() || !plan.balances().empty()) moves.back()["bytes"] = move.bytes();
  }
  return moves;
}

Json WithBalances(const wire::Progress& progress, Json object) {
  if (progress.balances().empty()) return object;
  for (const wire::ShardBalance& shard : progress.balances()) {
    object["shards"].push_back({{"node", shard.node()},
                                {"share", std::llround(shard.share())},
                                {"before", std::llround(shard.before())},
                                {"after", std::llround(shard.after())},
                                {"slots_before", shard.slots_before()},
                                {"slots_after", shard.slots_after()}});
  }
  object["obstacles"] =
      std::vector<std::string>(progress.obstacles().begin(), progress.obstacles().end());
  return object;
}

}  // namespace

std::string DatabasesJson(const std::vector<DatabaseRow>& rows, const wire::ClusterStatus& status) {
  Json databases = Json::array();
  for (const auto& [database, size] : rows) {
    Json& object = databases.emplace_back(DatabaseObject(database, status));
    object["keys"] = size ? Json(size->keys()) : Json();
    object["bytes"] = size ? Json(size->bytes()) : Json();
  }
  return Dump({{"databases", std::move(databases)}});
}

std::string DatabaseJson(const wire::Database& database, const wire::ClusterStatus& status) {
  return Dump(DatabaseObject(database, status));
}

std::string LibrariesJson(const wire::LibrariesReply& reply) {
  Json libraries = Json::array();
  for (const wire::Library& library : reply.libraries()) {
    Json functions = Json::array();
    for (const std::string& function : library.functions()) functions.push_back(function);
    libraries.push_back({{"name", library.name()},
                         {"version", library.version()},
                         {"digest", library.digest()},
                         {"bytes", library.bytes()},
                         {"functions", std::move(functions)},
                         {"here", library.here()},
                         {"problem", library.problem()}});
  }
  return Dump({{"clustered", reply.clustered()},
               {"version", reply.version()},
               {"libraries", std::move(libraries)}});
}

std::string ModulesJson(const ModuleReport& report) {
  Json modules = Json::array();
  for (const ModuleReport::Loaded& loaded : report.loaded) {
    modules.push_back(
        {{"name", loaded.module}, {"version", loaded.version}, {"nodes", loaded.nodes}});
  }
  Json required = Json::array();
  for (const wire::RequiredModule& module : report.required) {
    required.push_back({{"name", module.name()}, {"min_version", module.min_version()}});
  }
  return Dump({{"modules", std::move(modules)},
               {"required", std::move(required)},
               {"warnings", report.warnings}});
}

std::string DiffJson(const LibraryDiff& diff) {
  Json drift = Json::array();
  for (const LibraryDrift& each : diff.drift) {
    drift.push_back({{"node", each.node},
                     {"library", each.library},
                     {"cluster", each.cluster},
                     {"here", each.here},
                     {"problem", each.problem}});
  }
  return Dump({{"version", diff.version},
               {"libraries", diff.libraries},
               {"members", diff.members},
               {"drift", std::move(drift)}});
}

std::string StatusJson(const wire::ClusterStatus& status) {
  return Dump({{"state", status.state()},
               {"reason", status.reason()},
               {"assigned_slots", status.assigned_slots()},
               {"log", status.log()},
               {"generation", status.generation()},
               {"map_sequence", status.sequence()},
               {"epoch", status.epoch()},
               {"leader", status.leader()},
               {"term", status.term()},
               {"index", status.index()},
               {"nodes", NodeList(status)},
               {"migrations", MoveList(status)},
               {"remembered", status.remembered()},
               {"standalone", status.standalone()},
               {"backup_age_seconds",
                status.has_backup_age_seconds() ? Json(status.backup_age_seconds()) : Json()},
               {"findings", FindingList(status.findings())}});
}

std::string NodesJson(const wire::ClusterStatus& status) {
  return Dump({{"nodes", NodeList(status)}, {"remembered", status.remembered()}});
}

std::string SlotsJson(const wire::ClusterStatus& status) {
  Json shards = Json::array();
  slots::SlotSet owned;
  for (const wire::Node& node : status.nodes()) {
    if (node.slots().empty()) continue;
    if (const auto set = slots::SlotSet::Parse(node.slots())) owned |= *set;
    shards.push_back({{"node", node.id()},
                      {"shard", node.shard()},
                      {"host", node.host()},
                      {"port", node.port()},
                      {"slots", node.slots()},
                      {"slot_count", node.slot_count()},
                      {"address", AddressText(node)},
                      {"tls_port", node.tls_port()}});
  }
  return Dump({{"shards", shards},
               {"unassigned", owned.Complement().ToString()},
               {"remembered", status.remembered()}});
}

std::string CheckJson(const wire::CheckReply& reply) {
  bool ok = true;
  for (const wire::Finding& finding : reply.findings()) {
    ok = ok && finding.severity() != wire::Finding::ERROR;
  }
  return Dump({{"ok", ok},
               {"nodes", reply.nodes()},
               {"assigned_slots", reply.assigned_slots()},
               {"backup_age_seconds",
                reply.has_backup_age_seconds() ? Json(reply.backup_age_seconds()) : Json()},
               {"findings", FindingList(reply.findings())}});
}

std::string DryRunJson(const wire::Progress& plan, const std::vector<std::string>& steps,
                       const std::vector<std::string>& notes) {
  Json json = {{"ok", true}, {"dry_run", true}, {"steps", steps}, {"notes", notes}};
  if (IsIn(plan, Phase::kPlan))
    json.update(Json{{"slots", plan.slots_total()}, {"moves", PlanList(plan)}});
  return Dump(WithBalances(plan, json));
}

std::string ResultJson(const wire::Progress& last, double seconds) {
  return Dump(WithBalances(last, {{"ok", last.finished()},
                                  {"text", last.text()},
                                  {"moved_slots", last.slots_done()},
                                  {"moved_databases", last.databases_done()},
                                  {"keys", last.keys()},
                                  {"bytes", last.bytes()},
                                  {"seconds", seconds}}));
}

std::string RestartedJson(const std::vector<std::string>& ids, double seconds) {
  return Dump({{"restarted", ids}, {"seconds", seconds}});
}

std::string ErrorJson(const std::string& text, const std::string& advice) {
  return Dump({{"ok", false}, {"error", text}, {"advice", advice}});
}

std::string LogLineJson(const wire::LogLine& line) {
  const std::string time = absl::FormatTime(
      "%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(line.unix_ms()), absl::UTCTimeZone());
  return FieldsJson({{"time", time},
                     {"unix_ms", line.unix_ms()},
                     {"level", line.level()},
                     {"text", line.text()}});
}

std::string FieldsJson(const std::vector<std::pair<std::string, JsonValue>>& fields) {
  std::vector<std::string> parts;
  parts.reserve(fields.size());
  for (const auto& [name, value] : fields) {
    const Json json = std::visit([](const auto& each) { return Json(each); }, value);
    parts.push_back(absl::StrCat(DumpOnOneLine(name), ": ", DumpOnOneLine(json)));
  }
  return absl::StrCat("{", absl::StrJoin(parts, ", "), "}\n");
}

}  // namespace slotmesh::admin
