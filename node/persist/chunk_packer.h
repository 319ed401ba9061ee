// Compresses the strings of a snapshot's chunks, and leaves out short ones while those do not
// shrink.
//
// LZF takes most of a save's CPU time, and is slowest on values that are compressed or encrypted
// already. Long strings are always tried, because the chunks before say nothing about one of them.
// Thread-compatible.
#ifndef SLOTMESH_NODE_PERSIST_CHUNK_PACKER_H_
#define SLOTMESH_NODE_PERSIST_CHUNK_PACKER_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "node/persist/snapshot_writer.h"

namespace slotmesh::node {

class ChunkPacker {
 public:
  static constexpr size_t kShortBytesMax = 512;
  // A trial needs this many bytes of short strings. It fails unless it saves a 64th of them.
  static constexpr size_t kTrialBytesMin = 8 << 10;
  // After each failed trial, it leaves out the short strings of twice as many chunks, up to this.
  static constexpr int kSkippedChunksMax = 16;

  // The result is valid until the next call, and while `chunk` is.
  std::string_view Pack(const RdbChunk& chunk);

 private:
  std::string packed_;
  std::vector<RdbPlainString> long_strings_;
  int pause_ = 0;  // In chunks, after the last failed trial. 0 after a successful one.
  int pause_left_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_CHUNK_PACKER_H_
