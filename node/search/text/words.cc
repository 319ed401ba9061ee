#include "node/search/text/words.h"

#include <libstemmer.h>

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "node/search/text/code_points.h"

namespace slotmesh::node::search {
namespace {

// kNeedsWork is for capitals, the backslash, and all bytes outside ASCII.
enum class ByteClass : uint8_t { kNeedsWork, kFolded, kSeparator };

constexpr auto kByteClasses = [] {
  std::array<ByteClass, 256> classes = {};
  for (int c = 0; c < 0x80; ++c) {
    const bool is_folded = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
    if (c != '\\' && (c < 'A' || c > 'Z'))
      classes[c] = is_folded ? ByteClass::kFolded : ByteClass::kSeparator;
  }
  return classes;
}();

ByteClass ClassOf(char c) { return kByteClasses[static_cast<uint8_t>(c)]; }

void FoldNext(std::string_view* text, std::string* folded) {
  const int32_t code_point = TakeCodePoint(text);
  // A byte that is not UTF-8 arrives negated, and std::abs restores it.
  if (code_point < 0x80) return folded->push_back(absl::ascii_tolower(std::abs(code_point)));
  uint8_t bytes[4];
  folded->append(bytes, bytes + utf8proc_encode_char(utf8proc_tolower(code_point), bytes));
}

}  // namespace

bool SeparatesWords(char c) { return ClassOf(c) == ByteClass::kSeparator; }

void ForEachWord(std::string_view text, absl::FunctionRef<void(std::string_view)> visit) {
  std::string folded;
  while (!text.empty()) {
    // Most words are folded already, and are visited in place without a copy.
    size_t size = 0;
    while (size < text.size() && ClassOf(text[size]) == ByteClass::kFolded) ++size;
    std::string_view word = text.substr(0, size);
    text.remove_prefix(size);
    if (!text.empty() && !SeparatesWords(text[0])) {
      folded = word;
      while (!text.empty() && !SeparatesWords(text[0])) {
        if (text[0] == '\\') text.remove_prefix(1);
        if (!text.empty()) FoldNext(&text, &folded);
      }
      word = folded;
    }
    if (!word.empty()) visit(word);
    if (!text.empty()) text.remove_prefix(1);
  }
}

std::string FoldCase(std::string_view text) {
  std::string folded;
  folded.reserve(text.size());
  while (!text.empty()) FoldNext(&text, &folded);
  return folded;
}

bool IsDefaultStopWord(std::string_view folded) {
  static constexpr std::string_view kWords[] = {
      "a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
      "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
      "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"};
  return std::ranges::binary_search(kWords, folded);
}

bool IsLanguage(std::string_view name) {
  for (const char** language = sb_stemmer_list(); *language != nullptr; ++language) {
    if (name == *language) return true;
  }
  return false;
}

}  // namespace slotmesh::node::search
