#include "admin/cli/syntax/typos.h"

#include <algorithm>
#include <cstddef>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kEditsMax = 2;
constexpr size_t kLettersPerEdit = 3;  // Short words are otherwise close to everything.

// The insertions, deletions, replacements and swaps of neighbours that turn `a` into `b`: their
// optimal string alignment distance.
size_t EditDistance(const std::string& a, const std::string& b) {
  std::vector edits(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      size_t& best = edits[i][j] = i + j;
      if (i == 0 || j == 0) continue;
      best = std::min({edits[i - 1][j] + 1, edits[i][j - 1] + 1,
                       edits[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        best = std::min(best, edits[i - 2][j - 2] + 1);
    }
  }
  return edits.back().back();
}

std::string BareWord(const std::string& word) {
  return absl::AsciiStrToLower(word.substr(std::min(word.find_first_not_of('-'), word.size())));
}

}  // namespace

std::string DidYouMean(const std::string& typed, const std::vector<std::string>& known) {
  const std::string word = BareWord(typed);
  const size_t edits_max = std::min(kEditsMax, word.size() / kLettersPerEdit);
  std::map<size_t, std::vector<std::string>> by_distance;
  for (const std::string& name : known) {
    const std::string bare = BareWord(name);
    if (word.size() > bare.size() + edits_max) continue;
    const size_t edits = bare.ends_with(" " + word) ? 0 : EditDistance(word, bare);
    const bool is_part = word.size() >= kLettersPerEdit && bare.find(' ') == bare.npos &&
                         (bare.starts_with(word) || bare.ends_with("-" + word));
    if (is_part || edits <= edits_max)
      by_distance[is_part ? std::min<size_t>(edits, 1) : edits].push_back(name);
  }
  if (by_distance.empty()) return "";
  return absl::StrCat("Did you mean ", Alternatives(by_distance.begin()->second), "?");
}

std::string Alternatives(const std::vector<std::string>& words) {
  if (words.size() < 2) return absl::StrJoin(words, "");
  return absl::StrCat(absl::StrJoin(words.begin(), words.end() - 1, ", "), " or ", words.back());
}

std::string QuotedArgument(const std::string& typed) {
  return absl::StrCat("'", PrintableText(typed), "'");
}

}  // namespace slotmesh::admin
