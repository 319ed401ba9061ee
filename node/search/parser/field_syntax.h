// Parses what a query asks of one field: patterns, tags, numbers, circles and vectors. Each
// function starts behind the opening bracket, and stops before the closing one.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_FIELD_SYNTAX_H_
#define SLOTMESH_NODE_SEARCH_PARSER_FIELD_SYNTAX_H_

#include <optional>
#include <string_view>
#include <vector>

#include "node/search/parser/query.h"
#include "node/search/parser/scanner.h"

namespace slotmesh::node::search {

// A word or a parameter with optional stars, a fuzzy word, or w'...'.
Pattern ScanWordPattern(Scanner& in, int dialect);
// One of the alternatives between braces.
Pattern ScanTag(Scanner& in);

NumberRange ScanNumberRange(Scanner& in);
// An operator other than != with its number. Nothing if no such operator follows.
std::optional<NumberRange> ScanComparison(Scanner& in);
Circle ScanCircle(Scanner& in);

// The result has the field's defaults.
VectorQuery VectorQueryOf(std::string_view blob, const Definition& definition, FieldId field,
                          FirstError& error);
// Returns false if vector queries have no such attribute.
bool SetVectorAttribute(std::string_view name, std::string_view value, VectorQuery& query,
                        FirstError& error);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_FIELD_SYNTAX_H_
