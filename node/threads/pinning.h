// Binds threads to processors. A service's system call filter may kill the process for that, so a
// node does it only if its configuration asks for it. Thread-safe.
#ifndef SLOTMESH_NODE_THREADS_PINNING_H_
#define SLOTMESH_NODE_THREADS_PINNING_H_

#include <sched.h>

namespace slotmesh::node {

// Restricts the calling thread to `processors`. Returns false if it may use none of them.
bool PinThisThread(const cpu_set_t& processors);
// True once any thread has been pinned, which shows that the process may do so.
bool HasPinnedThreads();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_PINNING_H_
