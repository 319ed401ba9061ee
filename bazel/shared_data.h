// Finds the optional RDB files of other projects, which stay outside the repository
// (bazel/shared.bzl).
//
// For tests that Bazel runs. They get the files by depending on //bazel:shared_data.
#ifndef SLOTMESH_BAZEL_SHARED_DATA_H_
#define SLOTMESH_BAZEL_SHARED_DATA_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace slotmesh {

// The path of a file such as "encodings.rdb". If there are no such files at all, the error says
// where to put them, and the test skips with that message. Aborts if only this file is missing.
absl::StatusOr<std::string> SharedRdbFile(std::string_view name);

}  // namespace slotmesh

#endif  // SLOTMESH_BAZEL_SHARED_DATA_H_
