#include "slots/base/plain_text.h"

#include "absl/strings/str_format.h"

namespace slotmesh {
namespace {

// Lead bytes of UTF-8, with the bytes that may come second (RFC 3629, section 4). Those behind them
// are always 0x80 to 0xbf.
struct Lead {
  unsigned char first, last;
  unsigned char second_min, second_max;
  size_t length;
};
constexpr Lead kLeads[] = {
    {0xc2, 0xdf, 0x80, 0xbf, 2}, {0xe0, 0xe0, 0xa0, 0xbf, 3}, {0xe1, 0xec, 0x80, 0xbf, 3},
    {0xed, 0xed, 0x80, 0x9f, 3}, {0xee, 0xef, 0x80, 0xbf, 3}, {0xf0, 0xf0, 0x90, 0xbf, 4},
    {0xf1, 0xf3, 0x80, 0xbf, 4}, {0xf4, 0xf4, 0x80, 0x8f, 4},
};

bool IsWithin(char c, unsigned char min, unsigned char max) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= min && byte <= max;
}

// C0 without tab, DEL, C1 (U+0080 to U+009F), and those that break a line or change its direction
// (U+2028 to U+202E, U+2066 to U+2069).
bool IsControl(std::string_view character) {
  if (character.starts_with("\xe2\x80")) return IsWithin(character[2], 0xa8, 0xae);
  if (character.starts_with("\xe2\x81")) return IsWithin(character[2], 0xa6, 0xa9);
  if (character.size() > 1) return character[0] == '\xc2' && IsWithin(character[1], 0x80, 0x9f);
  return character[0] == '\x7f' || (character[0] != '\t' && IsWithin(character[0], 0, 0x1f));
}

std::string EscapeBytes(std::string_view bytes, bool controls) {
  std::string text;
  while (!bytes.empty()) {
    const std::string_view character = bytes.substr(0, CharacterLength(bytes));
    if (character.empty() || (controls && IsControl(character))) {
      absl::StrAppendFormat(&text, "\\x%02x", static_cast<unsigned char>(bytes[0]));
      bytes.remove_prefix(1);
    } else {
      text += character;
      bytes.remove_prefix(character.size());
    }
  }
  return text;
}

}  // namespace

size_t CharacterLength(std::string_view bytes) {
  if (IsWithin(bytes[0], 0, 0x7f)) return 1;
  for (const Lead& lead : kLeads) {
    if (!IsWithin(bytes[0], lead.first, lead.last)) continue;
    if (bytes.size() < lead.length || !IsWithin(bytes[1], lead.second_min, lead.second_max))
      return 0;
    for (size_t i = 2; i < lead.length; ++i) {
      if (!IsWithin(bytes[i], 0x80, 0xbf)) return 0;
    }
    return lead.length;
  }
  return 0;
}

std::string ValidText(std::string_view bytes) { return EscapeBytes(bytes, /*controls=*/false); }

std::string PrintableText(std::string_view bytes) { return EscapeBytes(bytes, /*controls=*/true); }

}  // namespace slotmesh
