// The functions of expressions that work on Unix times in seconds. They use UTC, and return null
// for a time before 1970 or after 9999. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_TIME_FUNCTIONS_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_TIME_FUNCTIONS_H_

#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"
#include "node/search/parser/expression.h"

namespace slotmesh::node::search {

// REQUIRES: such a function, and the number of operands that the parser allows.
Cell CallTimeFunction(Expression::Type type, ConstRow operands, Workspace& workspace);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_TIME_FUNCTIONS_H_
