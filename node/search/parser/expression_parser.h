// Parses an expression of APPLY or FILTER by precedence climbing. Pure.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_PARSER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_PARSER_H_

#include <string_view>

#include "absl/functional/function_ref.h"
#include "node/search/parser/expression.h"
#include "node/search/parser/scanner.h"

namespace slotmesh::node::search {

// Reads to the scanner's end. `column_of` resolves the name of a property.
Expression ParseExpression(Scanner& in, FunctionFinder find_function,
                           absl::FunctionRef<ColumnId(std::string_view)> column_of);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_EXPRESSION_PARSER_H_
