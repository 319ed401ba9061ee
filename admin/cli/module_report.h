// What `slotmesh modules` says: which nodes have which module, and where they differ. Pure.
#ifndef SLOTMESH_ADMIN_CLI_MODULE_REPORT_H_
#define SLOTMESH_ADMIN_CLI_MODULE_REPORT_H_

#include <vector>

#include "admin/cli/render.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

ModuleReport ReportOf(const std::vector<MemberReply<wire::ModulesReply>>& members);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_MODULE_REPORT_H_
