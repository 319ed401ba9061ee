// Parses the words of the commands that read an index. Pure, so every node derives the same request
// from the same words and definition.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_
#define SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_

#include <memory>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/resp/args.h"
#include "node/search/parser/request.h"

namespace slotmesh::node::search {

// The directives that concern a request. The limits apply to the offset plus the count of LIMIT.
struct RequestSettings {
  int default_dialect = 1;
  uint64_t search_results_max = UINT64_MAX;
  uint64_t aggregate_results_max = UINT64_MAX;
  bool is_from_coordinator = false;  // Allows the two options below.
};

// A coordinator appends these for the two rounds of a deep page (cluster/coordinator.h). The first
// sets Request::finds_offset. The second has a rank as its value, and calls ReplaceOffset().
inline constexpr std::string_view kFindOffsetOption = "_FINDOFFSET";
inline constexpr std::string_view kAfterOption = "_AFTER";

// Lets the page begin behind the row of this rank. REQUIRES: the merge step is a SortStep.
void ReplaceOffset(Request& request, std::string_view rank);

// The words start with the index's name. The message of an error is the text of the reply.
absl::StatusOr<Request> ParseRequest(RequestKind kind, Args words,
                                     std::shared_ptr<const Definition> definition,
                                     FunctionFinder find_function,
                                     const RequestSettings& settings = {});

// Parses the FILTER of FT.CREATE into a request with one FilterStep. Its columns are the key, and
// values in the document.
absl::StatusOr<Request> ParseIndexFilter(std::shared_ptr<const Definition> definition,
                                         FunctionFinder find_function);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_REQUEST_PARSER_H_
