// A primary's data, loaded while it arrives: in the place of the data that is here, or beside it
// until all has come.
//
// Engine thread only. Borrows the engine, whose `loading` it tells. Ends with PutInPlace or
// Discard.
#ifndef SLOTMESH_NODE_PERSIST_ARRIVING_COPY_H_
#define SLOTMESH_NODE_PERSIST_ARRIVING_COPY_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/engine/engine.h"
#include "node/keyspace/keyspace.h"
#include "node/persist/copied_data.h"
#include "node/persist/rdb_load.h"
#include "node/persist/rdb_stream_loader.h"

namespace slotmesh::node {

// All data goes, for that of another node. With replica-lazy-flush no its memory is free on return.
void FlushForCopy(Engine& engine);

class ArrivingCopy {
 public:
  // `total_bytes`: 0 if nobody knows.
  ArrivingCopy(Engine& engine, OldData old, uint64_t total_bytes, const RdbLoadOptions& options);
  ArrivingCopy(const ArrivingCopy&) = delete;
  ArrivingCopy& operator=(const ArrivingCopy&) = delete;

  // As RdbStreamLoader has it.
  absl::StatusOr<size_t> Take(std::string_view bytes);
  bool ended() const { return loader_.ended(); }
  // What has come is the data from now on. REQUIRES: ended().
  void PutInPlace();
  // What has come goes: the old data is there again, or none if that has gone.
  void Discard();
  RdbLoaded& loaded() { return loader_.loaded(); }

 private:
  Engine& engine_;
  const std::unique_ptr<Keyspace> beside_;  // Null: the old data is gone.
  RdbStreamLoader loader_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_ARRIVING_COPY_H_
