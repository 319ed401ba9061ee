#include "node/search/matching/scoring.h"

#include <algorithm>
#include <cmath>

#include "absl/container/flat_hash_map.h"
#include "node/search/matching/terms.h"

namespace slotmesh::node::search {
namespace {

bool HasScoredWord(const Clause& clause) {
  return clause.type == Clause::Type::kWord ||
         (clause.type != Clause::Type::kNot && std::ranges::any_of(clause.children, HasScoredWord));
}

}  // namespace

bool NeedsStatistics(const Query& query) {
  // As in RediSearch, TFIDF scores * like a word that each document has once.
  if (query.filter.type == Clause::Type::kAll) return query.scorer == Scorer::kTfIdf;
  return query.scorer != Scorer::kDocScore && HasScoredWord(query.filter);
}

SegmentScorer::SegmentScorer(SliceRunner& runner, const Definition& definition, const Query& query,
                             const Plan& plan, const TextStatistics* statistics)
    : runner_(runner),
      definition_(definition),
      scorer_(query.scorer),
      plan_(plan),
      statistics_(NeedsStatistics(query) ? statistics : nullptr) {
  if (statistics_ != nullptr) ranks_ = std::make_unique_for_overwrite<uint16_t[]>(kSegmentDocsMax);
}

void SegmentScorer::Count(const Bitmap& matches, FieldId field,
                          absl::Span<const LocalId> postings) {
  const double weight = definition_.fields[field].weight;
  frequencies_.resize(scored_.size());
  // The postings have a document once for each occurrence of the term.
  for (const LocalId doc : postings) {
    if (matches.Contains(doc)) frequencies_[ranks_[doc]] += weight;
  }
}

// The statistics come from other nodes and an earlier moment, so any numbers must be safe.
void SegmentScorer::AddCounted(const Segment& segment, size_t group) {
  constexpr double kK1 = 1.2;
  constexpr double kB = 0.75;
  const std::vector<uint64_t>& known = statistics_->frequencies;
  const double with_term = std::max<uint64_t>(1, group < known.size() ? known[group] : 0);
  const double all = std::max<double>(with_term, statistics_->documents);
  const double mean_length = std::max<uint64_t>(1, statistics_->words) / all;
  const bool is_bm25 = scorer_ == Scorer::kBm25Std;
  // TFIDF takes only the whole part of the binary logarithm, as RediSearch does.
  const double idf = is_bm25 ? std::log(1 + (all - with_term + 0.5) / (with_term + 0.5))
                             : std::logb(1 + all / with_term);
  const double factor = plan_.groups[group].weight * idf;
  for (size_t rank = 0; rank < frequencies_.size(); ++rank) {
    const double frequency = frequencies_[rank];
    if (frequency == 0) continue;
    const double norm = 1 - kB + kB * segment.InfoOf(scored_[rank].doc).length / mean_length;
    // BM25 saturates with the frequency, and discounts long documents. TFIDF is linear.
    const double saturation = is_bm25 ? (kK1 + 1) / (frequency + kK1 * norm) : 1;
    scored_[rank].score += factor * frequency * saturation;
  }
  frequencies_.clear();
}

// TFIDF divides by the frequency of the document's commonest term. The index does not store that,
// so it is counted from the document's text.
double SegmentScorer::HighestFrequency(const Segment& segment, LocalId doc) const {
  absl::flat_hash_map<absl::string_view, double> frequencies;
  double highest = 1;
  for (FieldId id = 0; id < definition_.fields.size(); ++id) {
    const Field& field = definition_.fields[id];
    if (field.type != FieldType::kText) continue;
    const TermIndex& index = *segment.field(id).terms;
    for (TermIndex::Text text = index.TextOf(doc); text.units > 0;) {
      const TermId term = text.Take();
      if (term == kNoTerm) continue;
      // Each field numbers its terms by itself, so they are compared as texts.
      double& frequency = frequencies[ToAbsl(index.terms().names()[term])];
      frequency += field.weight;
      highest = std::max(highest, frequency);
    }
  }
  return highest;
}

Task SegmentScorer::Score(const Segment& segment, const Bitmap& matches) {
  const bool counts_words = statistics_ != nullptr && !plan_.groups.empty();
  scored_.resize(matches.Count());
  // Words add to 0. Without them a score starts at 1, and becomes the document's own at the end.
  matches.ForEach([next = scored_.data(), score = counts_words ? 0.0 : 1.0](LocalId doc) mutable {
    *next++ = {doc, score};
  });
  if (statistics_ != nullptr) {
    for (size_t rank = 0; rank < scored_.size(); ++rank) ranks_[scored_[rank].doc] = rank;
    const auto count = [&](FieldId field, auto postings) { Count(matches, field, postings); };
    for (size_t group = 0; group < plan_.groups.size(); ++group) {
      if (plan_.groups[group].weight == 0) continue;
      co_await VisitPostings(runner_, segment, plan_.groups[group], count);
      co_await runner_.Spend(5 * frequencies_.size());
      if (!frequencies_.empty()) AddCounted(segment, group);
    }
    for (size_t rank = 0; scorer_ == Scorer::kTfIdf && rank < scored_.size(); ++rank) {
      scored_[rank].score /= HighestFrequency(segment, scored_[rank].doc);
      co_await runner_.Spend(5000);
    }
  }
  // Every document's own score is then 1, so it need not be read.
  if (definition_.score_field.empty() && definition_.default_score == 1) co_return;
  for (ScoredDoc& match : scored_) match.score *= segment.InfoOf(match.doc).score;
}

}  // namespace slotmesh::node::search
