#include "node/search/text/words.h"

#include <libstemmer.h>

#include <algorithm>
#include <array>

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

bool IsUnicodeSeparator(int32_t code_point) {
  constexpr int32_t kZeroWidthSpace = 0x200b;  // Thai and Khmer texts put it between words.
  if (code_point < 0x80) return false;
  switch (utf8proc_category(code_point)) {
    case UTF8PROC_CATEGORY_CC:
    case UTF8PROC_CATEGORY_PD:
    case UTF8PROC_CATEGORY_PE:
    case UTF8PROC_CATEGORY_PF:
    case UTF8PROC_CATEGORY_PI:
    case UTF8PROC_CATEGORY_PO:
    case UTF8PROC_CATEGORY_PS:
    case UTF8PROC_CATEGORY_ZL:
    case UTF8PROC_CATEGORY_ZP:
    case UTF8PROC_CATEGORY_ZS:
      return true;
    default:
      return code_point == kZeroWidthSpace;
  }
}

// A byte that is not UTF-8 arrives negated, and std::abs restores it.
void AppendCodePoint(int32_t code_point, std::string* text) {
  if (code_point < 0x80) return text->push_back(static_cast<char>(std::abs(code_point)));
  uint8_t bytes[4];
  text->append(bytes, bytes + utf8proc_encode_char(code_point, bytes));
}

int32_t LowerCaseOf(int32_t code_point) {
  if (code_point >= 0x80) return utf8proc_tolower(code_point);
  return code_point >= 'A' && code_point <= 'Z' ? code_point - 'A' + 'a' : code_point;
}

void AppendFolded(int32_t code_point, Casing casing, std::string* folded) {
  constexpr int32_t kDottedCapitalI = 0x130;
  constexpr int32_t kDotlessI = 0x131;
  if (code_point == 'I' && casing == Casing::kTurkish) return AppendCodePoint(kDotlessI, folded);
  // Unicode folds İ to an i and a combining dot, which nobody types.
  if (code_point < 0x80 || code_point == kDottedCapitalI)
    return AppendCodePoint(LowerCaseOf(code_point), folded);
  int32_t parts[3];  // The longest folding.
  const auto count = utf8proc_decompose_char(code_point, parts, std::size(parts), UTF8PROC_CASEFOLD,
                                             /*last_boundclass=*/nullptr);
  if (count < 1 || count > std::ssize(parts)) return AppendCodePoint(code_point, folded);
  for (int i = 0; i < count; ++i) AppendCodePoint(parts[i], folded);
}

// Folds up to the end of the word, and removes that part from the text. Returns the size of the
// separator that follows it.
size_t FoldRestOfWord(std::string_view* text, Casing casing, std::string* folded) {
  while (!text->empty() && !SeparatesWords(text->front())) {
    std::string_view rest = *text;
    if (rest.front() == '\\') rest.remove_prefix(1);
    if (!rest.empty()) {
      const int32_t code_point = TakeCodePoint(&rest);
      if (IsUnicodeSeparator(code_point)) return text->size() - rest.size();
      AppendFolded(code_point, casing, folded);
    }
    *text = rest;
  }
  return 1;
}

}  // namespace

bool SeparatesWords(char c) { return ClassOf(c) == ByteClass::kSeparator; }

std::vector<std::string_view> SplitAtUnicodeSeparators(std::string_view text) {
  std::vector<std::string_view> pieces;
  for (std::string_view rest = text; !rest.empty();) {
    const size_t size = text.size() - rest.size();
    if (!IsUnicodeSeparator(TakeCodePoint(&rest))) continue;
    // Clients escape what they take for punctuation, but no backslash keeps it in a word.
    const size_t end = size > 0 && text[size - 1] == '\\' ? size - 1 : size;
    if (end > 0) pieces.push_back(text.substr(0, end));
    text = rest;
  }
  if (!text.empty()) pieces.push_back(text);
  return pieces;
}

void ForEachWord(std::string_view text, Casing casing,
                 absl::FunctionRef<void(std::string_view folded, std::string_view word)> visit) {
  std::string buffer;
  while (!text.empty()) {
    // Most words are folded already, and are visited in place without a copy.
    size_t size = 0;
    while (size < text.size() && ClassOf(text[size]) == ByteClass::kFolded) ++size;
    std::string_view folded = text.substr(0, size);
    std::string_view rest = text.substr(size);
    size_t separator_size = 1;
    if (!rest.empty() && !SeparatesWords(rest.front())) {
      buffer = folded;
      separator_size = FoldRestOfWord(&rest, casing, &buffer);
      folded = buffer;
    }
    if (!folded.empty()) visit(folded, text.substr(0, text.size() - rest.size()));
    text = rest.substr(std::min(rest.size(), separator_size));
  }
}

std::string FoldCase(std::string_view text, Casing casing) {
  std::string folded;
  folded.reserve(text.size());
  while (!text.empty()) AppendFolded(TakeCodePoint(&text), casing, &folded);
  return folded;
}

std::string ToLowerCase(std::string_view text) {
  std::string lower;
  lower.reserve(text.size());
  while (!text.empty()) AppendCodePoint(LowerCaseOf(TakeCodePoint(&text)), &lower);
  return lower;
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
