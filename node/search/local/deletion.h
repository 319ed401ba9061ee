// The writes of FT.DROPINDEX DD, which happen outside a command. Engine thread only.
#ifndef SLOTMESH_NODE_SEARCH_LOCAL_DELETION_H_
#define SLOTMESH_NODE_SEARCH_LOCAL_DELETION_H_

#include <string_view>

#include "node/engine/engine.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

// The error that a write would get on this node now, or empty.
std::string_view RefusalOfDeletions(const Engine& engine, bool synced);

// Removes and journals the key like UNLINK, if it has the type that the definition indexes. Returns
// false if that must wait for a pause or for MIGRATE. REQUIRES: ShardRole::MayChange() of its slot.
bool DeleteDocument(Engine& engine, int database, const Definition& definition,
                    const HashedKey& key);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_LOCAL_DELETION_H_
