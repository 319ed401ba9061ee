// SORT and SORT_RO.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_SORT_SORT_H_
#define SLOTMESH_NODE_COMMANDS_SORT_SORT_H_

#include "absl/types/span.h"
#include "node/commands/common/text_order.h"
#include "node/config/config_store.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

struct SortFamily {
  // Follows locale-collate from now on.
  explicit SortFamily(ConfigStore& settings);
  SortFamily(const SortFamily&) = delete;
  SortFamily& operator=(const SortFamily&) = delete;

  TextOrder texts;
};

// Handlers expect a SortFamily as their family's state.
absl::Span<const CommandSpec> SortCommands();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SORT_SORT_H_
