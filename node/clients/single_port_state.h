// The part of a Client that only matters on the single port (docs/concepts/single-port.md).
#ifndef SLOTMESH_NODE_CLIENTS_SINGLE_PORT_STATE_H_
#define SLOTMESH_NODE_CLIENTS_SINGLE_PORT_STATE_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace slotmesh::node {

struct SinglePortState {
  // The state of the requests that this node has passed on to the owner of their database.
  enum class Relay : uint8_t {
    kNone,
    kUnderWay,
    kMayBlock,  // Like kUnderWay, and one of the requests is a blocking command.
    kBlocked,   // The owner has reported that a request waits for a key.
    kAnswered,  // All replies are in the output, and the client has yet to resume.
  };

  // What SYNC is to send, as the client has declared it with REPLCONF.
  enum class File : uint8_t { kNone, kAll, kLibraries };

  // The user's name if it is isolated, and otherwise empty.
  std::string_view tenant() const { return isolated ? std::string_view(namespace_name) : ""; }
  bool relayed() const { return relay != Relay::kNone && relay != Relay::kAnswered; }
  // Makes the next request look up Client::database again.
  void Select(int selected) {
    number = selected;
    resolved_version = 0;
  }

  int number = 0;  // The selected database, as the client names it.
  // The user whose own databases the client sees. Empty for the shared ones.
  std::string namespace_name;
  bool isolated = false;  // See slots::UserNamespace.
  // Client::database, `namespace_name` and `isolated` are valid for this version of the catalog.
  // 0 matches none.
  uint64_t resolved_version = 0;
  Relay relay = Relay::kNone;
  bool watches_at_owner = false;  // The client has relayed a WATCH that is still in force.
  // The client's requests have sent messages to other nodes, and nobody has confirmed them yet.
  bool sent_messages = false;
  File file = File::kNone;

  // The client runs requests on the owner for a client of another node. See proxy_client.h.
  bool is_proxy = false;
  bool for_own_node = false;  // For a proxy client: its client is connected to this very node.
  // For a proxy client: a write waits for missing in-sync replicas instead of failing.
  bool waits_for_replicas = true;
  // For a proxy client: FLUSHALL covers only the selected database, because the relay sends one
  // FLUSHALL for each database.
  bool flushes_selected = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_SINGLE_PORT_STATE_H_
