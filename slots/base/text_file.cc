#include "slots/base/text_file.h"

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string_view>

#include "slots/base/status_macros.h"
#include "slots/base/text_lines.h"

namespace slotmesh {

absl::StatusOr<std::string> ReadSmallFile(const std::string& path, size_t kilobytes_max) {
  const size_t bytes_max = kilobytes_max << 10;
  std::ifstream file(path, std::ios::binary);
  std::string text(bytes_max + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!file.is_open() || file.bad()) return absl::InvalidArgumentError(std::strerror(errno));
  text.resize(static_cast<size_t>(file.gcount()));
  if (text.size() > bytes_max)
    return absl::InvalidArgumentError("it exceeds " + std::to_string(kilobytes_max) + " kB");
  absl::Status encoding = CheckTextEncoding(text);
  if (!encoding.ok()) return encoding;
  return text;
}

absl::StatusOr<std::string> ReadFirstLine(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, ReadSmallFile(path));
  const auto lines = TextLines(text);
  std::string_view line = lines.empty() ? "" : lines.front();
  if (line.ends_with('\r')) line.remove_suffix(1);
  return std::string(line);
}

}  // namespace slotmesh
