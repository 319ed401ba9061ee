#include "node/commands/data_families.h"

#include "node/commands/arrays/arrays.h"
#include "node/commands/bitmaps/bitmaps.h"
#include "node/commands/geo/geo.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/hyperloglog/hyperloglog.h"
#include "node/commands/lists/lists.h"
#include "node/commands/sets/sets.h"
#include "node/commands/streams/streams.h"
#include "node/commands/strings/strings.h"
#include "node/commands/vector_sets/vector_sets.h"
#include "node/commands/zsets/zsets.h"

namespace slotmesh::node {

std::vector<absl::Span<const CommandSpec>> DataCommandFamilies() {
  return {
      StringCommands(), SetCommands(),           HashCommands(),
      BitmapCommands(), GeoCommands(),           HyperLogLogCommands(),
      ArrayCommands(),  SortedSetReadCommands(), SortedSetWriteCommands(),
      ListCommands(),   StreamCommands(),        VectorSetCommands(),
  };
}

}  // namespace slotmesh::node
