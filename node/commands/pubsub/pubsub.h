// The commands of the group pubsub.
#ifndef SLOTMESH_NODE_COMMANDS_PUBSUB_PUBSUB_H_
#define SLOTMESH_NODE_COMMANDS_PUBSUB_PUBSUB_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

class Command;
struct Engine;

// Lets a pipeline of PUBLISH to one channel on the single port wait for the other nodes only once.
//
// A later PUBLISH may reuse the count if it directly follows on the same connection and had already
// arrived when the count was taken. No client can then have seen a change of the subscribers before
// it sent that request.
struct RemoteCount {
  uint64_t client = 0;
  uint64_t input_bytes = 0;   // Client::input_bytes when the other nodes were asked.
  uint64_t next_command = 0;  // Client::commands at the request that may reuse the count.
  const Command* command = nullptr;
  std::string channel;
  int64_t receivers = 0;
};

struct PubSubFamily {
  static constexpr size_t kChannelBytesMax = 1024;  // A longer channel is counted each time.

  std::array<RemoteCount, 256> counts;  // By client id. A collision costs one more wait.
};

// The handlers of the single port expect a PubSubFamily as their family's state. The others need
// none.
absl::Span<const CommandSpec> PubSubCommands();

// Answers the PUBSUB questions of other nodes, and tells the engine's PubSub which databases a
// subscriber sees. REQUIRES: cluster mode.
void ServePubSubToNodes(Engine& engine);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_PUBSUB_PUBSUB_H_
