#include "admin/operations/join_node.h"

#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

const slots::NodeInfo* FindByAddress(const ClusterView& view, const NodeAddress& address,
                                     bool even_failed) {
  for (const slots::NodeInfo& node : view.map->data().nodes) {
    if (!even_failed && view.StateOf(node.id).health == NodeHealth::kFailed) continue;
    const bool same = node.ip == address.host || node.hostname == address.host;
    if (same && (node.port == address.port || node.tls_port == address.port)) return &node;
  }
  return nullptr;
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

absl::Status JoinNode(ClusterControl& control, const OperationEnvironment& environment,
                      const NodeAddress& node) {
  const absl::StatusOr<uint16_t> bus_port = BusPortOf(node);
  if (!bus_port.ok()) return bus_port.status();
  const absl::Time end = environment.now() + kSettleTimeout;
  absl::Time reported = environment.now();
  for (;;) {  // An election or a node that is just starting passes.
    const absl::Status status = control.Meet(node.host, node.port, *bus_port, kStepTimeout);
    if (!absl::IsUnavailable(status) && !absl::IsDeadlineExceeded(status)) {
      return status.ok() ? status : Prefixed(status, StrCat(ToText(node), ": "));
    }
    if (environment.cancelled()) return absl::CancelledError("the caller has gone");
    if (environment.now() >= end || environment.rehearses)
      return Prefixed(status, StrCat(ToText(node), ": "));
    if (environment.now() - reported >= kReportWaitEvery) {
      reported = environment.now();
      environment.Report("join", absl::StrCat("still trying: ", status.message()));
    }
    environment.sleep(10 * kPollEvery);
  }
}

void BeginJoin(ClusterControl& control, const NodeAddress& node) {
  const absl::StatusOr<uint16_t> port = BusPortOf(node);
  if (port.ok()) control.Meet(node.host, node.port, *port, absl::ZeroDuration()).IgnoreError();
}

absl::StatusOr<slots::NodeInfo> AdmitNode(ClusterControl& control,
                                          const OperationEnvironment& environment,
                                          const NodeAddress& node) {
  ASSIGN_OR_RETURN(const ClusterView before, control.View());
  environment.Report("join", StrCat("joining ", ToText(node)));
  RETURN_IF_ERROR(JoinNode(control, environment, node));
  slots::NodeInfo joined;
  const auto is_member = [&](const ClusterView& now) {
    // The join may bring a failed member back, which a rehearsal cannot show.
    const slots::NodeInfo* member = FindByAddress(now, node, /*even_failed=*/environment.rehearses);
    // It may call itself by another address than the user does.
    for (const slots::NodeInfo& each : now.map->data().nodes) {
      if (member == nullptr && before.map->FindNode(each.id) == nullptr) member = &each;
    }
    if (member != nullptr) joined = *member;
    // A node that joins just after its start creates its shard only afterwards.
    return joined.arbiter || !joined.shard.is_zero();
  };
  RETURN_IF_ERROR(AwaitView(control, environment, "the joining", is_member, kSettleTimeout));
  return joined;
}

}  // namespace slotmesh::admin
