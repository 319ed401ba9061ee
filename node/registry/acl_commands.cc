#include "node/registry/acl_commands.h"

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Valkey has these subcommands, so its ACL files may name them. Clients cannot run them here, and
// a rule on one of them has no effect.
constexpr std::string_view kOnlyInValkey[] = {"cluster|syncslots"};

std::optional<AclCommands::Named> FindInValkey(std::string_view name) {
  for (const std::string_view full_name : kOnlyInValkey) {
    if (!EqualsIgnoreCase(name, full_name)) continue;
    return AclCommands::Named{.full_name = std::string(full_name), .is_subcommand = true};
  }
  return std::nullopt;
}

// With the subcommands that it has.
void AddIds(const Command& command, std::vector<uint32_t>* ids) {
  ids->push_back(command.id());
  for (const auto& sub : command.subcommands()) ids->push_back(sub->id());
}

}  // namespace

std::optional<AclCommands::Named> RegistryAclCommands::Find(std::string_view name) const {
  const Command* command = registry_.FindOriginal(name);
  if (command == nullptr && assumes_modules_) {
    return Named{.full_name = std::string(name), .is_subcommand = name.find('|') != name.npos};
  }
  if (command == nullptr) return FindInValkey(name);
  Named named{.full_name = command->full_name(),
              .is_subcommand = command->parent() != nullptr,
              .has_subcommands = !command->subcommands().empty()};
  AddIds(*command, &named.ids);
  return named;
}

std::optional<std::vector<uint32_t>> RegistryAclCommands::OfCategory(
    std::string_view category) const {
  const std::optional<Acl> bit = registry_.categories().Find(category);
  std::vector<uint32_t> ids;
  if (!bit.has_value()) return assumes_modules_ ? std::optional(ids) : std::nullopt;
  for (const auto& command : registry_.commands()) {
    if (Has(command->acl(), *bit)) AddIds(*command, &ids);
    for (const auto& sub : command->subcommands()) {
      if (Has(sub->acl(), *bit)) ids.push_back(sub->id());
    }
  }
  return ids;
}

}  // namespace slotmesh::node
