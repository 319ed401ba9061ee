#include "admin/declared/readiness.h"

#include <algorithm>

#include "admin/declared/roster.h"
#include "admin/diagnosis/shard_health.h"
#include "admin/view/standing.h"
#include "admin/view/voters.h"

namespace slotmesh::admin {
namespace {

bool HasEnoughVoters(const ClusterView& view) {
  size_t online = 0;
  size_t voters = 0;
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    if (view.StateOf(node.id).health != NodeHealth::kOnline) continue;
    ++online;
    if (node.voter) ++voters;
  }
  return voters >= WantedVoters(view, online);
}

bool HasNamesake(const ClusterView& view) {
  const std::vector<slots::NodeInfo>& nodes = view.map->data().nodes;
  return std::any_of(nodes.begin(), nodes.end(), [&](const slots::NodeInfo& node) {
    return node.id != view.myself && NameIn(node.hostname) == NameIn(view.own_info.hostname);
  });
}

std::string_view CheckRole(const Declaration& declared, const ClusterView& view) {
  const slots::ShardInfo* const shard = view.map->ShardOf(view.myself);
  if (shard == nullptr) return view.own_info.arbiter ? "" : "this node has no role yet";
  if (declared.primaries > 0 && declared.replicas > 0 && shard->slots.empty() &&
      shard->replicas.empty()) {
    return "this node has no role yet";
  }
  if (HasShardData(view, view.myself)) return "";
  return shard->primary == view.myself ? "this primary has not resumed its shard"
                                       : "this replica is not in sync with its primary";
}

}  // namespace

std::string_view Readiness::Check(const Declaration& declared, const ClusterView& view,
                                  bool has_single_port) {
  const Standing own = StandingOf(view);
  if (own.history != History::kFormed) return "this node belongs to no formed cluster yet";
  if (!own.decides) return "no majority of the voters is reachable";
  if (!view.ok && !has_single_port) return "the cluster does not serve";
  if (declared.primaries > 0 && HasNamesake(view)) return "another member has this node's name";
  if (const std::string_view reason = CheckRole(declared, view); !reason.empty()) return reason;
  if (!was_ready_ && !HasEnoughVoters(view)) return "the ledger is adding voters";
  was_ready_ = true;
  return "";
}

}  // namespace slotmesh::admin
