// Converts between the words of FT.CREATE or FT.ALTER and a Definition. Pure functions.
//
// The words start with the index's name. The message of an error is the text of the reply.
#ifndef SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_WORDS_H_
#define SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_WORDS_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/resp/args.h"
#include "node/search/parser/definition.h"

namespace slotmesh::node::search {

absl::StatusOr<Definition> ParseDefinition(Args words);

// Returns the definition with the fields that FT.ALTER adds.
absl::StatusOr<Definition> AlterDefinition(Definition definition, Args words);

// The stored form, from which ParseDefinition() returns an equal definition. It spells out the
// defaults that have a value, so that a later build may change them.
std::vector<std::string> DefinitionWords(const Definition& definition);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_PARSER_DEFINITION_WORDS_H_
