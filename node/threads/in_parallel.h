// Runs blocking calls on several threads, so that slow ones share their waiting time.
#ifndef SLOTMESH_NODE_THREADS_IN_PARALLEL_H_
#define SLOTMESH_NODE_THREADS_IN_PARALLEL_H_

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <thread>
#include <vector>

#include "absl/functional/function_ref.h"

namespace slotmesh::node {

// Calls `run` with each number below `count`, on at most `threads_max` threads. Returns when all
// calls have.
inline void InParallel(size_t count, absl::FunctionRef<void(size_t)> run,
                       size_t threads_max = 256) {
  std::atomic<size_t> next = 0;
  std::vector<std::thread> threads(std::min(count, threads_max));
  for (std::thread& thread : threads) {
    thread = std::thread([&] {
      for (size_t i = next++; i < count; i = next++) run(i);
    });
  }
  for (std::thread& thread : threads) thread.join();
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_THREADS_IN_PARALLEL_H_
