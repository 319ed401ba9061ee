// Carries frames of any size to other nodes, on the bus's channel of published messages.
//
//   part   9, size of the frame, offset of the part, bytes        since protocol 4
//
// Numbers are varints. A frame that is too large for the bus travels in parts. Frames to one node
// keep their order, and wait here while the bus takes no more. They are lost if the link breaks.
// Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_PUBSUB_PEER_FRAMES_H_
#define SLOTMESH_NODE_CLUSTER_PUBSUB_PEER_FRAMES_H_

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

class PeerFrames {
 public:
  // The protocol version that has parts.
  static constexpr uint32_t kSince = 4;
  static constexpr size_t kFrameBytesMax = size_t{1} << 30;

  struct Limits {
    size_t frame_bytes = kFrameBytesMax;
    size_t waiting_bytes = size_t{256} << 20;  // For each node, behind its oldest frame.
    size_t bus_frame_bytes = bus::kFrameBytesMax;
    size_t part_bytes = size_t{1} << 20;
  };
  using SendOnBus = std::function<bus::SendResult(const slots::NodeId& to, std::string frame)>;
  using Deliver = absl::FunctionRef<void(std::string_view frame)>;

  PeerFrames(SendOnBus send, const Limits& limits) : send_(std::move(send)), limits_(limits) {}

  // True if the bytes from the bus are a part of a frame. Any thread.
  static bool IsPart(std::string_view bytes);

  // False if the frame is lost: it exceeds a limit, or the node cannot be reached. `protocol` is
  // the newest that the node speaks.
  bool Send(const slots::NodeId& to, uint32_t protocol, std::string frame);
  // Sends more of what waits. Call every few milliseconds.
  void Tick();
  // Calls `deliver` unless the bytes are a part that completes no frame.
  void Receive(const slots::NodeId& from, std::string_view bytes, Deliver deliver);
  // Frames to or from the node may have been lost.
  void OnLost(const slots::NodeId& peer) { arriving_.erase(peer); }

 private:
  struct Queue {
    std::deque<std::string> frames;  // Never empty.
    size_t later_bytes = 0;          // The memory of all frames but the oldest.
    size_t sent_bytes = 0;           // Of the oldest frame.
  };
  struct Arrival {
    uint64_t size = 0;
    std::string bytes;
  };

  // Sends the frame from `*sent_bytes` on, as far as the bus takes it.
  bus::SendResult SendRest(const slots::NodeId& to, std::string_view frame, size_t* sent_bytes);
  // Returns true if frames still wait.
  bool Flush(const slots::NodeId& to, Queue& queue);

  const SendOnBus send_;
  const Limits limits_;
  std::map<slots::NodeId, Queue> queues_;
  std::map<slots::NodeId, Arrival> arriving_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_PUBSUB_PEER_FRAMES_H_
