// A named pipe that is read through a sliding window. Thread-compatible. Calls block.
#ifndef SLOTMESH_NODE_PERSIST_PIPED_FILE_H_
#define SLOTMESH_NODE_PERSIST_PIPED_FILE_H_

#include <cstddef>
#include <fstream>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace slotmesh::node {

class PipedFile {
 public:
  static bool IsAt(const std::string& path);

  // Waits until the pipe has a writer.
  explicit PipedFile(const std::string& path) : path_(path), in_(path, std::ios::binary) {}

  // Valid until the next Slide. Empty at first.
  std::string_view window() const { return window_; }
  // The window has the last byte.
  bool ended() const { return in_.eof(); }
  // Drops the first `used` bytes of the window, and reads more.
  absl::Status Slide(size_t used);

 private:
  const std::string path_;
  std::ifstream in_;
  std::string window_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_PIPED_FILE_H_
