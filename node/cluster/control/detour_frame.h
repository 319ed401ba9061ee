// The payload of bus::FrameKind::kDetour: a control frame that travels through a third member
// (detours.h). It exists since protocol 4.
//
// A plain value and its encoding (slots/encoding.h): a version byte, then the fields. Pure
// functions. Decoding returns an invalid argument for all other bytes.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_DETOUR_FRAME_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_DETOUR_FRAME_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "gossip/bus/frame.h"
#include "slots/ids.h"

namespace slotmesh::node {

struct DetourFrame {
  static constexpr uint32_t kSince = 4;

  slots::NodeId origin;
  slots::BootId boot = 0;  // The origin's.
  uint32_t protocol = 0;   // The newest that the origin speaks.
  slots::NodeId target;
  bool hears_target = false;                      // False asks the target to take a detour too.
  bus::FrameKind kind = bus::FrameKind::kGossip;  // kGossip or kLedger.
  std::string payload;
};

std::string Encode(const DetourFrame& frame);
absl::StatusOr<DetourFrame> DecodeDetourFrame(std::string_view bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_DETOUR_FRAME_H_
