// The edits of a database's indexes that commands make. Indexes and aliases share one set of names.
//
// Pure functions. An edit owns its arguments, and its error is ready for a reply.
#ifndef SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_EDITS_H_
#define SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_EDITS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/keyspace/index_records.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

absl::StatusOr<Definition> DefinitionOf(const IndexRecord& record);

IndexEdit CreateIndex(const Definition& definition);
// `words` are those of FT.ALTER, from the index's name on.
IndexEdit AlterIndex(std::vector<std::string> words);
// Also removes the index's aliases.
IndexEdit DropIndex(std::string name);
// Refuses if the index was altered, or another one has taken its name.
IndexEdit DropIfUnchanged(Definition definition);

IndexEdit AddAlias(std::string alias, std::string index);
// Adds the alias, or takes it from another index.
IndexEdit UpdateAlias(std::string alias, std::string index);
IndexEdit DeleteAlias(std::string alias);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_DEFINITIONS_INDEX_EDITS_H_
