// Evaluates a path in a document.
//
// Where RedisJSON's filters contradict RFC 9535, this follows RedisJSON: two absent values are not
// equal, false is less than true, and <= never holds between containers. Pure.
#ifndef SLOTMESH_NODE_JSON_SELECT_H_
#define SLOTMESH_NODE_JSON_SELECT_H_

#include <cstdint>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "node/json/edit.h"
#include "node/json/path.h"
#include "node/json/view.h"

namespace slotmesh::node::json {

// The location is valid during the call. Returns false to end the selection.
using MatchVisitor = absl::FunctionRef<bool(View value, Location location)>;

// Visits the selected values in the order of RFC 9535. Subtracts its work from *steps (limits.h),
// and returns RESOURCE_EXHAUSTED once they are negative.
absl::Status Select(View root, absl::Span<const Selector> query, int64_t* steps,
                    MatchVisitor visit);

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_JSON_SELECT_H_
