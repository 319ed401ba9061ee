#include "node/persist/piped_file.h"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "slots/base/strings.h"

namespace slotmesh::node {

bool PipedFile::IsAt(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_fifo(path, ignored);
}

absl::Status PipedFile::Slide(size_t used) {
  constexpr size_t kReadBytesMin = 1 << 20;
  window_.erase(0, used);
  // The caller parses the kept bytes again. Doubling keeps that linear for a long transaction.
  const size_t kept = window_.size();
  const size_t wanted = std::max(kept, kReadBytesMin);
  window_.resize(kept + wanted);
  in_.read(window_.data() + kept, static_cast<std::streamsize>(wanted));
  window_.resize(kept + static_cast<size_t>(in_.gcount()));
  return in_ || ended() ? absl::OkStatus() : absl::UnavailableError(StrCat("cannot read ", path_));
}

}  // namespace slotmesh::node
