#include "node/app/connection_log.h"

#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "node/engine/client_limit.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kInputShownMax = 128;  // Bytes.

std::string IdentityOf(const Client& client) {
  return StrCat("id=", client.id(), " addr=", client.address, " name=", client.name);
}

std::string RoleOf(const Client& client, const Replicas& replicas) {
  for (const Replica* replica : replicas.List()) {
    if (&replica->client() == &client) return "replica " + replica->Name();
  }
  return "client";
}

std::string AddressesOf(const Client& client) {
  return StrCat("(addr=", client.address, " laddr=", client.local_address, ")");
}

}  // namespace

void LogConnectionFaults(Server& server, const Replicas& replicas, Log& log) {
  ClientLimit& limits = *server.engine().client_limit;
  limits.set_on_past_limit([&log, &replicas](const Client& client, std::string_view limit) {
    log.Warning(StrCat("Closing ", RoleOf(client, replicas), " ", IdentityOf(client),
                       ", because it has passed ", limit));
  });
  limits.set_on_evicted([&log](const Client& client) {
    log.Notice(StrCat("Evicting client: ", IdentityOf(client), " tot-mem=", client.counted_bytes,
                      ", because the clients have passed maxmemory-clients"));
  });
  server.set_on_accept_failure([&log](const std::string& why) {
    log.Warning(StrCat("Accepting client connection: ", why, "."));
  });
  server.hooks().on_tls_failure = [&log](const Client& client, const std::string& why) {
    log.Warning(StrCat("Error accepting a client connection: ", why, " ", AddressesOf(client)));
  };
  server.dispatcher().set_on_http_client([&log](const Client& client) {
    log.Warning(
        StrCat("Possible SECURITY ATTACK detected: a client sent POST or Host:, as a browser does "
               "when a web page tries to run commands on this server. Its connection was closed ",
               AddressesOf(client)));
  });
  // The error's text can quote a byte of the input, so it is escaped, too.
  server.hooks().on_protocol_error = [&log, &config = server.engine().config](
                                         const Client& client, std::string_view error,
                                         std::string_view input) {
    const std::string shown = config.hide_user_data_from_log
                                  ? "*redacted*"
                                  : absl::CHexEscape(ToAbsl(input.substr(0, kInputShownMax)));
    log.Verbose(StrCat(absl::CHexEscape(ToAbsl(error)), " ", AddressesOf(client),
                       ". Query buffer: ", shown));
  };
}

}  // namespace slotmesh::node
