// Parses the words of FT.SEARCH, FT.AGGREGATE and FT.INFO. Pure, so every node derives the same
// request from the same words and definition.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_

#include <memory>

#include "absl/status/statusor.h"
#include "node/resp/args.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

// The directives that concern a request. The limits apply to the offset plus the count of LIMIT.
struct RequestSettings {
  int default_dialect = 1;
  uint64_t search_results_max = UINT64_MAX;
  uint64_t aggregate_results_max = UINT64_MAX;
};

// The words start with the index's name. The message of an error is the text of the reply.
absl::StatusOr<Request> ParseRequest(RequestKind kind, Args words,
                                     std::shared_ptr<const Definition> definition,
                                     FunctionFinder find_function,
                                     const RequestSettings& settings = {});

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_
