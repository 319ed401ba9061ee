#include "node/search/text/similarity.h"

#include <optional>
#include <utility>

#include "node/search/text/code_points.h"

namespace slotmesh::node::search {

bool IsWithinEdits(std::string_view a, std::string_view b, int edits) {
  if (edits == 0) return a == b;
  while (!a.empty() && !b.empty()) {
    const std::string_view whole_a = a;
    const std::string_view whole_b = b;
    if (TakeCodePoint(&a) == TakeCodePoint(&b)) continue;
    // The first difference costs one edit: a substitution, an insertion or a deletion.
    return IsWithinEdits(a, b, edits - 1) || IsWithinEdits(whole_a, b, edits - 1) ||
           IsWithinEdits(a, whole_b, edits - 1);
  }
  std::string_view rest = a.empty() ? b : a;
  for (; edits > 0 && !rest.empty(); --edits) TakeCodePoint(&rest);
  return rest.empty();
}

// After a mismatch, only the last star needs to take one more character.
bool MatchesWildcard(std::string_view pattern, std::string_view text) {
  // The rest of the pattern behind the last star, and the text that this rest is being tried on.
  std::optional<std::pair<std::string_view, std::string_view>> behind_star;
  while (!text.empty()) {
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      behind_star.emplace(pattern, text);
      continue;
    }
    const bool takes_any = pattern.starts_with('?');
    if (pattern.size() > 1 && pattern[0] == '\\') pattern.remove_prefix(1);
    if (!pattern.empty()) {
      const int32_t wanted = TakeCodePoint(&pattern);
      const int32_t found = TakeCodePoint(&text);
      if (takes_any || wanted == found) continue;
    }
    if (!behind_star.has_value()) return false;
    TakeCodePoint(&behind_star->second);
    pattern = behind_star->first;
    text = behind_star->second;
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

}  // namespace slotmesh::node::search
