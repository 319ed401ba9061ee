#include "node/app/connection_log.h"

#include <string>
#include <string_view>

#include "absl/strings/escaping.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kInputShownMax = 128;  // Bytes.

std::string AddressesOf(const Client& client) {
  return StrCat("(addr=", client.address, " laddr=", client.local_address, ")");
}

}  // namespace

void LogConnectionFaults(Server& server, Log& log) {
  server.set_on_accept_failure([&log](const std::string& why) {
    log.Warning(StrCat("Accepting client connection: ", why, ". New clients wait for a retry."));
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
