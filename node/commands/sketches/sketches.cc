#include "node/commands/sketches/sketches.h"

#include <vector>

#include "absl/types/span.h"
#include "node/commands/sketches/sketches_tables.h"

namespace slotmesh::node {

std::vector<absl::Span<const CommandSpec>> SketchCommands() {
  return {BloomRows(), CuckooRows(), CmsRows(), TopKRows(), TDigestRows()};
}

}  // namespace slotmesh::node
