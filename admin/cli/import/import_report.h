// The output of import, export and compare.
#ifndef SLOTMESH_ADMIN_CLI_IMPORT_IMPORT_REPORT_H_
#define SLOTMESH_ADMIN_CLI_IMPORT_IMPORT_REPORT_H_

#include <string>

#include "admin/cli/invocation.h"
#include "admin/import/compare.h"
#include "admin/import/import.h"

namespace slotmesh::admin {

// The first word names the phase.
std::string ImportProgressLine(const ImportProgress& progress);

// These print a result and its warnings, and return the exit code.
int ReportImport(const Invocation& cli, const ImportOptions& options, const ImportResult& result);
int ReportComparison(const Invocation& cli, const SidesCompared& result);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_IMPORT_IMPORT_REPORT_H_
