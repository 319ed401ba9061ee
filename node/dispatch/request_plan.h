// RequestPlan holds a request's command row and first key's hash, computed before the request runs.
#ifndef SLOTMESH_NODE_DISPATCH_REQUEST_PLAN_H_
#define SLOTMESH_NODE_DISPATCH_REQUEST_PLAN_H_

#include <cstddef>

#include "node/engine/engine.h"
#include "node/keyspace/hashed_key.h"
#include "node/registry/registry.h"
#include "node/resp/args.h"

namespace slotmesh::node {

// Borrows the request's words. Valid while Registry::version() stays the same.
struct RequestPlan {
  // `row` is null for an unknown command.
  RequestPlan(const Keyspace& keyspace, const Command* row, Args args) : command(row) {
    const size_t word = row == nullptr ? 0 : row->first_key(args);
    has_key = word != 0;
    if (has_key) key = HashKey(keyspace, args[word]);
  }

  // Null unless the request has exactly one key.
  const HashedKey* single_key() const {
    return has_key && command->single_key() != 0 ? &key : nullptr;
  }

  const Command* command;
  HashedKey key;
  bool has_key;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_REQUEST_PLAN_H_
