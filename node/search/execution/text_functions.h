// The functions of expressions that work on texts. Sizes and offsets count bytes. The time of each
// is linear in its operands. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_TEXT_FUNCTIONS_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_TEXT_FUNCTIONS_H_

#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"
#include "node/search/parser/expression.h"

namespace slotmesh::node::search {

// REQUIRES: such a function, and the number of operands that the parser allows.
Cell CallTextFunction(Expression::Type type, ConstRow operands, Workspace& workspace);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_TEXT_FUNCTIONS_H_
