// Splits text into words, and folds their case. Pure functions.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_
#define SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace slotmesh::node::search {

// Turkish pairs I with ı, and İ with i. All other languages share Unicode's default rules.
enum class Casing : uint8_t { kDefault, kTurkish };
inline Casing CasingOf(std::string_view language) {
  return language == "turkish" ? Casing::kTurkish : Casing::kDefault;
}

// True for blanks and for ASCII punctuation other than the underscore and the backslash.
bool SeparatesWords(char c);
// Splits at the blanks and the punctuation outside ASCII, which a query's syntax ignores. Omits
// empty pieces.
std::vector<std::string_view> SplitAtUnicodeSeparators(std::string_view text);

// Visits each word: folded, and as a part of `text`. A backslash makes the next ASCII character
// part of the word.
void ForEachWord(std::string_view text, Casing casing,
                 absl::FunctionRef<void(std::string_view folded, std::string_view word)> visit);

// Unicode's full case folding, which makes "Straße" equal to "STRASSE". In this function and the
// next, bytes that are not UTF-8 stay.
std::string FoldCase(std::string_view text, Casing casing);
// Unicode's simple mapping, for tags and sort texts. Replies show those, and two tags that are
// spelled differently must stay apart.
std::string ToLowerCase(std::string_view text);

bool IsDefaultStopWord(std::string_view folded);
// True for the lower-case name of a language that Snowball can stem.
bool IsLanguage(std::string_view name);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_
