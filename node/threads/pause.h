// A pause for a background thread that would otherwise keep its core. Any thread may call it.
#ifndef SLOTMESH_NODE_THREADS_PAUSE_H_
#define SLOTMESH_NODE_THREADS_PAUSE_H_

#include <chrono>
#include <thread>

namespace slotmesh::node {

// Lets the engine run if it waits for the same core. Else it would wait until the scheduler's next
// tick, up to 4 ms. A short sleep keeps the thread's share of a busy machine, which a nice value
// or a yield would give away. It takes the kernel's timer slack, 50 µs by default.
inline void LetTheEngineRun() { std::this_thread::sleep_for(std::chrono::nanoseconds(1)); }

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_PAUSE_H_
