// Built-in types, commands and settings that stand in for one module of Redis.
//
// A real module that registers any of their names replaces the whole family. A plain value that
// borrows static data.
#ifndef SLOTMESH_NODE_ENGINE_EXTENSION_FAMILY_H_
#define SLOTMESH_NODE_ENGINE_EXTENSION_FAMILY_H_

#include <functional>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "node/config/config.h"
#include "node/registry/command_spec.h"
#include "node/types/type_settings.h"

namespace slotmesh::node {

struct ExtensionFamily {
  std::string_view module;  // The name in MODULE LIST.
  bool Config::*enabled = nullptr;
  ExtensionTypes types;
  std::vector<absl::Span<const CommandSpec>> commands;
  Acl categories = Acl::kNone;
  std::vector<std::string_view> directives;
  void* state = nullptr;  // For the handlers. Borrowed.
  // Both may be null. The first returns true while the family stores something besides values.
  std::function<bool()> has_indexes = nullptr;
  std::function<void(bool offered)> on_offer = nullptr;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_EXTENSION_FAMILY_H_
