// The first byte of every frame on the bus's Pub/Sub channel, which several features share. The tag
// selects the feature, and that feature's header describes the rest of the frame. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_LINK_PUBSUB_TAG_H_
#define SLOTMESH_NODE_CLUSTER_LINK_PUBSUB_TAG_H_

#include <string_view>

namespace slotmesh::node {

// The numbers are those on the wire.
enum class PubSubTag : char {
  kNone = 0,  // No node sends this tag.
  kMessage = 1,
  kInterest = 2,
  kInterestChange = 3,
  kModuleMessage = 4,
  kScripts = 5,
  kKeyspaceEvent = 6,
  kAllNodes = 7,
  kAllNodesUrgent = 8,
  kPartOfFrame = 9,
  kMessageOfTenant = 10,
  kMonitorLine = 11,
  kScriptsOfTenant = 12,
  kBatch = 13,
  kSearch = 14,  // Since protocol 7.
};

constexpr char ByteOf(PubSubTag tag) { return static_cast<char>(tag); }

// Returns kNone for an empty frame. The frame of a later release may have a tag that is not listed.
constexpr PubSubTag TagOf(std::string_view frame) {
  return frame.empty() ? PubSubTag::kNone : static_cast<PubSubTag>(frame.front());
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_LINK_PUBSUB_TAG_H_
