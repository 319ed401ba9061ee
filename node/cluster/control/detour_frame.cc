#include "node/cluster/control/detour_frame.h"

#include "gossip/bus/transport.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kDetourVersion = 1;

}  // namespace

std::string Encode(const DetourFrame& frame) {
  slots::Writer writer;
  writer(kDetourVersion, frame.origin, frame.boot, frame.protocol, frame.target, frame.hears_target,
         static_cast<uint8_t>(frame.kind));
  writer.PutBlob(frame.payload);
  return writer.Take();
}

absl::StatusOr<DetourFrame> DecodeDetourFrame(std::string_view bytes) {
  slots::Reader reader(bytes);
  DetourFrame frame;
  uint8_t version = 0;
  uint8_t kind = 0;
  reader(version, frame.origin, frame.boot, frame.protocol, frame.target, frame.hears_target, kind);
  frame.kind = static_cast<bus::FrameKind>(kind);
  frame.payload = reader.GetBlob(bus::kFrameBytesMax);
  if (version != kDetourVersion) reader.Fail("the version is unknown");
  if (frame.kind != bus::FrameKind::kGossip && frame.kind != bus::FrameKind::kLedger) {
    reader.Fail("the kind takes no detour");
  }
  absl::Status status = reader.Finish("detour");
  if (!status.ok()) return status;
  return frame;
}

}  // namespace slotmesh::node
