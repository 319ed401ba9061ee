// Splits text into words as RediSearch does, and folds their case. Pure functions.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_
#define SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace slotmesh::node::search {

// True for blanks and for ASCII punctuation other than the underscore and the backslash.
bool SeparatesWords(char c);

// Visits the folded words. A backslash makes the next character part of the word.
void ForEachWord(std::string_view text, absl::FunctionRef<void(std::string_view)> visit);

// Lower case by Unicode's simple mapping. Bytes that are not UTF-8 stay.
std::string FoldCase(std::string_view text);

bool IsDefaultStopWord(std::string_view folded);
// True for the lower-case name of a language that Snowball can stem.
bool IsLanguage(std::string_view name);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_WORDS_H_
