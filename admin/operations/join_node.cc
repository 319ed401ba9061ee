#include "admin/operations/join_node.h"

#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "admin/view/poll.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The member that `joiner` has become, or null. Only the id is certain, because a former member at
// the same address counts as online until its failure is detected.
const slots::NodeInfo* FindJoiner(const NodeAddress& joiner, const slots::SlotMap& before,
                                  const ClusterView& now, bool rehearses) {
  // A rehearsal invents an id for a node that it cannot ask.
  const bool by_id = rehearses ? now.map->FindNode(joiner.id) != nullptr : !joiner.id.is_zero();
  const slots::NodeInfo* added = nullptr;
  for (const slots::NodeInfo& node : now.map->data().nodes) {
    const bool is_new = before.FindNode(node.id) == nullptr;
    // The join may bring a failed member back, which a rehearsal cannot show.
    if (!is_new && !rehearses && now.StateOf(node.id).health == NodeHealth::kFailed) continue;
    if (by_id ? node.id == joiner.id : HasAddress(node, joiner)) return &node;
    if (is_new) added = &node;
  }
  return by_id ? nullptr : added;  // It may call itself by another address than the user does.
}

absl::StatusOr<uint16_t> BusPortOf(const NodeAddress& node) {
  if (node.bus_port != 0) return node.bus_port;
  if (node.port > 65535 - kBusPortOffset) {
    return absl::InvalidArgumentError(
        StrCat(ToText(node), ": port + 10000 is no port; name its bus port"));
  }
  return static_cast<uint16_t>(node.port + kBusPortOffset);
}

}  // namespace

bool HasAddress(const slots::NodeInfo& node, const NodeAddress& address) {
  return (node.ip == address.host || node.hostname == address.host) &&
         (node.port == address.port || node.tls_port == address.port);
}

absl::Status JoinNode(ClusterControl& control, const OperationEnvironment& environment,
                      const NodeAddress& node) {
  ASSIGN_OR_RETURN(const uint16_t bus_port, BusPortOf(node));
  absl::Status status;
  for (Poll poll(environment, kSettleTimeout, kRetryEvery); poll.Next();) {
    if (poll.ReportIsDue(kReportWaitEvery))
      environment.Report(Phase::kJoin, absl::StrCat("still trying: ", status.message()));
    status = control.Meet(node.host, node.port, bus_port, kStepTimeout);
    // An election, or a node that is just starting.
    const bool passes = absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
    if (!passes || environment.rehearses) break;
    if (environment.cancelled()) return absl::CancelledError(kCancelledCause);
  }
  return status.ok() ? status : Prefixed(status, StrCat(ToText(node), ": "));
}

void BeginJoin(ClusterControl& control, const NodeAddress& node) {
  const absl::StatusOr<uint16_t> port = BusPortOf(node);
  if (port.ok()) control.Meet(node.host, node.port, *port, absl::ZeroDuration()).IgnoreError();
}

absl::StatusOr<slots::NodeInfo> AdmitNode(ClusterControl& control,
                                          const OperationEnvironment& environment,
                                          const NodeAddress& node) {
  ASSIGN_OR_RETURN(const ClusterView before, control.View());
  environment.Report(Phase::kJoin, StrCat("joining ", ToText(node)));
  RETURN_IF_ERROR(JoinNode(control, environment, node));
  slots::NodeInfo joined;
  const auto is_member = [&](const ClusterView& now) {
    const slots::NodeInfo* const member = FindJoiner(node, *before.map, now, environment.rehearses);
    if (member != nullptr) joined = *member;
    // A node that joins just after its start creates its shard only afterwards.
    return joined.arbiter || !joined.shard.is_zero();
  };
  RETURN_IF_ERROR(AwaitView(control, environment, "the joining", is_member, kSettleTimeout));
  return joined;
}

}  // namespace slotmesh::admin
