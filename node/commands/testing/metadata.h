// Compares rows with the reference: arity, flags, keys, categories, tips, versions, arguments.
// Texts (summary, complexity, what changed) are our own and only have to be there.
//
// The reference comes from reference_commands.h.
//
// For tests: differences are failed expectations.
#ifndef SLOTMESH_NODE_COMMANDS_TESTING_METADATA_H_
#define SLOTMESH_NODE_COMMANDS_TESTING_METADATA_H_

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

// Rows and their subcommands with their full names, "CONFIG GET".
void ForEachRow(absl::Span<const CommandSpec> rows, const std::string& parent,
                const std::function<void(const CommandSpec&, const std::string&)>& visit);

// Compares the rows of all commands up to version 8.1. Returns their number.
size_t ExpectRowsAgree(absl::Span<const CommandSpec> rows, const nlohmann::json& reference);

// All commands of a group ("string") are among the families' rows.
void ExpectGroupComplete(const std::string& group,
                         absl::Span<const absl::Span<const CommandSpec>> families,
                         const nlohmann::json& reference);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_TESTING_METADATA_H_
