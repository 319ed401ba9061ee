// Finds the reference data that the installed Redis and Valkey wrote (bazel/peer_data.bzl).
//
// For tests that Bazel runs. A test lists each set that it reads in `data`, such as
// //e2e:peer_commands. Safe from any thread.
#ifndef SLOTMESH_BAZEL_PEER_DATA_H_
#define SLOTMESH_BAZEL_PEER_DATA_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace slotmesh {

// The path of a file such as "commands/valkey.json". If a peer is missing, the error says how to
// install it, and the test skips with that message. Aborts if the test's `data` lacks the set.
absl::StatusOr<std::string> PeerFile(std::string_view name);

}  // namespace slotmesh

#endif  // SLOTMESH_BAZEL_PEER_DATA_H_
