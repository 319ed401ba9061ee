// The output of `slotmesh backup list`. Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_REPORT_H_
#define SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_REPORT_H_

#include <string>

#include "admin/repository/contents.h"

namespace slotmesh::admin {

std::string BackupsText(const backup::Contents& contents);
std::string BackupsJson(const backup::Contents& contents);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_REPORT_H_
