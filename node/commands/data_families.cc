#include "node/commands/data_families.h"

#include "node/commands/arrays.h"
#include "node/commands/bitmaps.h"
#include "node/commands/geo.h"
#include "node/commands/hashes.h"
#include "node/commands/hyperloglog.h"
#include "node/commands/lists.h"
#include "node/commands/sets.h"
#include "node/commands/streams.h"
#include "node/commands/strings.h"
#include "node/commands/vector_sets.h"
#include "node/commands/zsets.h"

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
