// A reader of the replication stream inside the node: the recorder of a continuous backup.
//
// A primary that records puts marks into its stream. A mark is a PING with a text, so a replica
// that does not know marks is not disturbed. Engine thread only.
#ifndef SLOTMESH_NODE_REPLICATION_STREAM_TAP_H_
#define SLOTMESH_NODE_REPLICATION_STREAM_TAP_H_

#include <cstdint>
#include <string_view>

#include "node/resp/args.h"

namespace slotmesh::node {

inline constexpr std::string_view kStreamMarkPrefix = "slotmesh-mark ";

inline bool IsMark(Args words) {
  return words.size() == 2 && words[0] == "PING" && words[1].starts_with(kStreamMarkPrefix);
}

class StreamTap {
 public:
  // The backlog keeps the stream from this offset on.
  virtual uint64_t needs_from() const = 0;
  // The node's data is about to be something other than the result of the stream so far.
  virtual void OnBreak() = 0;
  // The primary has paused writes for a hand-over, which may take seconds. Returns true if the tap
  // has added to the stream. May be called repeatedly.
  virtual bool BeforeHandOver() = 0;
  // A replica has applied the stream up to the end of a mark with this text.
  virtual void OnMark(std::string_view text) = 0;

 protected:
  ~StreamTap() = default;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_STREAM_TAP_H_
