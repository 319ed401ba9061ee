// Carries the messages of modules between nodes, on the channel of published messages.
//
//   whole  4, message
//   part   9, size of the message, offset of the part, bytes        since protocol 4
//
// Numbers are varints. A message that does not fit into a frame travels in parts. Messages to one
// node keep their order, and wait here while the bus takes no more. They are lost if the link
// breaks. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_PUBSUB_MODULE_MESSAGES_H_
#define SLOTMESH_NODE_CLUSTER_PUBSUB_MODULE_MESSAGES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "gossip/bus/transport.h"
#include "slots/ids.h"

namespace slotmesh::node {

class ModuleMessages {
 public:
  // The protocol version that has parts.
  static constexpr uint32_t kSince = 4;

  struct Limits {
    size_t waiting_bytes = size_t{256} << 20;  // For each node. It also bounds one message.
    size_t frame_bytes = bus::kFrameBytesMax;
    size_t part_bytes = size_t{1} << 20;
    // For each node. The rest of the bus's queue is left to published messages.
    size_t bytes_per_tick = size_t{2} << 20;
  };
  using SendFrame = std::function<bus::SendResult(const slots::NodeId& to, std::string frame)>;

  ModuleMessages(SendFrame send, const Limits& limits) : send_(std::move(send)), limits_(limits) {}

  // False if the message is lost: it exceeds a limit, or the node cannot be reached. `protocol` is
  // the newest that the node speaks.
  bool Send(const slots::NodeId& to, uint32_t protocol, std::string_view message);
  // Sends more of what waits. Call every few milliseconds.
  void Tick();
  // Returns false if the frame is of another kind. Calls `deliver` if it completes a message.
  bool OnFrame(const slots::NodeId& from, std::string_view frame,
               absl::FunctionRef<void(std::string_view message)> deliver);
  // Frames to or from the node may have been lost.
  void OnLost(const slots::NodeId& peer) { arriving_.erase(peer); }

 private:
  struct Queue {
    std::deque<std::string> frames;
    size_t bytes = 0;
    size_t sent_in_tick = 0;
  };
  struct Arrival {
    uint64_t size = 0;
    std::string bytes;
  };

  // False if the node cannot be reached. The queue is then empty.
  bool Flush(const slots::NodeId& to, Queue& queue);
  void OnPart(const slots::NodeId& from, std::string_view part,
              absl::FunctionRef<void(std::string_view message)> deliver);

  const SendFrame send_;
  const Limits limits_;
  std::map<slots::NodeId, Queue> queues_;
  std::map<slots::NodeId, Arrival> arriving_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_PUBSUB_MODULE_MESSAGES_H_
