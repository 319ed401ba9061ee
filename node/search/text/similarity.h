// Inexact comparisons of words, by code points. Pure functions.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_SIMILARITY_H_
#define SLOTMESH_NODE_SEARCH_TEXT_SIMILARITY_H_

#include <string_view>

namespace slotmesh::node::search {

// True if the Levenshtein distance is at most `edits`. The time grows with 3^edits.
bool IsWithinEdits(std::string_view a, std::string_view b, int edits);

// In the pattern, * is any text, ? is any character, and a backslash escapes the next character.
bool MatchesWildcard(std::string_view pattern, std::string_view text);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_SIMILARITY_H_
