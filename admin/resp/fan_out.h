// Asks many servers in parallel, so that silent ones share their timeouts.
//
// Calls block, and results have the order of their targets.
#ifndef SLOTMESH_ADMIN_RESP_FAN_OUT_H_
#define SLOTMESH_ADMIN_RESP_FAN_OUT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "admin/resp/locate.h"
#include "node/threads/in_parallel.h"

namespace slotmesh::admin {

inline constexpr size_t kFanOutMax = 256;

// Returns ask(target) for a reference to each element of `targets`.
// REQUIRES: the result is no bool, because threads would share the bytes of its vector.
template <typename Target, typename Ask>
auto FanOut(const std::vector<Target>& targets, const Ask& ask, size_t at_once = kFanOutMax) {
  std::vector<decltype(ask(targets[0]))> results(targets.size());
  node::InParallel(
      targets.size(), [&](size_t i) { results[i] = ask(targets[i]); }, at_once);
  return results;
}

struct ServerReply {
  HostPort server;
  absl::Status status;  // Names the server. An error reply is an error too.
  node::ReplyValue reply = {};
};

// Both send a command on a new connection.
ServerReply AskServer(const HostPort& server, const OpenConnection& open,
                      const std::vector<std::string>& words);
std::vector<ServerReply> AskServers(const std::vector<HostPort>& servers,
                                    const OpenConnection& open,
                                    const std::vector<std::string>& words);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_FAN_OUT_H_
