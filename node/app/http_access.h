// Who may see the node's pages over HTTP (http-auth).
//
// Engine thread only.
#ifndef SLOTMESH_NODE_APP_HTTP_ACCESS_H_
#define SLOTMESH_NODE_APP_HTTP_ACCESS_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "admin/http/http_server.h"
#include "node/acl/user.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// The user that the header `authorization` proves to be. Null if there is none, and for a user
// without a password. Wrong passwords are in ACL LOG.
std::shared_ptr<const AclUser> FindHttpUser(Engine& engine, std::string_view authorization);
// The response to a request for which FindHttpUser() finds nobody.
admin::HttpResponse AskForLogin(std::string_view authorization);

// Absent if the request may see the page, else the response to send instead. With http-auth a page
// needs the name and password of a user who may run INFO, in the request's `authorization` header
// (HTTP basic authentication; an empty name is the default user's). Users without a password get
// nothing. /healthz and /readyz are for everybody, because probes have no password. They show no
// address. Wrong passwords are in ACL LOG.
std::optional<admin::HttpResponse> RefuseHttp(Engine& engine, std::string_view path,
                                              std::string_view authorization);

// A warning if the pages are open to a network although clients need a password or a certificate.
// Empty if there is nothing to warn of.
std::string WarningOfOpenPages(const Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_HTTP_ACCESS_H_
