#include "admin/rpc/wire.h"

#include <string>

#include "admin/rpc/wire_enums.h"
#include "admin/rpc/wire_finding.h"
#include "admin/rpc/wire_names.h"

namespace slotmesh::admin {
namespace {

using slots::NodeInfo;
using slots::ShardInfo;

const char* StageName(MoveStage stage) {
  switch (stage) {
    case MoveStage::kPlanned:
      return "planned";
    case MoveStage::kCopying:
      return "copying";
    case MoveStage::kFenced:
      return "fenced";
    case MoveStage::kCommitted:
      return "committed";
    case MoveStage::kAborted:
      return "aborted";
  }
  return "unknown";
}

NodeRole RoleInShard(const NodeInfo& node, const ShardInfo* shard) {
  if (node.arbiter) return NodeRole::kArbiter;
  if (shard == nullptr) return NodeRole::kNone;
  return shard->primary == node.id ? NodeRole::kPrimary : NodeRole::kReplica;
}

void AddState(const NodeState& state, wire::Node* out) {
  out->set_health(std::string(NameOf(state.health)));
  out->set_boot(state.boot);
  out->set_heard_ms(absl::ToDoubleMilliseconds(state.heard_ago));
  out->set_replication_offset(state.replication_offset);
  if (state.shard_keys.has_value()) out->set_shard_keys(*state.shard_keys);
  out->set_kept_offset(state.kept_offset);
  out->set_map_sequence(state.map_sequence);
  out->set_lacks_module(!state.lacked_modules.empty());
  if (!state.report.has_value()) return;
  out->set_measured(state.measured);
  out->set_version(state.report->version);
  out->set_keys(state.report->keys);
  out->set_memory_bytes(state.report->memory_bytes);
  out->set_clients(state.report->clients);
  out->set_commands_per_second(static_cast<double>(state.report->commands_per_second));
}

void FillNode(const ClusterView& view, const NodeInfo& node, wire::Node* out) {
  const ShardInfo* const shard = view.map->ShardOf(node.id);
  out->set_id(node.id.ToHex());
  out->set_shard(node.shard.ToHex());
  out->set_host(node.ip);
  out->set_port(node.port);
  out->set_tls_port(node.tls_port);
  out->set_bus_port(node.bus_port);
  out->set_http_port(node.http_port);
  out->set_role(std::string(NameOf(RoleInShard(node, shard))));
  out->set_voter(node.voter);
  out->set_myself(node.id == view.myself);
  out->set_zone(node.zone);
  out->set_machine(view.machines.Of(node));
  out->set_no_failover(node.labels.no_failover);
  out->set_hostname(node.hostname);
  if (shard != nullptr) {
    out->set_epoch(shard->epoch);
    if (shard->primary == node.id) {
      out->set_slots(shard->slots.HashSlots().ToString());
      out->set_slot_count(shard->slots.HashSlots().count());
      out->set_database_count(shard->slots.WholeSlots().count());
    } else {
      out->set_primary(shard->primary.ToHex());
      out->set_link(std::string(NameOf(view.LinkOf(node.id))));
      out->set_lag_bytes(view.LagOf(node.id));
      out->set_lacks_synced_writes(view.LacksSyncedWrites(*shard, node.id));
    }
  }
  AddState(view.StateOf(node.id), out);
}

std::string PrimaryOf(const slots::SlotMap& map, const slots::ShardId& id) {
  const ShardInfo* const shard = map.FindShard(id);
  return shard == nullptr ? "" : shard->primary.ToHex();
}

}  // namespace

wire::ClusterStatus ToWire(const ClusterView& view) {
  wire::ClusterStatus status;
  status.set_state(view.ok ? "ok" : "fail");
  status.set_reason(view.reason);
  status.set_remembered(view.remembered);
  status.set_assigned_slots(view.map->assigned_slots());
  status.set_log(view.map->version().log.ToHex());
  status.set_generation(view.map->version().generation);
  status.set_sequence(view.map->version().sequence);
  status.set_epoch(view.map->data().current_epoch);
  if (!view.ledger.leader.is_zero()) status.set_leader(view.ledger.leader.ToHex());
  status.set_term(view.ledger.term);
  status.set_index(view.ledger.index);
  if (const auto age = view.BackupAgeSeconds()) status.set_backup_age_seconds(*age);
  for (const NodeInfo& node : view.map->data().nodes) FillNode(view, node, status.add_nodes());
  if (view.map->FindNode(view.myself) == nullptr)
    FillNode(view, view.own_info, status.mutable_unlisted_self());
  for (const NodeState& state : view.nodes) {
    if (view.map->FindNode(state.id) != nullptr) continue;
    wire::Node* const out = status.add_nodes();
    out->set_id(state.id.ToHex());
    out->set_role(std::string(NameOf(NodeRole::kNone)));
    AddState(state, out);
  }
  for (const MoveState& move : view.moves) {
    wire::Migration* const out = status.add_migrations();
    out->set_id(move.id);
    out->set_source(PrimaryOf(*view.map, move.from));
    out->set_target(PrimaryOf(*view.map, move.to));
    out->set_slots(move.slots.HashSlots().ToString());
    out->set_slot_count(move.slots.HashSlots().count());
    out->set_state(StageName(move.stage));
    out->set_keys(move.keys);
    out->set_bytes(move.bytes);
    out->set_seconds(absl::ToDoubleSeconds(move.age));
    out->set_error(move.error);
    for (const slots::WholeDatabase& database : view.databases) {
      if (move.slots.Contains(database.slot)) *out->add_databases() = ToWire(database.name);
    }
  }
  for (const slots::WholeDatabase& database : view.databases) {
    *status.add_databases() = ToWire(database, view);
  }
  for (const Finding& finding : Check(view)) *status.add_findings() = ToWire(finding);
  status.set_diagnosed(true);
  return status;
}

wire::CheckReply ToWire(const ClusterView& view, const std::vector<Finding>& findings) {
  wire::CheckReply reply;
  reply.set_nodes(static_cast<uint32_t>(view.map->data().nodes.size()));
  reply.set_assigned_slots(view.map->assigned_slots());
  for (const Finding& finding : findings) *reply.add_findings() = ToWire(finding);
  return reply;
}

wire::Progress ToWire(const ProgressReport& report, const slots::SlotMap& map) {
  wire::Progress out;
  SetPhase(report.phase, &out);
  out.set_text(report.text);
  out.set_slots_done(report.slots_done);
  out.set_slots_total(report.slots_total);
  out.set_databases_done(report.databases_done);
  out.set_keys(report.keys);
  out.set_bytes(report.bytes);
  out.set_finished(report.finished);
  for (const Move& move : report.plan) {
    wire::PlannedMove* const planned = out.add_plan();
    planned->set_from(move.from.ToHex());
    planned->set_to(move.to.ToHex());
    planned->set_slots(move.slots.HashSlots().ToString());
    planned->set_slot_count(move.slots.HashSlots().count());
    planned->set_from_node(PrimaryOf(map, move.from));
    planned->set_to_node(PrimaryOf(map, move.to));
    if (move.database.has_value()) *planned->mutable_database() = ToWire(*move.database);
    planned->set_bytes(move.bytes);
  }
  for (const ShardBalance& balance : report.balances) {
    wire::ShardBalance* const shard = out.add_balances();
    shard->set_node(PrimaryOf(map, balance.shard));
    shard->set_share(balance.share);
    shard->set_before(balance.before);
    shard->set_after(balance.after);
    shard->set_slots_before(balance.slots_before);
    shard->set_slots_after(balance.slots_after);
  }
  for (const std::string& obstacle : report.obstacles) out.add_obstacles(obstacle);
  return out;
}

wire::Database ToWire(const slots::WholeDatabase& database, const ClusterView& view) {
  wire::Database out;
  *out.mutable_name() = ToWire(database.name);
  out.set_slot(database.slot);
  out.set_maxmemory(database.limit.maxmemory);
  out.set_policy(database.limit.policy);
  out.set_isolated(std::ranges::any_of(view.namespaces, [&](const slots::UserNamespace& record) {
    return record.isolated && record.user == database.name.user;
  }));
  if (const ShardInfo* const shard = view.map->Owner(database.slot)) {
    out.set_shard(shard->id.ToHex());
    if (!shard->primary.is_zero()) out.set_node(shard->primary.ToHex());
  }
  return out;
}

wire::SettingsReply ToWire(const MemberSettings& settings) {
  wire::SettingsReply reply;
  reply.set_has_only_shared_password(settings.has_only_shared_password);
  for (const MemberSettings::Directive& directive : settings.directives) {
    wire::SettingsReply::Directive* const out = reply.add_directives();
    out->set_name(directive.name);
    out->set_value(directive.value);
  }
  for (const MemberSettings::User& user : settings.users) {
    wire::SettingsReply::User* const out = reply.add_users();
    out->set_name(user.name);
    out->set_rules(user.rules);
    out->set_passwords(user.passwords);
  }
  return reply;
}

wire::SizesReply ToWire(const DataSizes& sizes) {
  wire::SizesReply reply;
  reply.set_hash_slot_bytes(sizes.hash_slot_bytes);
  for (const DatabaseSize& database : sizes.databases) {
    wire::DatabaseSize* const out = reply.add_databases();
    out->set_slot(database.slot);
    out->set_keys(database.keys);
    out->set_bytes(database.bytes);
    out->set_expiring_keys(database.expiring_keys);
  }
  reply.set_hash_slot_keys(sizes.hash_slot_keys);
  reply.set_hash_slot_expiring_keys(sizes.hash_slot_expiring_keys);
  reply.set_counted_bytes(sizes.counted_bytes);
  reply.set_backlog_room_bytes(sizes.backlog_room_bytes);
  reply.set_evicted_keys(sizes.evicted_keys);
  reply.mutable_limit()->set_maxmemory(sizes.limit.maxmemory);
  reply.mutable_limit()->set_policy(sizes.limit.policy);
  reply.mutable_own_limit()->set_maxmemory(sizes.own_limit.maxmemory);
  reply.mutable_own_limit()->set_policy(sizes.own_limit.policy);
  return reply;
}

wire::StandingReply ToWire(const Standing& standing) {
  wire::StandingReply reply;
  reply.set_hostname(standing.hostname);
  reply.set_history(static_cast<uint32_t>(standing.history));
  reply.set_log(standing.log.ToHex());
  reply.set_decides(standing.decides);
  reply.set_arbiter(standing.arbiter);
  reply.set_primaries_heard_within_ms(absl::ToInt64Milliseconds(standing.primaries_heard_within));
  return reply;
}

wire::LibrariesReply ToWire(const LibrariesState& libraries) {
  wire::LibrariesReply reply;
  reply.set_clustered(libraries.clustered);
  reply.set_version(libraries.version);
  for (const LibraryState& library : libraries.libraries) {
    wire::Library* const out = reply.add_libraries();
    out->set_name(library.name);
    out->set_version(library.version);
    out->set_digest(library.digest);
    out->set_bytes(library.bytes);
    for (const std::string& function : library.functions) out->add_functions(function);
    out->set_here(library.here);
    out->set_problem(library.problem);
  }
  return reply;
}

wire::ModulesReply ToWire(const std::vector<ModuleState>& modules) {
  wire::ModulesReply reply;
  for (const ModuleState& module : modules) {
    wire::Module* const out = reply.add_modules();
    out->set_name(module.name);
    out->set_version(module.version);
    out->set_path(module.path);
  }
  return reply;
}

}  // namespace slotmesh::admin
