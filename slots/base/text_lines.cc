#include "slots/base/text_lines.h"

#include <algorithm>

#include "absl/strings/ascii.h"

namespace slotmesh {
namespace {

bool IsComment(std::string_view line) {
  const size_t first = line.find_first_not_of(" \t");
  return first != std::string_view::npos && line[first] == '#';
}

// The length of the first line of `text`.
size_t LineLength(std::string_view text, bool has_line_feeds) {
  const bool every_return_ends = !has_line_feeds || IsComment(text);
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\n') return at;
    if (text[at] != '\r') continue;
    if (at + 1 == text.size()) return at;
    const char next = text[at + 1];
    if (next == '\n') continue;
    if (every_return_ends || next == '#' || absl::ascii_isalpha(next)) return at;
  }
  return text.size();
}

}  // namespace

std::string_view WithoutByteOrderMark(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  return text.substr(text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
}

std::vector<std::string_view> TextLines(std::string_view text) {
  text = WithoutByteOrderMark(text);
  const bool has_line_feeds = text.contains('\n');
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const size_t end = LineLength(text, has_line_feeds);
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string_view InvisibleCharacterIn(std::string_view line) {
  const auto has = [line](std::string_view part) { return line.find(part) != line.npos; };
  if (has("\xc2\xa0") || has("\xe2\x80\xaf")) {
    return "The line contains a no-break space; replace it with an ordinary space.";
  }
  if (has("\xe2\x80\x8b") || has("\xef\xbb\xbf")) {
    return "The line contains a zero-width space or a byte order mark; remove it.";
  }
  const auto is_control = [](char c) { return absl::ascii_iscntrl(c) && !absl::ascii_isspace(c); };
  if (std::any_of(line.begin(), line.end(), is_control)) {
    return "The line contains a control character, such as a colour code; remove it.";
  }
  return "";
}

absl::Status CheckTextEncoding(std::string_view text) {
  // Without a byte order mark, one of the two bytes of a leading ASCII character is zero.
  const bool utf16 = text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff") ||
                     (text.size() >= 2 && (text[0] == 0) != (text[1] == 0));
  if (!utf16) return absl::OkStatus();
  return absl::InvalidArgumentError("The file is encoded as UTF-16; save it as UTF-8");
}

}  // namespace slotmesh
