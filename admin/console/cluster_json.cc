#include "admin/console/cluster_json.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "admin/console/load_json.h"
#include "admin/diagnosis/check.h"
#include "admin/diagnosis/check_standalone.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/view/json_output.h"
#include "admin/view/ownership_text.h"
#include "slots/base/plain_text.h"
#include "slots/database_text.h"

namespace slotmesh::admin {
namespace {

Json FindingsJson(const std::vector<Finding>& findings) {
  Json list = Json::array();
  for (const Finding& finding : findings) {
    list.push_back({{"severity", NameOf(finding.severity)},
                    {"state", NameOf(finding.state)},
                    {"since_unix_ms",
                     finding.since.has_value() ? Json(absl::ToUnixMillis(*finding.since)) : Json()},
                    {"text", PrintableText(finding.cause)},
                    {"consequence", PrintableText(finding.consequence)},
                    {"node", finding.node.is_zero() ? "" : finding.node.ToHex()},
                    {"destructive", finding.destructive()},
                    {"safe_step", PrintableText(finding.safe_step)},
                    {"last_resort", finding.destructive() ? PrintableText(finding.advice) : ""},
                    {"advice", PrintableText(WholeAdvice(finding))},
                    {"command", PrintableText(finding.command)}});
  }
  return list;
}

Json PersistenceFaultsJson(const HealthReport& report) {
  static constexpr std::pair<Symptom, const char*> kFaults[] = {
      {Symptom::kSaveFailed, "The last background save failed."},
      {Symptom::kAofWriteFailed, "Writes to the append-only file fail."},
      {Symptom::kAofRewriteFailed, "The last rewrite of the append-only file failed."},
      {Symptom::kRdbGone, "The RDB file no longer exists."},
      {Symptom::kAofGone, "The append-only files no longer exist."},
      {Symptom::kDiskRefusesWrites, "The node refuses writes with MISCONF."}};
  Json list = Json::array();
  for (const auto& [symptom, text] : kFaults) {
    if (report.Has(symptom)) list.push_back(text);
  }
  return list;
}

void AddReport(const HealthReport& report, Json* member) {
  member->update(Json{{"version", report.version},
                      {"keys", report.keys},
                      {"memory_bytes", report.memory_bytes},
                      {"maxmemory_bytes", report.memory_limit_bytes},
                      {"clients", report.clients},
                      {"commands_per_second", report.commands_per_second},
                      {"persistence_faults", PersistenceFaultsJson(report)},
                      {"backup_age_seconds", OrNull(report.backup_age_seconds)},
                      {"backup_failing", report.Has(Symptom::kBackupFailing)}});
}

Json MemberJson(const ClusterView& view, const slots::NodeInfo& node, const char* role) {
  const NodeState& state = view.StateOf(node.id);
  Json member = {{"id", node.id.ToHex()},
                 {"address", PrintableText(AddressOf(node))},
                 {"hostname", PrintableText(node.hostname)},
                 {"role", role},
                 {"health", NameOf(state.health)},
                 {"zone", PrintableText(node.zone)},
                 {"machine", view.machines.Of(node)},
                 {"voter", node.voter}};
  if (state.report.has_value()) AddReport(*state.report, &member);
  // The sizes in a silent member's last report still describe its data. Its traffic is unknown.
  if (state.health != NodeHealth::kOnline)
    member.update(Json{{"clients", nullptr}, {"commands_per_second", nullptr}});
  return member;
}

// A primary that is only suspected keeps its slots and its lease.
bool HasWorkingPrimary(const ClusterView& view, const slots::ShardInfo& shard) {
  const PrimaryHealth health = HealthOfPrimary(view, shard);
  if (health == PrimaryHealth::kDown || health == PrimaryHealth::kRestarted) return false;
  const std::optional<HealthReport>& report = view.StateOf(shard.primary).report;
  return !report.has_value() ||
         !(report->Has(Symptom::kLoading) || report->Has(Symptom::kDataMissing) ||
           report->Has(Symptom::kNoLease));
}

// The hash slots for which a client of this node gets an answer, if need be after a redirection.
int ServedSlots(const ClusterView& view) {
  int served = 0;
  for (const slots::ShardInfo& shard : view.map->data().shards) {
    if (view.ok && HasWorkingPrimary(view, shard)) served += shard.slots.HashSlots().count();
  }
  return served;
}

Json ShardJson(const ClusterView& view, const slots::ShardInfo& shard) {
  Json members = Json::array();
  if (const slots::NodeInfo* const primary = view.map->PrimaryOf(shard))
    members.push_back(MemberJson(view, *primary, "primary"));
  std::vector<const slots::NodeInfo*> replicas;
  replicas.reserve(shard.replicas.size());
  for (const slots::NodeId& id : shard.replicas) replicas.push_back(view.map->FindNode(id));
  std::ranges::sort(replicas, {}, [](const slots::NodeInfo* one) { return AddressOf(*one); });
  for (const slots::NodeInfo* const replica : replicas) {
    members.emplace_back(MemberJson(view, *replica, "replica"))
        .update(Json{{"link", NameOf(view.LinkOf(replica->id))},
                     {"lag_bytes", view.LagOf(replica->id)}});
  }
  Json ranges = Json::array();
  for (const slots::SlotRange& range : shard.slots.HashSlots().Ranges())
    ranges.push_back({range.first, range.last});
  Json databases = Json::array();
  shard.slots.WholeSlots().ForEach([&](slots::Slot slot) {
    if (const slots::WholeDatabase* const database = view.FindDatabase(slot))
      databases.push_back(
          {{"slot", slot}, {"name", PrintableText(slots::Describe(database->name))}});
  });
  return {{"id", shard.id.ToHex()},
          {"down", !HasWorkingPrimary(view, shard)},
          {"ranges", ranges},
          {"databases", databases},
          {"members", members}};
}

// Shards appear in the order of their slots, which a failover does not change.
Json ShardsJson(const ClusterView& view) {
  std::vector<std::pair<int, const slots::ShardInfo*>> shards;
  for (const slots::ShardInfo& shard : view.map->data().shards)
    shards.emplace_back(shard.slots.First().value_or(slots::kAllSlotCount), &shard);
  std::ranges::sort(shards);
  Json list = Json::array();
  for (const auto& [first, shard] : shards) list.push_back(ShardJson(view, *shard));
  return list;
}

Json MovesJson(const ClusterView& view) {
  Json list = Json::array();
  for (const MoveState& move : view.moves) {
    list.push_back({{"id", move.id},
                    {"from", move.from.ToHex()},
                    {"to", move.to.ToHex()},
                    {"cargo", PrintableText(NameOwned(view, move.slots))},
                    {"keys", move.keys},
                    {"keys_total", move.keys_total},
                    {"bytes", move.bytes},
                    {"seconds", absl::ToInt64Seconds(move.age)},
                    {"stalled", move.stalled}});
  }
  return list;
}

std::string WithHeading(const ConsoleHeading& heading, Json object) {
  object["name"] = PrintableText(heading.cluster_name);
  object["now_unix_ms"] = absl::ToUnixMillis(heading.now);
  return DumpOnOneLine(object);
}

}  // namespace

std::string ClusterJson(const ConsoleHeading& heading, const ClusterView& view) {
  const std::vector<Finding> findings = Check(view);
  Json others = Json::array();
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    if (view.map->ShardOf(node.id) == nullptr)
      others.push_back(MemberJson(view, node, node.arbiter ? "arbiter" : "none"));
  }
  return WithHeading(heading, {{"standalone", false},
                               {"myself", view.myself.ToHex()},
                               {"leader", view.ledger.leader.ToHex()},
                               {"serves", view.ok},
                               {"health", HealthOf(findings)},
                               {"remembered", view.remembered},
                               {"activity", PrintableText(view.activity)},
                               {"assigned_slots", view.map->assigned_slots()},
                               {"served_slots", ServedSlots(view)},
                               {"backup_age_seconds", OrNull(view.BackupAgeSeconds())},
                               {"findings", FindingsJson(findings)},
                               {"shards", ShardsJson(view)},
                               {"other_members", others},
                               {"moves", MovesJson(view)}});
}

std::string StandaloneJson(const ConsoleHeading& heading, const StandaloneState& node) {
  const std::vector<Finding> findings = CheckStandalone(node);
  const HealthReport& report = node.report;
  Json member = {{"id", ""},
                 {"address", PrintableText(node.address)},
                 {"role", node.role()},
                 {"health", "online"},
                 {"link", node.link_status()}};
  AddReport(report, &member);
  const Json shard = {{"id", ""},
                      {"ranges", Json::array()},
                      {"databases", Json::array()},
                      {"members", Json::array({member})}};
  return WithHeading(heading, {{"standalone", true},
                               {"myself", ""},
                               {"serves", !report.Has(Symptom::kLoading)},
                               {"health", HealthOf(findings)},
                               {"backup_age_seconds", OrNull(report.backup_age_seconds)},
                               {"findings", FindingsJson(findings)},
                               {"shards", Json::array({shard})},
                               {"other_members", Json::array()},
                               {"moves", Json::array()}});
}

}  // namespace slotmesh::admin
