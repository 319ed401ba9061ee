// Views and reports as messages of admin.proto.
#ifndef SLOTMESH_ADMIN_RPC_WIRE_H_
#define SLOTMESH_ADMIN_RPC_WIRE_H_

#include "admin/diagnosis/check.h"
#include "admin/operations/operations.h"
#include "admin/rpc/admin.pb.h"
#include "admin/view/cluster_control.h"
#include "admin/view/standing.h"
#include "admin/view/urgent_control.h"

namespace slotmesh::admin {

wire::ClusterStatus ToWire(const ClusterView& view);
wire::StandingReply ToWire(const Standing& standing);
wire::Database ToWire(const slots::WholeDatabase& database, const ClusterView& view);
wire::SettingsReply ToWire(const MemberSettings& settings);
wire::SizesReply ToWire(const DataSizes& sizes);
wire::LibrariesReply ToWire(const LibrariesState& libraries);
wire::ModulesReply ToWire(const std::vector<ModuleState>& modules);
wire::CheckReply ToWire(const ClusterView& view, const std::vector<Finding>& findings);
// `map` names the shards' primaries in a plan.
wire::Progress ToWire(const ProgressReport& report, const slots::SlotMap& map);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RPC_WIRE_H_
