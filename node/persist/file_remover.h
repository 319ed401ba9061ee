// Removes files without waiting for the system to take their blocks back, which is a tenth of a
// second and more for some hundred megabytes.
//
// Owned by one thread, the engine's. Names are gone when Remove returns; the blocks are freed on a
// thread that this owns. A process that is killed meanwhile leaves nothing behind.
#ifndef SLOTMESH_NODE_PERSIST_FILE_REMOVER_H_
#define SLOTMESH_NODE_PERSIST_FILE_REMOVER_H_

#include <chrono>
#include <cstddef>
#include <string>

#include "node/threads/serial_worker.h"

namespace slotmesh::node {

class FileRemover {
 public:
  // Files that wait for the thread; those beyond are freed at once.
  static constexpr size_t kWaitingMax = 64;

  // False if there was no such file, or it cannot be removed.
  bool Remove(const std::string& path);

 private:
  SerialWorker closer_{std::chrono::seconds(0)};  // Closing a file without a name frees it.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_FILE_REMOVER_H_
