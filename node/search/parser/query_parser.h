// Parses the query language. Pure.
//
// The dialects differ in precedence. From the tightest to the loosest:
//
//   dialect 1: a run of plain words, |, @field:, intersection, - and ~
//   dialect 2: - and ~ and @field:, intersection, |
//
// A field that is unknown or of the wrong type is an error in dialect 2. It matches nothing in
// dialect 1.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_QUERY_PARSER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_QUERY_PARSER_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "node/resp/args.h"
#include "node/search/parser/query.h"
#include "node/search/parser/scanner.h"

namespace slotmesh::node::search {

// The options of a request that change the meaning of its query. It borrows the request's words.
struct QueryOptions {
  int dialect = 1;
  Parameters parameters;
  bool verbatim = false;
  std::optional<uint32_t> slop;
  bool in_order = false;
  Args text_fields;                  // INFIELDS. Empty: all.
  std::vector<Args> number_filters;  // FILTER: a field and two bounds.
  std::vector<Args> circle_filters;  // GEOFILTER: a field, a place, a radius and its unit.
};

// Sets the query's filter and vectors.
void ParseQuery(std::string_view text, const Definition& definition, const QueryOptions& options,
                Query* query, FirstError& error);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_QUERY_PARSER_H_
