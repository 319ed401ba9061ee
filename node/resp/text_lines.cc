#include "node/resp/text_lines.h"

#include <algorithm>

namespace slotmesh::node {

std::vector<std::string_view> TextLines(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  const char separator = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const size_t end = std::min(text.find(separator), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

absl::Status CheckTextEncoding(std::string_view text) {
  // Without a byte order mark, one of the two bytes of a leading ASCII character is zero.
  const bool utf16 = text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff") ||
                     (text.size() >= 2 && (text[0] == 0) != (text[1] == 0));
  if (!utf16) return absl::OkStatus();
  return absl::InvalidArgumentError("The file is encoded as UTF-16; save it as UTF-8");
}

}  // namespace slotmesh::node
