// The tables of the sketches' commands, and the key specs that they share. Immutable.
//
// Unlike Redis's, the key specs name the kind of access, so that ACL rules such as %R~ apply.
#ifndef SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_TABLES_H_
#define SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_TABLES_H_

#include <string_view>

#include "absl/types/span.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

inline constexpr std::string_view kSketchModule = "bf";

inline constexpr auto kDescribesSketch = slots::KeySpec::At(1, slots::KeyFlag::kRo);
inline constexpr auto kReadsSketch =
    slots::KeySpec::At(1, slots::KeyFlag::kRo | slots::KeyFlag::kAccess);
inline constexpr auto kInsertsIntoSketch =
    slots::KeySpec::At(1, slots::KeyFlag::kRw | slots::KeyFlag::kInsert);
inline constexpr auto kUpdatesSketch =
    slots::KeySpec::At(1, slots::KeyFlag::kRw | slots::KeyFlag::kUpdate);
inline constexpr auto kReadsAndUpdatesSketch =
    slots::KeySpec::At(1, slots::KeyFlag::kRw | slots::KeyFlag::kAccess | slots::KeyFlag::kUpdate);
inline constexpr auto kReadsMergedSketches =
    slots::KeySpec::KeyNum(2, slots::KeyFlag::kRo | slots::KeyFlag::kAccess);

absl::Span<const CommandSpec> BloomRows();
absl::Span<const CommandSpec> CuckooRows();
absl::Span<const CommandSpec> CmsRows();
absl::Span<const CommandSpec> TopKRows();
absl::Span<const CommandSpec> TDigestRows();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SKETCHES_SKETCHES_TABLES_H_
