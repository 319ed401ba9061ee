// Evaluates the expression of APPLY or FILTER for one row, and defines its functions.
//
// A missing value is null. Null equals only null, is neither less nor greater than anything, and
// makes arithmetic null. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_EVALUATE_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_EVALUATE_H_

#include <optional>
#include <string_view>

#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/budget.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

// The FunctionFinder for ParseRequest().
std::optional<FunctionSignature> FindFunction(std::string_view name);

// Returns false if the step drops the row. A computed cell is valid until the workspace's row ends.
// REQUIRES: an ApplyStep or a FilterStep.
bool RunRowStep(const Step& step, Row row, Workspace& workspace, Budget& budget);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_EVALUATE_H_
