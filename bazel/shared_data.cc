#include "bazel/shared_data.h"

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "absl/status/status.h"

namespace slotmesh {

absl::StatusOr<std::string> SharedRdbFile(std::string_view name) {
  const char* const runfiles = std::getenv("TEST_SRCDIR");
  if (runfiles == nullptr) {
    std::fprintf(stderr, "TEST_SRCDIR is not set: run the test with `bazel test` or `bazel run`\n");
    std::abort();
  }
  const std::filesystem::path folder = std::filesystem::path(runfiles) / "shared" / "rdb";
  if (!std::filesystem::exists(folder)) {
    return absl::NotFoundError(
        "optional: put the RDB files of Valkey's tests/assets in $SLOTMESH_OUTSIDE_FILES/data/rdb");
  }
  const std::filesystem::path file = folder / name;
  if (!std::filesystem::exists(file)) {
    std::fprintf(stderr, "%s is missing\n", file.c_str());
    std::abort();
  }
  return file.string();
}

}  // namespace slotmesh
