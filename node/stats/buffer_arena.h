// Measures the buffers that gRPC allocates for the bus, so that maxmemory need not count them.
//
// gRPC neither reports nor bounds them usefully. It reads whatever has arrived on a connection,
// parses it into a copy, and retains a read buffer of up to twice the largest burst. So the threads
// that read for gRPC allocate from a separate jemalloc arena, whose statistics give their size.
//
// Only some size classes are measured. A thread that frees a small block caches it, and the engine
// could then store a value in it, which must count. Without jemalloc, nothing is measured.
//
// Engine thread only, apart from the methods that say otherwise.
#ifndef SLOTMESH_NODE_STATS_BUFFER_ARENA_H_
#define SLOTMESH_NODE_STATS_BUFFER_ARENA_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace slotmesh::node {

class BufferArena {
 public:
  // The size class of gRPC's slices of 8 KiB with their header. They hold what TLS has decrypted,
  // so this class is measured although threads cache it.
  static constexpr uint64_t kSliceBytes = 10 << 10;
  // The most that this class adds to bytes(), in case some of its blocks end up in values.
  static constexpr uint64_t kSlicesBytesMax = 32 << 20;

  // Creates the arena, which lasts as long as the process. Call it once.
  void Open();
  // The calling thread allocates from the arena from now on. Any thread, after Open().
  void AdoptThisThread() const;
  // Moves the string out of the class of slices. An adopted thread calls this before it passes a
  // string to the engine.
  static void PrepareHandover(std::string& bytes);

  // The buffers' bytes in the statistics that the last ReadMemoryUse() has collected.
  uint64_t Measure() const;
  void Refresh() { bytes_ = Measure(); }
  uint64_t bytes() const { return bytes_; }

 private:
  struct SizeClass {
    uint64_t block_bytes = 0;
    std::string counter;  // jemalloc's name for the number of blocks in use.
  };

  std::optional<uint64_t> index_;
  std::vector<SizeClass> measured_;
  uint64_t bytes_ = 0;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_BUFFER_ARENA_H_
