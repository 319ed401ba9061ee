#include "bazel/peer_data.h"

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "absl/status/status.h"

namespace slotmesh {

absl::StatusOr<std::string> PeerFile(std::string_view name) {
  const std::filesystem::path file = std::filesystem::path("e2e/peer_data") / name;
  if (!std::filesystem::exists(file)) {
    std::fprintf(stderr, "%s is missing: list it in the test's data, and run the test with Bazel\n",
                 file.c_str());
    std::abort();
  }
  std::ifstream skip_reason(file.parent_path() / "skip_reason");
  if (std::string reason; std::getline(skip_reason, reason)) return absl::NotFoundError(reason);
  return file.string();
}

}  // namespace slotmesh
