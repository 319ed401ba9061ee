// Decodes a vector as a hash's field or a query's parameter holds it: little-endian numbers of the
// field's element type. Pure; safe from any thread.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_VECTOR_BLOB_H_
#define SLOTMESH_NODE_SEARCH_PARSER_VECTOR_BLOB_H_

#include <cstddef>
#include <string_view>
#include <vector>

#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

size_t VectorBlobSize(const VectorOptions& options);

// Returns false, and appends nothing, for a wrong size or a number that is not a finite float.
bool DecodeVector(std::string_view blob, const VectorOptions& options,
                  std::vector<float>* appended);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_VECTOR_BLOB_H_
