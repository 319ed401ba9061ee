#include "node/member/admin_requests.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "admin/declared/declaration.h"
#include "admin/view/standing.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/link/peers.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/ledger/state.h"

namespace slotmesh::node {
namespace {

absl::Status NoSuchMember(const slots::NodeId& node) {
  return absl::NotFoundError(StrCat("no member has the id ", node.ToHex()));
}

absl::Status NoSuchShard() { return absl::NotFoundError("no such shard"); }

}  // namespace

absl::StatusOr<ledger::Change> ChangeToForget(const ClusterPicture& picture,
                                              const slots::NodeId& node) {
  const slots::BootId boot = picture.decided->BootOf(node);
  if (boot == 0) return NoSuchMember(node);
  return ledger::MemberLeft{{node, boot}, /*forget=*/true};
}

absl::StatusOr<ledger::Change> ChangeToAssignSlots(const ClusterPicture& picture,
                                                   const slots::ShardId& shard,
                                                   const slots::SlotSet& slots) {
  const slots::ShardInfo* info = picture.map->FindShard(shard);
  if (info == nullptr) return NoSuchShard();
  return ledger::SlotsAssigned{shard, info->epoch, slots};
}

absl::StatusOr<ledger::Change> ChangeToAssignReplica(const ClusterPicture& picture,
                                                     const slots::NodeId& node,
                                                     const slots::ShardId& shard) {
  const slots::ShardInfo* info = picture.map->FindShard(shard);
  if (info == nullptr) return NoSuchShard();
  return ledger::ReplicaAssigned{{node, picture.decided->BootOf(node)}, shard, info->epoch};
}

absl::StatusOr<bool> NeedsDetach(const ClusterPicture& picture, const slots::NodeId& self) {
  const slots::ShardInfo* shard = picture.map->ShardOf(self);
  if (shard == nullptr || shard->primary == self) return false;
  if (!shard->slots.empty() && IsDead(picture, shard->primary)) {
    return absl::FailedPreconditionError(
        "its primary is down, so it may have the only copy of their shard");
  }
  return true;
}

absl::Status CheckStartOver(const admin::ClusterView& view) {
  if (admin::StandingOf(view).history == admin::History::kFresh) return absl::OkStatus();
  return absl::FailedPreconditionError("the node has keys, or knows a cluster");
}

absl::Status CheckScaleDown(const Config& config, uint32_t ordinal_limit) {
  if (config.cluster_primaries == 0) {
    return absl::FailedPreconditionError(
        "the node has no cluster-primaries, so it does not leave by itself; run slotmesh "
        "remove-node");
  }
  const std::string_view name = admin::NameIn(config.cluster_announce_hostname);
  if (admin::OrdinalOf(name).value_or(0) < ordinal_limit) {
    return absl::FailedPreconditionError(
        StrCat("the node's name is ", name, ", which does not end in an ordinal of ", ordinal_limit,
               " or more; start cluster-announce-hostname with the pod's name"));
  }
  return absl::OkStatus();
}

ControlLink::Done AfterAll(size_t calls, ControlLink::Done done) {
  return [left = std::make_shared<size_t>(calls), first = std::make_shared<absl::Status>(),
          done = std::move(done)](const absl::Status& status) {
    first->Update(status);
    if (--*left == 0) done(*first);
  };
}

bool HasJoined(const slots::SlotMap& map, std::string_view ip, uint16_t bus_port) {
  const auto& nodes = map.data().nodes;
  return nodes.size() > 1 && std::ranges::any_of(nodes, [&](const slots::NodeInfo& node) {
           return node.ip == ip && node.bus_port == bus_port;
         });
}

absl::StatusOr<std::optional<slots::NodeInfo>> FindOtherMember(const slots::SlotMap& map,
                                                               const slots::NodeId& self,
                                                               const slots::NodeId& node) {
  if (node.is_zero() || node == self) return std::nullopt;
  const slots::NodeInfo* info = map.FindNode(node);
  if (info == nullptr) return NoSuchMember(node);
  return *info;
}

absl::Status UnknownMove(std::string_view id) {
  return absl::NotFoundError(StrCat("no move has the id ", id));
}

absl::StatusOr<admin::MoveState> FindMoveState(
    const ledger::View& decided, const slots::PlanId& plan,
    absl::FunctionRef<std::vector<admin::MoveState>()> running_moves) {
  const std::string id = plan.ToHex();
  if (const ledger::FinishedMove* finished = decided.FindFinished(plan)) {
    return admin::MoveState{
        .id = id,
        .stage = finished->committed ? admin::MoveStage::kCommitted : admin::MoveStage::kAborted,
        .error = finished->reason};
  }
  for (const admin::MoveState& move : running_moves()) {
    if (move.id == id) return move;
  }
  return UnknownMove(id);
}

absl::Status LibrariesAreNotShared() {
  return absl::FailedPreconditionError(
      "this node decides about its libraries alone (cluster-functions no): use FUNCTION on "
      "each node");
}

absl::Status CheckCanDecide(const ClusterPicture& picture) {
  if (picture.has_majority && picture.remembered == nullptr && !picture.map->data().nodes.empty())
    return absl::OkStatus();
  return absl::UnavailableError("the cluster cannot decide: no majority of the voters answers");
}

absl::StatusOr<ClusterPicture> PictureAfter(ClusterPicture picture, const ledger::Change& change) {
  RETURN_IF_ERROR(CheckCanDecide(picture));
  if (ledger::SinceProtocol(change) > picture.protocol)
    return absl::FailedPreconditionError(
        "a member runs an older release: upgrade all members first");
  ledger::State state = ledger::State::Of(picture.decided);
  // The leader takes a member's vote before it lets the member leave.
  if (const auto* const left = std::get_if<ledger::MemberLeft>(&change)) {
    ledger::VotersChanged others;
    for (const ledger::NodeBoot& member : state.view().members) {
      if (member.node != left->member.node) others.voters = {member.node};
    }
    state.Apply({.change = others});
  }
  RETURN_IF_ERROR(StatusOfOutcome(state.Apply({.change = change})));
  picture.decided = state.SharedView();
  picture.map = state.map();
  return picture;
}

}  // namespace slotmesh::node
