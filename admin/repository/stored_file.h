// Stores a file of any size in pieces, so that no object needs a multipart upload.
//
// Calls block, and hold one piece in memory.
#ifndef SLOTMESH_ADMIN_REPOSITORY_STORED_FILE_H_
#define SLOTMESH_ADMIN_REPOSITORY_STORED_FILE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "admin/repository/records.h"
#include "admin/repository/repository.h"

namespace slotmesh::backup {

inline constexpr size_t kPieceBytesMax = 8 << 20;

// The size of pieces that each take about a second at `bytes_per_second`. 0 means no limit.
size_t PieceBytesFor(uint64_t bytes_per_second);

std::string PieceName(const StoredFile& file, uint64_t piece);

// Stores `bytes` as the next piece. *file changes only after a success.
absl::Status AppendPiece(Repository& repository, std::string_view bytes, StoredFile* file);

// Calls `take` with each piece, and returns its first error.
absl::Status ReadPieces(Repository& repository, const StoredFile& file,
                        absl::FunctionRef<absl::Status(std::string_view)> take);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_STORED_FILE_H_
