#include "node/config/maxmemory_policy.h"

#include <variant>

#include "node/config/directives.h"

namespace slotmesh::node {

std::optional<MaxmemoryPolicy> ParseMaxmemoryPolicy(std::string_view name) {
  const auto& field = std::get<EnumField>(FindDirective("maxmemory-policy")->field);
  for (const EnumName& policy : field.names) {
    if (policy.name == name) return static_cast<MaxmemoryPolicy>(policy.value);
  }
  return std::nullopt;
}

}  // namespace slotmesh::node
