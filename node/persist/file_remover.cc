#include "node/persist/file_remover.h"

#include <fcntl.h>
#include <unistd.h>

namespace slotmesh::node {

bool FileRemover::Remove(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
  const bool removed = unlink(path.c_str()) == 0;
  if (file < 0) return removed;
  if (removed && closer_.pending() < kWaitingMax) {
    closer_.Post([file] { close(file); });
  } else {
    close(file);
  }
  return removed;
}

}  // namespace slotmesh::node
