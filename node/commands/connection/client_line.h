// One client as CLIENT LIST and CLIENT INFO show it: "id=3 addr=... cmd=client|list ...".
#ifndef SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_LINE_H_
#define SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_LINE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "node/clients/client.h"

namespace slotmesh::node {

// The IP of "ip:port" or "[ip]:port". Empty for a Unix socket, whose port is 0.
std::string_view IpOf(std::string_view address);
// True if the client waits here, or for a key at the owner of its database. A relayed request that
// is only on its way does not count.
bool ShowsAsBlocked(const Client& client);
// The letters of the flags field: "N" for a client without any.
std::string ClientFlagLetters(const Client& client);
// The letters of the capa field: what the client has said that it understands.
std::string_view ClientCapabilityLetters(const Client& client);
// The line, without its end. `watched_keys` is what the watch table says of the client. Asks the
// client's host to measure buffers.
std::string ClientLine(Client& client, size_t watched_keys, int64_t now_ms);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_CONNECTION_CLIENT_LINE_H_
