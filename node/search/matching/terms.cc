#include "node/search/matching/terms.h"

#include "node/search/text/similarity.h"

namespace slotmesh::node::search {
namespace {

// The text with which all matches of the pattern begin.
std::string_view FixedStart(const Pattern& pattern) {
  const std::string_view text = pattern.text;
  if (pattern.form == Pattern::Form::kWildcard) return text.substr(0, text.find_first_of("*?\\"));
  return pattern.form == Pattern::Form::kPrefix ? text : "";
}

}  // namespace

bool Fits(const Pattern& pattern, std::string_view term) {
  switch (pattern.form) {
    case Pattern::Form::kPrefix:
      return term.starts_with(pattern.text);
    case Pattern::Form::kSuffix:
      return term.ends_with(pattern.text);
    case Pattern::Form::kInfix:
      return term.contains(pattern.text);
    case Pattern::Form::kWildcard:
      return MatchesWildcard(pattern.text, term);
    case Pattern::Form::kFuzzy:
      return IsWithinEdits(pattern.text, term, pattern.edits);
    case Pattern::Form::kExact:
      break;
  }
  return term == pattern.text;
}

void PrefetchTerms(const Snapshot& snapshot, const Plan& plan) {
  // More lookups would not stay in the cache until their turn, and would hold up the slice.
  constexpr size_t kLookupsMax = 512;
  size_t lookups = 0;
  for (const TermGroup& group : plan.groups) {
    if (group.pattern.form != Pattern::Form::kExact) continue;
    const HashedName word(group.pattern.text);
    for (const FieldId field : group.fields) {
      lookups += snapshot.segments().size();
      if (lookups > kLookupsMax) return;
      for (int miss = 0; miss < TermIndex::kLookupMisses; ++miss) {
        for (const Snapshot::SegmentView& view : snapshot.segments()) {
          if (view.segment != nullptr) view.segment->field(field).terms->PrefetchLookup(word, miss);
        }
      }
    }
  }
}

Task FindTerms(SliceRunner& runner, const TermIndex& index, const TermGroup& group,
               TermIds* terms) {
  const Pattern& pattern = group.pattern;
  if (group.means_inflections) {
    index.FindInflections(HashedName(pattern.text), terms);
  } else if (pattern.form == Pattern::Form::kExact) {
    if (const auto term = index.terms().Find(HashedName(pattern.text))) terms->push_back(*term);
  } else {
    // Terms with the same start are neighbours. Without a fixed start, every term is tested.
    const std::string_view start = FixedStart(pattern);
    const auto& sorted = index.alphabetical();
    for (auto term = sorted.lower_bound(start); term != sorted.end(); ++term) {
      const std::string_view text = index.terms().names()[*term];
      if (!text.starts_with(start)) break;
      if (Fits(pattern, text)) terms->push_back(*term);
      if (runner.budget().Spend(20 + text.size() * pattern.text.size())) continue;
      // New terms may invalidate the iterator during the pause.
      const TermId last = *term;
      co_await runner.Spend(0);
      term = sorted.find(last);
    }
  }
  co_await runner.Spend(50);
}

Task AddDocuments(SliceRunner& runner, const Segment& segment, const TermGroup& group,
                  Bitmap* docs) {
  return VisitPostings(runner, segment, group, [docs](FieldId, absl::Span<const LocalId> postings) {
    docs->AddAll(postings);
  });
}

}  // namespace slotmesh::node::search
