// HIGHLIGHT and SUMMARIZE: marks the query's words in the TEXT fields of a row, and cuts those
// fields down to the fragments around the words.
//
// A text is split and stemmed again here, so the index needs no offsets. Every word that the query
// does not negate counts, whether or not its clause has matched. The text is not escaped.
// Thread-compatible, and borrows its arguments.
#ifndef SLOTMESH_NODE_SEARCH_EXECUTION_HIGHLIGHTER_H_
#define SLOTMESH_NODE_SEARCH_EXECUTION_HIGHLIGHTER_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "node/search/execution/cell.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/budget.h"
#include "node/search/matching/plan.h"
#include "node/search/text/stemmer.h"

namespace slotmesh::node::search {

class Highlighter {
 public:
  // REQUIRES: the request has one of the two options.
  Highlighter(const Request& request, Workspace& workspace);

  // The new cells are valid until the workspace's row ends.
  void Apply(Row row, Budget& budget);

 private:
  // The query's terms for one field.
  struct Terms {
    absl::flat_hash_set<std::string_view> words;
    absl::flat_hash_set<std::string_view> stems;
    std::vector<const Pattern*> patterns;
  };
  struct Word {
    std::string_view text;
    bool is_match;
  };

  // Returns the text itself if the options do not concern its field.
  std::string_view Rewrite(std::string_view identifier, std::string_view text, Budget& budget);
  const Terms& TermsOf(FieldId field);
  bool IsMatch(const Terms& terms, bool has_stems, std::string_view folded);
  void AppendSummary(std::string_view text, absl::Span<const Word> words, bool marks);
  // Appends `text`, of which the words are parts.
  void AppendMarked(std::string_view text, absl::Span<const Word> words, bool marks,
                    bool joins_lines);

  const Request& request_;
  const Definition& definition_;
  Workspace& workspace_;
  const StopWords stop_words_;
  const Plan plan_;
  Stemmer stemmer_;
  std::map<FieldId, Terms> terms_;
  std::string out_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_EXECUTION_HIGHLIGHTER_H_
