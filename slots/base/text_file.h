// Reads the small text files that options name: profiles, passwords and secrets.
#ifndef SLOTMESH_SLOTS_BASE_TEXT_FILE_H_
#define SLOTMESH_SLOTS_BASE_TEXT_FILE_H_

#include <string>

#include "absl/status/statusor.h"

namespace slotmesh {

// INVALID_ARGUMENT gives the cause without the path, also if the file is too large or is UTF-16.
absl::StatusOr<std::string> ReadSmallFile(const std::string& path, size_t kilobytes_max = 64);

// Returns the first line without a byte order mark and line end. Fails as ReadSmallFile() does.
absl::StatusOr<std::string> ReadFirstLine(const std::string& path);

}  // namespace slotmesh

#endif  // SLOTMESH_SLOTS_BASE_TEXT_FILE_H_
