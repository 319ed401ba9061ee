// Logs clients in as the users that their certificates name (tls-auth-clients-user).
#ifndef SLOTMESH_NODE_APP_CERTIFICATE_LOGIN_H_
#define SLOTMESH_NODE_APP_CERTIFICATE_LOGIN_H_

#include <string>

#include "absl/types/span.h"
#include "node/engine/engine.h"
#include "slots/base/log.h"

namespace slotmesh::node {

// The client becomes the first of the users that exists and is on. If there is none it stays who it
// is, and ACL LOG has an entry.
void LogInByCertificate(Engine& engine, Log& log, Client& client,
                        absl::Span<const std::string> names);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_CERTIFICATE_LOGIN_H_
