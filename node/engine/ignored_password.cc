#include "node/engine/ignored_password.h"

#include "node/engine/access_control.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

std::string WarningOfIgnoredPassword(const Engine& engine) {
  const Config& config = engine.config;
  const AclUser& user = engine.access.users().default_user();
  const bool open = !engine.access.default_needs_login();
  if (config.requirepass.empty() || !user.enabled()) return "";
  if (engine.access.IsShared(kDefaultUserName)) return "";  // The files do not decide.
  if (!open && user.Accepts(config.requirepass)) return "";
  return StrCat("'requirepass' has no effect: clients need ", open ? "no" : "another",
                " password, because ",
                config.aclfile.empty() ? "the line 'user default'" : config.aclfile,
                " gives the user 'default' ", open ? "none" : "its own",
                ". Set the password there, as in 'user default on >PASSWORD ~* &* +@all'.");
}

}  // namespace slotmesh::node
