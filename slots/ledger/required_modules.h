// Whether a member has the modules that its cluster requires, by the report of its current process.
//
// A process that has not reported yet neither has nor lacks them. It receives no slots and no
// role, but it loses none either. Pure functions.
#ifndef SLOTMESH_SLOTS_LEDGER_REQUIRED_MODULES_H_
#define SLOTMESH_SLOTS_LEDGER_REQUIRED_MODULES_H_

#include <vector>

#include "slots/ledger/view.h"

namespace slotmesh::ledger {

// Null if the member's current process has not reported.
const ModulesReported* FindModuleReport(const View& view, const NodeId& node);

// The required modules that the member has reported not to have, or to have in an older version.
std::vector<ModuleVersion> LackedModules(const View& view, const NodeId& node);

// True if no module is required, or if the member has reported all of them.
bool HasRequiredModules(const View& view, const NodeId& node);

// "'search'", or "'search' (version 20800 or later)".
std::string DescribeRequirement(const ModuleVersion& module);

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_REQUIRED_MODULES_H_
