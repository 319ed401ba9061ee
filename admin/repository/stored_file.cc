#include "admin/repository/stored_file.h"

#include <algorithm>

#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {

size_t PieceBytesFor(uint64_t bytes_per_second) {
  constexpr uint64_t kPieceBytesMin = 64 << 10;
  if (bytes_per_second == 0) return kPieceBytesMax;
  return std::clamp<uint64_t>(bytes_per_second, kPieceBytesMin, kPieceBytesMax);
}

std::string PieceName(const StoredFile& file, uint64_t piece) {
  return StrCat(file.name, "-", piece);
}

absl::Status AppendPiece(Repository& repository, std::string_view bytes, StoredFile* file) {
  absl::Status stored = repository.Put(PieceName(*file, file->pieces), bytes);
  if (stored.ok()) stored = repository.CheckIdentity();
  if (!stored.ok()) return stored;
  ++file->pieces;
  file->bytes += bytes.size();
  return absl::OkStatus();
}

absl::Status ReadPieces(Repository& repository, const StoredFile& file,
                        absl::FunctionRef<absl::Status(std::string_view)> take) {
  uint64_t bytes = 0;
  for (uint64_t piece = 0; piece < file.pieces; ++piece) {
    const absl::StatusOr<std::string> content = repository.Get(PieceName(file, piece));
    if (absl::IsNotFound(content.status())) return absl::DataLossError(content.status().message());
    if (!content.ok()) return content.status();
    bytes += content->size();
    RETURN_IF_ERROR(take(*content));
  }
  if (bytes == file.bytes) return absl::OkStatus();
  return absl::DataLossError(StrCat("the pieces of ", repository.Locate(file.name), " have ", bytes,
                                    " bytes instead of ", file.bytes));
}

}  // namespace slotmesh::backup
