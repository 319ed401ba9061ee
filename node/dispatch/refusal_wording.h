// The wire error for a refusal, in the words that Redis uses for the request's origin.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_DISPATCH_REFUSAL_WORDING_H_
#define SLOTMESH_NODE_DISPATCH_REFUSAL_WORDING_H_

#include <string>

#include "node/dispatch/request_checks.h"
#include "node/engine/refusal.h"

namespace slotmesh::node {

// REQUIRES: the code is neither kWait nor kClosed.
std::string ErrorText(const Request& request, const Refusal& refusal);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_REFUSAL_WORDING_H_
