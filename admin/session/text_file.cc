#include "admin/session/text_file.h"

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string_view>

#include "node/resp/text_lines.h"

namespace slotmesh::admin {

absl::StatusOr<std::string> ReadSmallFile(const std::string& path) {
  constexpr size_t kSmallFileBytesMax = 64 << 10;
  std::ifstream file(path, std::ios::binary);
  std::string text(kSmallFileBytesMax + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.is_open() || file.bad()) return absl::InvalidArgumentError(std::strerror(errno));
  text.resize(static_cast<size_t>(file.gcount()));
  if (text.size() > kSmallFileBytesMax) return absl::InvalidArgumentError("it exceeds 64 kB");
  const absl::Status encoding = node::CheckTextEncoding(text);
  if (!encoding.ok()) return encoding;
  return text;
}

absl::StatusOr<std::string> ReadFirstLine(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadSmallFile(path);
  if (!text.ok()) return text.status();
  const auto lines = node::TextLines(*text);
  std::string_view line = lines.empty() ? "" : lines.front();
  if (line.ends_with('\r')) line.remove_suffix(1);
  return std::string(line);
}

}  // namespace slotmesh::admin
