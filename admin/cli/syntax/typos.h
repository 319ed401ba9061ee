// Finds what the user may have meant by a mistyped word. Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_TYPOS_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_TYPOS_H_

#include <string>
#include <vector>

namespace slotmesh::admin {

// Returns a sentence such as "Did you mean status?" with the closest of `known`. Empty if none is
// close. A name of several words, such as "dev up", also matches by its last word.
std::string DidYouMean(const std::string& typed, const std::vector<std::string>& known);

// Returns "a", "a or b", or "a, b or c".
std::string Alternatives(const std::vector<std::string>& words);

// Returns `typed` in quotes for a message, without control characters.
std::string QuotedArgument(const std::string& typed);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_TYPOS_H_
