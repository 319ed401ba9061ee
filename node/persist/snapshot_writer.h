// A whole keyspace on its way into the bytes of a file, in one of its forms (RDB, or the commands
// that give it): notes first, then entries, then the end, appended to chunks that the caller takes
// away.
//
// Thread-compatible; cannot fail.
#ifndef SLOTMESH_NODE_PERSIST_SNAPSHOT_WRITER_H_
#define SLOTMESH_NODE_PERSIST_SNAPSHOT_WRITER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/codec/rdb_writer.h"
#include "node/data/size_class.h"
#include "node/keyspace/entry.h"
#include "node/persist/vector_graphs.h"
#include "node/snapshot/buffer_account.h"
#include "node/types/module_values.h"

namespace slotmesh::node {

// The numbers that whole databases have in a file, by their indexes in the keyspace.
using DatabaseNumbers = std::map<int, int>;

// What a file holds besides the keys.
struct RdbNotes {
  std::vector<std::pair<std::string, std::string>> aux;  // Commands keep only search indexes.
  std::vector<std::string> functions;                    // Code of each library.
  int64_t unix_seconds = 0;                              // Only commands have it; 0: they don't.
  const VectorGraphs* graphs = nullptr;  // If set, a save encodes them behind the keys.
};

struct RdbChunk {
  // What it takes of memory.
  size_t weight() const {
    return MemoryOfString(bytes.capacity()) +
           RoundToSizeClass(strings.capacity() * sizeof(RdbPlainString));
  }

  std::string bytes;
  std::vector<RdbPlainString> strings;
  int64_t keys = 0;
};

class SnapshotWriter {
 public:
  SnapshotWriter() = default;
  virtual ~SnapshotWriter() = default;
  SnapshotWriter(const SnapshotWriter&) = delete;
  SnapshotWriter& operator=(const SnapshotWriter&) = delete;

  // In this order: Begin, entries, End.
  virtual void Begin(const RdbNotes& notes) = 0;
  virtual void Entry(int database, const node::Entry& entry) = 0;
  virtual void End() = 0;
  // An AUX field between two entries. Only RDB stores it.
  virtual void Aux(std::string_view /*name*/, std::string_view /*value*/) {}
  // What modules keep besides keys; goes right after Begin or right before End. Only RDB stores it.
  virtual void ModuleAux(ModuleValues&, ModuleValues::Part) {}
  // `drain` is called within a module's callback when a chunk is full, and must call Take.
  virtual void set_drain(std::function<void()> drain) = 0;
  // An entry in parts, each an append of bounded size, until it says true. No other entry in
  // between. REQUIRES: takes_parts(entry).
  virtual bool Part(int database, const node::Entry& entry) { return Entry(database, entry), true; }
  virtual bool takes_parts(const node::Entry&) const { return false; }
  // Others' output has been put in between.
  virtual void ForgetDatabase() = 0;

  size_t size() const { return chunk_.bytes.size(); }
  // What has been written since the last call. The next chunk is about to get as much.
  RdbChunk Take() {
    constexpr size_t kReservedMax = (80 << 10) - 1;  // A full chunk, and the entry that ends it.
    RdbChunk next;
    next.bytes.reserve(std::min(2 * chunk_.bytes.size(), kReservedMax));
    next.strings.reserve(std::min(chunk_.strings.size(), kReservedMax / sizeof(RdbPlainString)));
    return std::exchange(chunk_, std::move(next));
  }

 protected:
  RdbChunk chunk_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_SNAPSHOT_WRITER_H_
