// Describes the plan of a query, for FT.EXPLAIN and FT.PROFILE. The names of the operators are
// RediSearch's, because tools parse them. Pure functions.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_EXPLAIN_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_EXPLAIN_H_

#include <string>
#include <string_view>
#include <vector>

#include "node/resp/reply.h"
#include "node/search/parser/query.h"

namespace slotmesh::node::search {

struct PlanOutline {
  std::string_view type;  // As FT.PROFILE names it.
  std::string text;       // As FT.EXPLAIN shows it, without the children.
  std::vector<PlanOutline> children = {};
};

PlanOutline OutlineOf(const Definition& definition, const Query& query);

// One operator a line, with its children indented between braces.
std::vector<std::string> ExplainedLines(const PlanOutline& outline);
// The same tree as nested maps.
void ReplyWithOutline(const PlanOutline& outline, Reply& reply);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_EXPLAIN_H_
