#include "node/command/ignored_password.h"

#include "node/command/access_control.h"
#include "slots/strings.h"

namespace slotmesh::node {

std::string WarningOfIgnoredPassword(const Engine& engine) {
  const Config& config = engine.config;
  if (config.requirepass.empty() || engine.access.default_needs_login()) return "";
  return StrCat("'requirepass' has no effect: clients need no password, because ",
                config.aclfile.empty() ? "the line 'user default'" : config.aclfile,
                " gives the user 'default' none. Set the password there, as in "
                "'user default on >PASSWORD ~* &* +@all'.");
}

}  // namespace slotmesh::node
