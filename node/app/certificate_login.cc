#include "node/app/certificate_login.h"

#include <memory>
#include <string_view>
#include <utility>

#include "node/engine/access_control.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

void LogInByCertificate(Engine& engine, Log& log, Client& client,
                        absl::Span<const std::string> names) {
  if (names.empty()) return;
  AccessControl& access = engine.access;
  for (const std::string& name : names) {
    std::shared_ptr<AclUser> user = access.users().Find(name);
    if (user == nullptr || !user->enabled()) continue;
    access.Become(client, std::move(user));
    const bool hidden = engine.config.hide_user_data_from_log;
    return log.Verbose(StrCat("TLS: Auto-authenticated client as ", hidden ? "*redacted*" : name));
  }
  log.Verbose(StrCat("TLS: No matching user found for certificate name '", names.back(), "'"));
  access.Report(&client, {.denial = AclDenial::kCertificate, .user = names.back()});
}

}  // namespace slotmesh::node
