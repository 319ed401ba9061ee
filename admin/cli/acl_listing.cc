#include "admin/cli/acl_listing.h"

#include <optional>

#include "absl/strings/ascii.h"
#include "node/resp/split_args.h"
#include "slots/base/strings.h"
#include "slots/base/text_lines.h"

namespace slotmesh::admin {
namespace {

std::string_view WithoutBlanks(std::string_view text) {
  return ToStd(absl::StripAsciiWhitespace(ToAbsl(text)));
}

// Such as "127.0.0.1:6379> ACL LIST".
bool IsListingPrompt(std::string_view line) {
  const std::string_view first = line.substr(0, line.find(' '));
  const std::string_view typed = WithoutBlanks(line.substr(first.size()));
  const bool is_address = first.find(':') != first.npos && absl::ascii_isalnum(first[0]);
  return is_address && first.ends_with('>') &&
         (typed.empty() || EqualsIgnoreCase(typed, "acl list"));
}

// Absent unless the line is a prompt, or has the form `1) user ...` or `1) "user ..."`.
std::optional<std::string> UnwrapListed(std::string_view line) {
  line = WithoutBlanks(line);
  if (IsListingPrompt(line)) return "";
  const size_t digits = line.find_first_not_of("0123456789");
  if (digits == 0 || digits == line.npos || line[digits] != ')') return std::nullopt;
  line = WithoutBlanks(line.substr(digits + 1));
  if (!line.starts_with('"')) return std::string(line);
  const auto words = node::SplitArgs(line);
  // An escaped line break must not begin another user.
  if (!words.has_value() || words->size() != 1 || words->front().find_first_of("\r\n") != line.npos)
    return std::nullopt;
  return words->front();
}

}  // namespace

std::string AclFileOf(std::string_view text) {
  std::string file;
  bool unwrapped = false;
  for (const std::string_view line : TextLines(text)) {
    const std::optional<std::string> plain = UnwrapListed(line);
    unwrapped |= plain.has_value();
    file.append(plain.value_or(std::string(line))).append("\n");
  }
  return unwrapped ? file : std::string(text);
}

}  // namespace slotmesh::admin
