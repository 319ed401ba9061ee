#include "node/app/http_access.h"

#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "gossip/bus/auth.h"
#include "node/acl/users.h"
#include "node/engine/access_control.h"
#include "node/engine/rights.h"
#include "node/registry/registry.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kScheme = "basic ";

struct Credentials {
  std::string user;
  std::string password;
};

// Absent unless the header holds a name and a password.
std::optional<Credentials> ParseBasic(std::string_view header) {
  if (!absl::StartsWithIgnoreCase(ToAbsl(header), ToAbsl(kScheme))) return std::nullopt;
  std::string text;
  if (!absl::Base64Unescape(ToAbsl(header.substr(kScheme.size())), &text)) return std::nullopt;
  const size_t colon = text.find(':');
  if (colon == std::string::npos) return std::nullopt;
  Credentials credentials{text.substr(0, colon), text.substr(colon + 1)};
  if (credentials.user.empty()) credentials.user = kDefaultUserName;
  return credentials;
}

}  // namespace

std::shared_ptr<const AclUser> FindHttpUser(Engine& engine, std::string_view authorization) {
  const std::optional<Credentials> given = ParseBasic(authorization);
  if (!given.has_value()) return nullptr;
  std::shared_ptr<const AclUser> user = engine.access.users().Find(given->user);
  if (user != nullptr && !user->needs_no_password() && user->Accepts(given->password)) return user;
  engine.access.Report(nullptr,
                       {.denial = AclDenial::kAuth, .object = "HTTP", .user = given->user});
  return nullptr;
}

admin::HttpResponse AskForLogin(std::string_view authorization) {
  return {.status = 401,
          .body = ParseBasic(authorization).has_value()
                      ? "Wrong name or password.\n"
                      : "This page needs the name and password of a user.\n"};
}

std::optional<admin::HttpResponse> RefuseHttp(Engine& engine, std::string_view path,
                                              std::string_view authorization) {
  if (!engine.config.http_auth || path == "/healthz" || path == "/readyz") return std::nullopt;
  const std::shared_ptr<const AclUser> user = FindHttpUser(engine, authorization);
  if (user == nullptr) return AskForLogin(authorization);
  if (HasRight(engine, *user, "info")) return std::nullopt;
  return admin::HttpResponse{.status = 403, .body = "This user may not run INFO.\n"};
}

std::string WarningOfOpenPages(const Engine& engine) {
  const Config& config = engine.config;
  const bool guarded = engine.access.default_needs_login() || config.tls_port != 0 ||
                       config.single_tls_port != 0 || config.tls_cluster;
  if (config.http_auth || config.http_port < 0 || !guarded) return "";
  for (const std::string& entry : config.http_bind) {
    const std::string address = entry.substr(entry.starts_with('-') ? 1 : 0);
    if (bus::IsLoopback(address)) continue;
    return StrCat(
        "The console and /metrics need no password and are open to the network: http-bind is ",
        address, ". Set http-auth yes, or bind them to 127.0.0.1.");
  }
  return "";
}

}  // namespace slotmesh::node
