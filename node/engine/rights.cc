#include "node/engine/rights.h"

#include <vector>

#include "node/engine/access_control.h"

namespace slotmesh::node {

bool HasRight(const Engine& engine, const AclUser& user, std::string_view command) {
  if (user.unrestricted()) return true;
  const Command* const row = engine.registry.FindOriginal(command);
  const size_t bar = command.find('|');
  std::vector<std::string_view> words = {command.substr(0, bar)};
  if (bar != std::string_view::npos) words.push_back(command.substr(bar + 1));
  return row != nullptr && AccessControl::Check(user, *row, words).allowed();
}

bool IsAdministrator(const Engine& engine, const AclUser& user) {
  return HasRight(engine, user, "acl|setuser");
}

}  // namespace slotmesh::node
